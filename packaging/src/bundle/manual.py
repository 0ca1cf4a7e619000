"""Copies the manual of an unpacked tarball into one folder `docs`, within which all its links work.

The examples, and the other files outside `docs` to which the pages link, go to `docs/source` under their paths in the source tree.
"""

import posixpath
import re
import shutil
from pathlib import Path

_ALWAYS_COPIED = ["docs/**/*", "client/examples/*", "sdk/*/examples/**/*"]
_OTHER_FILES = "docs/source/"
_CODE_OR_LINK = re.compile(r"^ *```.*?^ *```$|(?<=]\()(?P<path>[^\s#:)]+)(?=[#)])", re.DOTALL | re.MULTILINE)


def copy_manual(home: Path, parent: Path) -> None:
    """Writes `parent/docs`. A link to a file that the tarball lacks raises `FileNotFoundError`."""
    pending = {file.relative_to(home).as_posix() for pattern in _ALWAYS_COPIED for file in home.glob(pattern) if file.is_file()}
    copied: set[str] = set()
    while pending:
        name = pending.pop()
        copied.add(name)
        pending |= _copy_entry(home, name, parent / _new_name(name)) - copied


def _copy_entry(home: Path, name: str, target: Path) -> set[str]:
    """Returns the names to which a page links, or which a folder contains."""
    source = home / name
    if source.is_dir():
        return {f"{name}/{entry.name}" for entry in source.iterdir()}
    target.parent.mkdir(parents=True, exist_ok=True)
    if source.suffix != ".md":
        shutil.copyfile(source, target)
        return set()
    text, linked = _relink(name, source.read_text(encoding="utf-8"))
    target.write_bytes(text.encode())
    return linked


def _relink(page: str, text: str) -> tuple[str, set[str]]:
    """Returns the text with the links for its new place, and the names of the linked files."""
    linked: set[str] = set()

    def replace(match: re.Match[str]) -> str:
        if not match["path"]:
            return match[0]
        name = posixpath.normpath(posixpath.join(posixpath.dirname(page), match["path"]))
        linked.add(name)
        return posixpath.relpath(f"/{_new_name(name)}", posixpath.dirname(f"/{_new_name(page)}"))

    return _CODE_OR_LINK.sub(replace, text), linked


def _new_name(name: str) -> str:
    return name if name.startswith("docs/") else _OTHER_FILES + name
