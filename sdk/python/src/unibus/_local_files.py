"""Reads and saves this program's files by the rules, and with the errors, that a private gateway has for paths."""

from __future__ import annotations

import asyncio
import concurrent.futures
import contextlib
import errno
import os
import stat
import threading
from collections.abc import AsyncIterator, Iterator
from pathlib import Path
from typing import IO

from ._errors import UnibusError


@contextlib.contextmanager
def _explained(path: str | Path) -> Iterator[None]:
    try:
        yield
    except OSError as error:
        usual: dict[int | None, str] = {
            errno.ENOENT: f"there is no file or directory {path}: check the path",
            errno.EEXIST: f"{path} exists, and is not replaced: remove it, or name another target",
            errno.EACCES: f"this user may not use {path}: check its permissions",
        }
        raise UnibusError("local-file", usual.get(error.errno, f"{path}: {error.strerror}")) from None


def check_slash(path: str) -> None:
    if path.endswith("/") and not os.path.isdir(path):
        raise UnibusError("local-file", f"{path} ends in a slash, but there is no such directory: create it, or name a file")


@contextlib.contextmanager
def reading(path: str) -> Iterator[IO[bytes]]:
    check_slash(path)
    with _explained(path):
        if not stat.S_ISREG(os.stat(path).st_mode):
            raise UnibusError("local-file", f"{path} is no regular file")
        with open(path, "rb") as file:
            before = os.fstat(file.fileno())
            yield file
            after = os.fstat(file.fileno())
            if (before.st_size, before.st_mtime_ns) != (after.st_size, after.st_mtime_ns):
                raise UnibusError("file-changed", f"{path} has changed while it was read: store it again when it is complete")


class SaveTarget:
    """A file, which is replaced; or a directory, in which the file gets its safe name and replaces nothing."""

    def __init__(self, given: str, safe_name: str) -> None:
        self._replaces = not os.path.isdir(given)
        self.path = Path(given) if self._replaces else Path(given, Path(safe_name).name)
        self._part = self.path.parent / f".unibus-{os.urandom(16).hex()}.part"

    @contextlib.asynccontextmanager
    async def writing(self) -> AsyncIterator[IO[bytes]]:
        """Gives a hidden file beside the target, which gets its name when the block has succeeded."""
        with _explained(self.path):
            try:
                with self._create() as file:
                    yield file
                    file.flush()
                    await _sync(os.dup(file.fileno()))
                self._rename()
            finally:
                self._part.unlink(missing_ok=True)
        with contextlib.suppress(OSError):  # not each file system can sync a directory
            await _sync(os.open(self.path.parent, os.O_RDONLY))

    def _replaced_mode(self) -> int | None:
        if not os.path.lexists(self.path):
            return None
        mode = self.path.lstat().st_mode
        if not (self._replaces and stat.S_ISREG(mode)):
            raise FileExistsError(errno.EEXIST, "it exists")
        return mode & 0o777

    def _create(self) -> IO[bytes]:
        mode = self._replaced_mode()
        descriptor = os.open(self._part, os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o666 if mode is None else mode)
        if mode is not None:
            with contextlib.suppress(OSError):  # a file system without modes
                os.fchmod(descriptor, mode)
        return os.fdopen(descriptor, "wb")

    def _rename(self) -> None:
        if not self._replaces:
            with contextlib.suppress(OSError):  # unlike a rename, a link fails if the name is taken, but not each file system has links
                os.link(self._part, self.path)
                return
            self._replaced_mode()
        self._part.replace(self.path)


async def _sync(descriptor: int) -> None:
    """Syncs and closes a descriptor in a thread of its own. The loop's pool may be full, and takes nothing once the main thread ends."""
    done: concurrent.futures.Future[None] = concurrent.futures.Future()
    done.set_running_or_notify_cancel()

    def sync() -> None:
        try:
            os.fsync(descriptor)
            done.set_result(None)
        except OSError as error:
            done.set_exception(error)
        finally:
            os.close(descriptor)

    try:
        threading.Thread(target=sync, name="unibus sync", daemon=True).start()
    except RuntimeError:  # the interpreter is ending
        sync()
    await asyncio.wrap_future(done)
