"""The build backend for `pip install git+URL`. Its wheel has the library, the jar and the launcher, and uses the machine's Java.

It writes the wheel itself, so that an installation needs no package index. The metadata are those of the library.
"""

import base64
import hashlib
import subprocess
import sys
import tempfile
import zipfile
from pathlib import Path
from typing import Any

from layout import COMMAND_ENTRY, POSIX_COMMAND, PYTHON_SOURCE, add_python_command, copy_files
from manual import copy_manual
from platform_tag import machine_tag

if sys.version_info >= (3, 11):
    import tomllib
else:
    import tomli as tomllib


def build_wheel(wheel_directory: str, config_settings: object = None, metadata_directory: str | None = None) -> str:
    project = tomllib.loads((PYTHON_SOURCE / "pyproject.toml").read_text())["project"]
    name = f"{project['name']}-{project['version']}"
    tag = f"py3-none-{machine_tag()}"  # the jar has this machine's nats-server
    with tempfile.TemporaryDirectory() as directory:
        home, root = Path(directory, "home"), Path(directory, "wheel")
        _stage(home)
        copy_files(PYTHON_SOURCE / "src", ["unibus"], root)
        copy_manual(PYTHON_SOURCE.parents[1], root / "unibus")
        add_python_command(home, [file.name for file in home.iterdir()], POSIX_COMMAND, root)
        info = root / f"{name}.dist-info"
        copy_files(home, ["LICENSE", "NOTICE"], info)
        (info / "METADATA").write_text(_metadata_of(project), encoding="utf-8")
        (info / "WHEEL").write_text(f"Wheel-Version: 1.0\nGenerator: unibus\nRoot-Is-Purelib: false\nTag: {tag}\n")
        (info / "entry_points.txt").write_text(_entry_points_of(project))
        _pack(root, f"{info.name}/RECORD", Path(wheel_directory, f"{name}-{tag}.whl"))
    return f"{name}-{tag}.whl"


def build_sdist(sdist_directory: str, config_settings: object = None) -> str:
    sys.exit("unibus: there is no source package of the whole project: install from its git URL, or build sdk/python alone")


def _stage(home: Path) -> None:
    if sys.platform == "win32":
        sys.exit("unibus: a build from the sources needs Linux or macOS: install the wheel for Windows that bin/dist builds there")
    if status := subprocess.call(["/bin/sh", Path(__file__).with_name("stage.sh"), home], stdin=subprocess.DEVNULL):
        sys.exit(status)


def _metadata_of(project: dict[str, Any]) -> str:
    fields = [
        ("Metadata-Version", "2.1"),
        ("Name", project["name"]),
        ("Version", project["version"]),
        ("Summary", project["description"]),
        ("Requires-Python", project["requires-python"]),
        *(("Classifier", classifier) for classifier in project["classifiers"]),
        ("Description-Content-Type", "text/markdown"),
    ]
    return "".join(f"{key}: {value}\n" for key, value in fields) + "\n" + (PYTHON_SOURCE / str(project["readme"])).read_text("utf-8")


def _entry_points_of(project: dict[str, Any]) -> str:
    groups = {"console_scripts": {"unibus": COMMAND_ENTRY}, **project["entry-points"]}
    return "".join(f"[{group}]\n" + "".join(f"{key} = {value}\n" for key, value in entries.items()) for group, entries in groups.items())


def _pack(root: Path, record: str, wheel: Path) -> None:
    lines = []
    with zipfile.ZipFile(wheel, "w", zipfile.ZIP_DEFLATED, strict_timestamps=False) as archive:
        for file in sorted(filter(Path.is_file, root.rglob("*"))):
            name = file.relative_to(root).as_posix()
            digest = base64.urlsafe_b64encode(hashlib.sha256(file.read_bytes()).digest()).rstrip(b"=").decode()
            lines.append(f"{name},sha256={digest},{file.stat().st_size}\n")
            archive.write(file, name)
        archive.writestr(record, "".join(lines) + f"{record},,\n")
