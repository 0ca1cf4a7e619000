"""Opens a room and forks while a thread uses it, like a web server that preloads its application. Usage: forking_server.py LAUNCHER ROOM"""

import os
import sys
import threading
import unittest
from concurrent.futures import ThreadPoolExecutor

import unibus.sync


def ask_from_threads(room: unibus.sync.Room) -> None:
    values = [[os.getpid(), number] for number in range(20)]
    with ThreadPoolExecutor(4) as pool:
        assert list(pool.map(lambda value: room.request("fork", json=value).json(), values)) == values


def main() -> None:
    room = unibus.sync.connect(executable=sys.argv[1], wait=True).room(sys.argv[2])
    with room.subscribe() as messages:
        busy = threading.Thread(target=ask_from_threads, args=[room])
        busy.start()
        children = []
        for uses_bus in True, True, False:
            if child := os.fork():
                children.append(child)
                continue
            with unittest.TestCase().assertRaisesRegex(RuntimeError, "after the fork"):
                next(messages)
            if uses_bus:
                room.publish(room.request("fork", "child"))
            return
        statuses = [os.waitpid(child, 0)[1] for child in children]
        busy.join()
        ask_from_threads(room)
        print(statuses, next(messages).text, next(messages).text)


if __name__ == "__main__":
    main()
