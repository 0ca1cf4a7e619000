"""Makes this host reachable at a second address, over a line with a delay. Run it in a network namespace of its own.

Its arguments are the host's address and the far one. Each line of its input is a round trip in ms, which it confirms.
"""

import asyncio
import fcntl
import os
import subprocess
import sys
from collections import deque

DEVICE = "far0"
TUNSETIFF = 0x400454CA
IFF_TUN = 0x0001
IFF_NO_PI = 0x1000
MTU = 9000
SOURCE = slice(12, 16)
DESTINATION = slice(16, 20)


class DelayLine:
    """Mirrors the packets of a device after a delay, in their order."""

    def __init__(self, near: str, far: str) -> None:
        self.device = os.open("/dev/net/tun", os.O_RDWR)
        fcntl.ioctl(self.device, TUNSETIFF, DEVICE.encode().ljust(16, b"\0") + (IFF_TUN | IFF_NO_PI).to_bytes(2, sys.byteorder) + bytes(22))
        for command in (
            f"link set {DEVICE} addrgenmode none",
            f"link set {DEVICE} mtu {MTU} txqueuelen 10000 up",
            f"address add {near} peer {far} dev {DEVICE}",
        ):
            subprocess.run(["ip", *command.split()], check=True)
        os.set_blocking(self.device, False)
        self.one_way = 0.0
        self.bursts: deque[list[bytearray]] = deque()
        self.loop = asyncio.new_event_loop()

    def run(self) -> None:
        self.loop.add_reader(self.device, self.receive)
        self.loop.add_reader(sys.stdin, self.obey)
        self.loop.run_forever()
        self.loop.close()

    def obey(self) -> None:
        if line := sys.stdin.readline():
            self.one_way = float(line) / 2000
            print("set", flush=True)
        else:
            self.loop.stop()

    def receive(self) -> None:
        burst = []
        try:
            while True:
                burst.append(bytearray(os.read(self.device, MTU)))
        except BlockingIOError:
            self.bursts.append(burst)
            self.loop.call_later(self.one_way, self.deliver)

    def deliver(self) -> None:
        for packet in self.bursts.popleft():
            packet[SOURCE], packet[DESTINATION] = packet[DESTINATION], packet[SOURCE]
            os.write(self.device, packet)


if __name__ == "__main__":
    DelayLine(sys.argv[1], sys.argv[2]).run()
