"""Derives a wheel's platform tag (PEP 600) from what the native code in it needs."""

import platform
import re
import struct
import subprocess
import sys
import sysconfig
import tempfile
import zipfile
from collections.abc import Iterator
from pathlib import Path

# What every manylinux system has, besides its dynamic loader.
_SYSTEM_LIBRARIES = {"libc.so.6", "libdl.so.2", "libm.so.6", "libpthread.so.0", "libresolv.so.2", "librt.so.1", "libz.so.1"}
_OLDEST_GLIBC = 17
_ELF_MACHINE = slice(18, 20)
_PE_HEADER_POINTER = 0x3C
_PE_MACHINES = {0x8664: "amd64", 0xAA64: "arm64"}


def platform_tag(runtime: Path, jar: Path) -> str:
    """Returns a manylinux tag, or the plain tag of this machine if the code needs more than the C library."""
    if platform.system() == "Darwin":
        return machine_tag()
    machine = (runtime / "bin/java").read_bytes()[_ELF_MACHINE]
    needs = "".join(_read_needs(data) for data in _contents(runtime, jar) if data[:4] == b"\x7fELF" and data[_ELF_MACHINE] == machine)
    libraries = set(re.findall(r"\(NEEDED\).*\[(?!ld-linux)(.+)]", needs))
    if others := libraries - _SYSTEM_LIBRARIES - {file.name for file in runtime.rglob("*.so")}:
        print(f"dist: the bundles need {', '.join(sorted(others))} of this system; a JDK such as Temurin is portable", file=sys.stderr)
        return f"linux_{platform.machine()}"
    glibc = max([_OLDEST_GLIBC, *map(int, re.findall(r"Name: GLIBC_2\.(\d+)", needs))])
    return f"manylinux_2_{glibc}_{platform.machine()}"


def machine_tag() -> str:
    """Returns the plain tag of this machine. From macOS 11 on, installers accept only the minor version 0."""
    if platform.system() != "Darwin":
        return sysconfig.get_platform().replace("-", "_").replace(".", "_")
    version = platform.mac_ver()[0].split(".")
    return f"macosx_{version[0]}_{version[1] if version[0] == '10' else 0}_{platform.machine()}"


def windows_cpu(program: Path) -> str:
    """Returns the processor of a program for Windows, as a wheel's tag names it."""
    content = program.read_bytes()
    (header,) = struct.unpack_from("<I", content, _PE_HEADER_POINTER)
    (machine,) = struct.unpack_from("<4xH", content, header)
    return _PE_MACHINES.get(machine) or sys.exit("dist: this JDK is not for 64 bits: take one for x64 or arm64")


def _contents(runtime: Path, jar: Path) -> Iterator[bytes]:
    yield from (file.read_bytes() for file in runtime.rglob("*") if file.is_file())
    with zipfile.ZipFile(jar) as archive:  # SQLite chooses between its builds for glibc and musl
        yield from (archive.read(name) for name in archive.namelist() if not name.endswith(".class") and "/Linux-Musl/" not in name)


def _read_needs(program: bytes) -> str:
    with tempfile.NamedTemporaryFile() as file:
        file.write(program)
        file.flush()
        return subprocess.check_output(["env", "LC_ALL=C", "readelf", "--wide", "--dynamic", "--version-info", file.name], text=True)
