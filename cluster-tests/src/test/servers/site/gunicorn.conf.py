import os
import sys

bind = f"{os.environ['WEB_HOST']}:{os.environ['WEB_PORT']}"
workers = 2
threads = 8
timeout = 80  # limits the start of a worker, and its drain at a reload
graceful_timeout = 80


def worker_exit(server: object, worker: object) -> None:
    if application := sys.modules.get("flask_app"):
        application.drain()
