"""Finds the seed of the identity that the environment names, which a shared gateway must have too."""

from __future__ import annotations

import base64
import hashlib
import os
import re
import zlib
from collections.abc import Mapping
from pathlib import Path

from ._errors import UnibusError
from ._launch import SECRET_VARIABLE, is_pipe, read_pipe

_MAX_BYTES = 1 << 20
_SEED = re.compile(r"^[^#\n]*?\b(SU[A-Z2-7]{56})\b", re.MULTILINE)
_EXPORTED = re.compile(r"\W*unibus-profile-([\w-]+)\W*")
_SECRET = re.compile(r"SU[A-Z2-7]{16}|unibus-profile-|[^/]{40}|\n")


def naming_variable(environment: Mapping[str, str]) -> str | None:
    """Returns the variable that names an identity. An empty one, as a missing secret leaves it, must not mean the gateway's."""
    present = [name for name in ("UNIBUS_IDENTITY", "UNIBUS_PROFILE", SECRET_VARIABLE) if name in environment]
    chosen = next((name for name in present if environment[name]), None)
    if present and not chosen:
        raise UnibusError("no-identity", f"{present[-1]} is set but empty: give it a value, or unset it to use the gateway's identity")
    return chosen


async def seed_digest(variable: str, environment: Mapping[str, str]) -> str:
    """Returns the SHA-256 of the seed."""
    path = None if variable == SECRET_VARIABLE else _file_of(variable, environment)
    try:
        text = _plain(os.fsencode(environment[variable]) if path is None else await _read(path))
        if exported := _EXPORTED.fullmatch("".join(text.split())):
            text = _plain(zlib.decompressobj().decompress(base64.urlsafe_b64decode(f"{exported[1]}=="), _MAX_BYTES))
        if seed := _SEED.search(text):
            return hashlib.sha256(seed[1].encode()).hexdigest()
        reason = "it holds no seed"
    except OSError as error:
        reason = str(error.strerror)
    except UnicodeError:
        reason = "it is not text in UTF-8, but perhaps UTF-16 or Latin-1: save it as UTF-8"
    except (ValueError, zlib.error):
        reason = "its line is damaged or incomplete"
    advice = "correct it, or unset it to use the gateway's"
    raise UnibusError("no-identity", f"cannot read the identity of {variable}{_place(path, environment[variable])} ({reason}): {advice}")


def _place(path: str | None, value: str) -> str:
    """Names the file in an error, unless the variable's value may be a misplaced secret."""
    if path is None:
        return ""
    return ", whose value looks like a secret" if _SECRET.search(value) and not os.path.exists(path) else f" in {path}"


def _file_of(variable: str, environment: Mapping[str, str]) -> str:
    home = Path(environment.get("HOME") or "~")
    path = re.sub(r"""^(["'])(.*)\1$""", r"\2", environment[variable])
    if variable == "UNIBUS_PROFILE" and re.fullmatch(r"[\w-]+", path):
        config = Path(environment.get("XDG_CONFIG_HOME", ""))
        path = str((config if config.is_absolute() else home / ".config") / "unibus" / path)
    return _expanded(path)


async def _read(path: str) -> bytes:
    if is_pipe(path):
        return os.fsencode(await read_pipe(path))
    with os.fdopen(os.open(path, os.O_RDONLY | os.O_NONBLOCK), "rb") as file:
        return file.read(_MAX_BYTES) or b""


def _expanded(path: str) -> str:
    """Expands the home directory, since no shell has seen a value in a unit or an env file."""
    return os.path.expanduser(re.sub(r"^\$(HOME|\{HOME\})/", "~/", path))


def _plain(content: bytes) -> str:
    """Decodes UTF-8. UTF-16 without a mark would pass as that, but for its NULs."""
    text = content.decode("utf-8-sig")
    if "\0" in text:
        raise UnicodeError
    return text.replace("\r", "\n")
