"""Delays Ethernet frames for NamespaceNetwork, since not every kernel has netem.

Usage: delay.py DEVICE MILLISECONDS. The TAP device is a port of a bridge. A frame for 02:00:00:00:01:NN
returns to the bridge later, as one for 02:00:00:00:00:NN. The program ends with its standard input.
"""

import collections
import fcntl
import os
import select
import struct
import sys
import time

TUNSETIFF = 0x400454CA
TAP_WITHOUT_HEADER = 0x1002
DELAYED = bytes.fromhex("0200000001")
DIRECT = bytes.fromhex("0200000000")
# With the sender's own address, the bridge would learn that the sender is behind this port.
SOURCE = bytes.fromhex("0200000000fe")


def carry(tap, delay):
    waiting = collections.deque()
    while True:
        timeout = max(0, waiting[0][0] - time.monotonic()) if waiting else None
        readable, _, _ = select.select([tap, sys.stdin], [], [], timeout)
        if sys.stdin in readable:
            return
        if tap in readable:
            frame = os.read(tap, 65536)
            if frame.startswith(DELAYED):
                waiting.append((time.monotonic() + delay, DIRECT + frame[5:6] + SOURCE + frame[12:]))
        while waiting and waiting[0][0] <= time.monotonic():
            os.write(tap, waiting.popleft()[1])


if __name__ == "__main__":
    device = os.open("/dev/net/tun", os.O_RDWR)
    fcntl.ioctl(device, TUNSETIFF, struct.pack("16sH22x", sys.argv[1].encode(), TAP_WITHOUT_HEADER))
    carry(device, int(sys.argv[2]) / 1000)
