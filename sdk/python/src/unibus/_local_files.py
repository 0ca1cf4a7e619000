"""Reads and saves this program's files by the rules, and with the errors, that a private gateway has for paths."""

from __future__ import annotations

import asyncio
import concurrent.futures
import contextlib
import errno
import hashlib
import io
import os
import stat
import threading
from collections.abc import AsyncIterator, Iterator
from pathlib import Path
from typing import IO

from ._errors import UnibusError
from ._wire import Json

PART_BYTES = 256 << 10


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
    """A file, which is replaced; or a directory, in which the file gets its safe name and replaces nothing.

    A download grows under a hidden name, at which the next one finds it. That one copies the content, then takes the name.
    Each thus writes and delivers only a file that it has created, and needs no lock, which the TypeScript library could not take.
    """

    def __init__(self, given: str, stored: Json) -> None:
        self._replaces = not os.path.isdir(given)
        self.path = Path(given) if self._replaces else Path(given, Path(stored["safe_name"]).name)
        self._size: int = stored["size"]
        # Java relies on a lock for its hidden files, so their names must differ from these.
        key = hashlib.sha256(os.fsencode(f"{stored['id']}/{self.path.name}")).hexdigest()[:32]
        self._resumable = self.path.parent / f".unibus-{key}.part"
        self._copying = self.path.parent / f".unibus-{key}.copy.part"  # fixed, so that a killed copy is replaced
        self._private = self.path.parent / f".unibus-{os.urandom(16).hex()}.part"

    @contextlib.asynccontextmanager
    async def writing(self) -> AsyncIterator[tuple[IO[bytes], bytes]]:
        """Gives the hidden file, and the hashes of the unverified parts in it. It gets its name when the block has succeeded."""
        with _explained(self.path), self._create() as file:
            try:
                yield file, await self._take_over(file)
                await self._make_private(file)
                self._rename()
            except BaseException as error:
                if _names(self._copying, file):
                    self._copying.unlink(missing_ok=True)
                if _names(self._resumable, file) and (_is_final(error) or not file.tell()):
                    self._resumable.unlink(missing_ok=True)
                raise
            finally:
                self._private.unlink(missing_ok=True)
        with contextlib.suppress(OSError):  # not each file system can sync a directory
            await _sync(os.open(self.path.parent, os.O_RDONLY))

    async def _take_over(self, file: IO[bytes]) -> bytes:
        """Copies as much of the leftover as the disk takes. Replacing it then frees the space for the rest."""
        hashes = bytearray()
        self._move(file, self._copying)
        with _open_leftover(self._resumable) as leftover, contextlib.suppress(OSError):
            while file.tell() + PART_BYTES <= self._size and len(part := leftover.read(PART_BYTES)) == PART_BYTES:
                file.write(part)
                hashes += hashlib.sha256(part).digest()
                await asyncio.sleep(0)
        self._move(file, self._resumable)
        return bytes(hashes)

    def _move(self, file: IO[bytes], to: Path) -> None:
        """Tries to rename the file. Another download may have taken its name, and the new one may be another user's."""
        for name in self._private, self._copying, self._resumable:
            if _names(name, file):
                with contextlib.suppress(OSError):
                    name.replace(to)
                return

    async def _make_private(self, file: IO[bytes]) -> None:
        """Brings the content to the disk under the private name. That takes a copy if another download has taken over."""
        await _flush(file)
        self._move(file, self._private)
        if not _names(self._private, file):
            self._private.unlink(missing_ok=True)
            file.seek(0)
            with self._create() as copy:
                while part := file.read(PART_BYTES):
                    copy.write(part)
                    await asyncio.sleep(0)
                await _flush(copy)

    def _replaced_mode(self) -> int | None:
        if not os.path.lexists(self.path):
            return None
        mode = self.path.lstat().st_mode
        if not (self._replaces and stat.S_ISREG(mode)):
            raise FileExistsError(errno.EEXIST, "it exists")
        return mode & 0o777

    def _create(self) -> IO[bytes]:
        mode = self._replaced_mode()
        descriptor = os.open(self._private, os.O_RDWR | os.O_CREAT | os.O_EXCL, 0o666 if mode is None else mode)
        if mode is not None:
            with contextlib.suppress(OSError):  # a file system without modes
                os.fchmod(descriptor, mode)
        return os.fdopen(descriptor, "r+b")

    def _rename(self) -> None:
        if not self._replaces:
            with contextlib.suppress(OSError):  # unlike a rename, a link fails if the name is taken, but not each file system has links
                os.link(self._private, self.path)
                return
            self._replaced_mode()
        self._private.replace(self.path)


def _open_leftover(path: Path) -> IO[bytes]:
    """Takes all but a readable regular file for empty."""
    with contextlib.suppress(OSError):
        if path.is_file():
            return os.fdopen(os.open(path, os.O_RDONLY | os.O_NOFOLLOW | os.O_NONBLOCK), "rb")
    return io.BytesIO()


def _names(path: Path, file: IO[bytes]) -> bool:
    try:
        return os.path.samestat(path.lstat(), os.fstat(file.fileno()))
    except FileNotFoundError:
        return False


def _is_final(error: BaseException) -> bool:
    """Returns whether the disk or a node has refused, so that no later download would resume."""
    if isinstance(error, UnibusError) and error.status:
        return error.status < 500 and error.status not in (401, 429)
    return isinstance(error, OSError)


async def _flush(file: IO[bytes]) -> None:
    file.flush()
    await _sync(os.dup(file.fileno()))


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
