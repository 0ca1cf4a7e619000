"""Where the Python packages keep the command, whether they are bundles or are built from a git URL."""

import shutil
from pathlib import Path

PYTHON_SOURCE = Path(__file__).resolve().parents[3] / "sdk/python"
POSIX_COMMAND = Path(__file__).resolve().with_name("command.py")
COMMAND_PACKAGE = "unibus_bundle"
COMMAND_ENTRY = f"{COMMAND_PACKAGE}:main"


def add_python_command(home: Path, names: list[str], command: Path, packages: Path) -> None:
    """Makes the package of the command, with some files of an installation."""
    copy_files(home, names, packages / COMMAND_PACKAGE)
    shutil.copy(command, packages / COMMAND_PACKAGE / "__init__.py")


def copy_files(source: Path, names: list[str], target: Path) -> None:
    for name in names:
        (target / name).parent.mkdir(parents=True, exist_ok=True)
        if (source / name).is_dir():
            shutil.copytree(source / name, target / name, ignore=shutil.ignore_patterns("__pycache__"))
        else:
            shutil.copy2(source / name, target / name)
