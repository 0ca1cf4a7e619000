"""Ends a Python worker before it looks up or reaches another host. A framework could catch an exception."""

import os
import sys


def check(event: str, arguments: tuple) -> None:
    if event in ("socket.getaddrinfo", "socket.gethostbyname"):
        host = arguments[0]
    elif event in ("socket.connect", "socket.sendto") and isinstance(arguments[1], tuple):
        host = arguments[1][0]
    else:
        return
    if host not in ("127.0.0.1", b"127.0.0.1"):
        print(f"The agent tries to reach {host}, but its test allows only loopback.", file=sys.stderr, flush=True)
        os._exit(1)


sys.addaudithook(check)
