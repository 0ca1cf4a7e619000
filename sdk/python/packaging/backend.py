"""Builds the wheel and the source archive (PEP 517 and 660) with the standard library alone."""

import base64
import hashlib
import io
import tarfile
import zipfile
from pathlib import Path

VERSION = "0.3.0"

_ROOT = Path(__file__).resolve().parent.parent
_NAME = f"unibus-{VERSION}"
_WHEEL = b"Wheel-Version: 1.0\nGenerator: unibus\nRoot-Is-Purelib: true\nTag: py3-none-any\n"
_ENTRY_POINTS = b"[pytest11]\nunibus = unibus.testing._pytest\n"
_METADATA = f"""\
Metadata-Version: 2.4
Name: unibus
Version: {VERSION}
Summary: Encrypted rooms, calls and jobs of unibus for asyncio
License-Expression: Apache-2.0
License-File: LICENSE
Requires-Python: >=3.10
Classifier: Framework :: AsyncIO
Classifier: Operating System :: POSIX
Classifier: Typing :: Typed
Description-Content-Type: text/markdown

"""


def build_wheel(wheel_directory: str, config_settings: object = None, metadata_directory: object = None) -> str:
    """Writes the wheel, and returns its name."""
    return _write_wheel(wheel_directory, _read(_ROOT / "src", "unibus/**/*.py", "unibus/py.typed"))


def build_editable(wheel_directory: str, config_settings: object = None, metadata_directory: object = None) -> str:
    """Writes a wheel that points to the sources, and returns its name."""
    return _write_wheel(wheel_directory, {"unibus.pth": bytes(_ROOT / "src") + b"\n"})


def build_sdist(sdist_directory: str, config_settings: object = None) -> str:
    """Writes the source archive, and returns its name."""
    files = _read(_ROOT, "pyproject.toml", "README.md", "LICENSE", "packaging/*.py", "src/**/*.py", "src/unibus/py.typed")
    name = f"{_NAME}.tar.gz"
    with tarfile.open(Path(sdist_directory, name), "w:gz", format=tarfile.PAX_FORMAT) as archive:
        for path, data in (files | {"PKG-INFO": _metadata()}).items():
            entry = tarfile.TarInfo(f"{_NAME}/{path}")
            entry.size = len(data)
            archive.addfile(entry, io.BytesIO(data))
    return name


def _read(base: Path, *patterns: str) -> dict[str, bytes]:
    return {path.relative_to(base).as_posix(): path.read_bytes() for pattern in patterns for path in sorted(base.glob(pattern))}


def _metadata() -> bytes:
    return _METADATA.encode() + (_ROOT / "README.md").read_bytes()


def _write_wheel(directory: str, package: dict[str, bytes]) -> str:
    info = f"{_NAME}.dist-info"
    files = package | {f"{info}/METADATA": _metadata(), f"{info}/WHEEL": _WHEEL, f"{info}/entry_points.txt": _ENTRY_POINTS}
    files[f"{info}/licenses/LICENSE"] = (_ROOT / "LICENSE").read_bytes()
    record = "".join(f"{path},sha256={_digest(data)},{len(data)}\n" for path, data in files.items())
    files[f"{info}/RECORD"] = f"{record}{info}/RECORD,,\n".encode()
    name = f"{_NAME}-py3-none-any.whl"
    with zipfile.ZipFile(Path(directory, name), "w") as wheel:
        for path, data in files.items():
            entry = zipfile.ZipInfo(path)  # with a fixed date, so that builds are reproducible
            entry.external_attr = 0o100644 << 16
            wheel.writestr(entry, data, zipfile.ZIP_DEFLATED)
    return name


def _digest(data: bytes) -> str:
    return base64.urlsafe_b64encode(hashlib.sha256(data).digest()).rstrip(b"=").decode()
