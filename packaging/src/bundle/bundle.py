"""Writes the small wheel, and the bundles: a tarball, a wheel and an npm package that contain the jar and a Java runtime.

Each package gets the manual. The output also gets the small npm package with that addition, the manual itself, and a README.
With a JDK for Windows, it writes only the bundled wheel and npm package. That works on each system.
"""

import argparse
import json
import os
import platform
import shutil
import subprocess
import sys
import tarfile
import tempfile
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from layout import COMMAND_ENTRY, POSIX_COMMAND, PYTHON_SOURCE, add_python_command, copy_files
from manual import copy_manual
from platform_tag import platform_tag, windows_cpu

_HERE = Path(__file__).resolve().parent
_WINDOWS_SOURCE = _HERE.parent / "windows"
_JAR_TIME = 1577836800  # as in bin/unibus
_MODULES = [
    "java.logging",
    "java.naming",
    "java.net.http",
    "java.sql",
    "jdk.charsets",
    "jdk.crypto.ec",
    "jdk.httpserver",
    "jdk.management",
    "jdk.net",
    "jdk.security.auth",
    "jdk.unsupported",
]
_COMMON_FILES = ["lib", "runtime", "LICENSE", "NOTICE"]
_SYSTEM = platform.system().lower()
_NPM_CPU = {"x86_64": "x64", "aarch64": "arm64"}.get(platform.machine(), platform.machine())


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("jdk", type=Path, help="the home of the JDK from which the runtime is made")
    parser.add_argument("tarball", type=Path, help="the small tarball")
    parser.add_argument("npm", type=Path, help="the small npm package")
    parser.add_argument("output", type=Path, help="an existing directory")
    parser.add_argument("--linker", type=Path, help="for a JDK of another system: a JDK of this one with the same major version")
    args = parser.parse_args()
    os.umask(0o022)
    with tempfile.TemporaryDirectory() as directory:
        work = Path(directory)
        home, npm = _unpack(args.tarball, work / "tarball"), _unpack(args.npm, work / "npm")
        link_runtime(args.jdk, work / "runtime", args.linker)
        copy_manual(home, npm)
        if _is_for_windows(args.jdk):
            _bundle_for_windows(work, home, npm, args.output)
        else:
            _pack(npm, args.output / args.npm.name)
            _write_portable_files(work, home, args.output)
            _bundle_for_posix(work, home, npm, args.output)


def _write_portable_files(work: Path, home: Path, output: Path) -> None:
    _build_wheel(_copy_python_source(home, work / "small"), output)
    copy_manual(home, output)
    shutil.copyfile(_HERE / "README.md.in", output / "README.md")


def _bundle_for_posix(work: Path, home: Path, npm: Path, output: Path) -> None:
    record_cache(home, work / "runtime")
    shutil.copytree(work / "runtime", home / "runtime")  # resolves the links among its licences, which npm would drop
    wheel = _copy_python_source(home, work / "wheel")
    copy_files(home, ["bin/unibus"], wheel / "src/unibus_bundle")
    tag = platform_tag(home / "runtime", home / "lib/unibus.jar")
    with ThreadPoolExecutor() as pool:
        for packing in [
            pool.submit(_pack, home, output / f"{home.name}-{_SYSTEM}-{platform.machine()}.tar.gz"),
            pool.submit(_bundle_wheel, home, wheel, POSIX_COMMAND, tag, output),
            pool.submit(_bundle_npm, home, npm, home / "bin/unibus", _SYSTEM, _NPM_CPU, output),
        ]:
            packing.result()


def _bundle_for_windows(work: Path, home: Path, npm: Path, output: Path) -> None:
    java = work / "runtime/bin/java.exe"
    if _SYSTEM == "windows":
        _run(java, "-Xshare:dump", "-Xlog:disable")
    shutil.copytree(work / "runtime", home / "runtime", copy_function=shutil.copyfile)  # Windows cannot delete read-only files
    shutil.copy(_WINDOWS_SOURCE / "java.options", home / "lib")
    cpu = windows_cpu(java)
    _bundle_wheel(home, _copy_python_source(home, work / "wheel"), _WINDOWS_SOURCE / "command.py", f"win_{cpu}", output)
    _bundle_npm(home, npm, _WINDOWS_SOURCE / "unibus.mjs", "win32", {"amd64": "x64"}.get(cpu, cpu), output)


def _is_for_windows(jdk: Path) -> bool:
    return (jdk / "bin/java.exe").exists()


def link_runtime(jdk: Path, runtime: Path, linker: Path | None = None) -> None:
    jlink: list[str | Path] = [linker / "bin/jlink", "--module-path", jdk / "jmods"] if linker else [jdk / "bin/jlink"]
    modules = [*_MODULES, "jdk.crypto.mscapi"] if _is_for_windows(jdk) else _MODULES
    _run(*jlink, "--add-modules", ",".join(modules), "--no-header-files", "--no-man-pages", "--output", runtime)
    shutil.copy(jdk / "release", runtime / "legal/release")  # names the vendor and the sources
    if (jdk / "NOTICE").exists():
        shutil.copy(jdk / "NOTICE", runtime / "legal")


def record_cache(home: Path, runtime: Path) -> None:
    """Lets the launcher record the ahead-of-time cache, and names it after the jar's checksum."""
    jar = home / "lib/unibus.jar"
    os.utime(jar, (_JAR_TIME, _JAR_TIME))
    _run("env", "-i", f"PATH={os.environ['PATH']}", f"JAVA_HOME={runtime}", home / "bin/unibus", "version")
    caches = list(jar.parent.glob("*.aot"))
    if not caches:
        print("dist: the bundles start slowly, since only a JDK of version 25 or newer has an ahead-of-time cache", file=sys.stderr)
        _run(runtime / "bin/java", "-Xshare:dump", "-Xlog:disable")
    elif caches[0].stat().st_size == 0:
        sys.exit(f"dist: Java recorded no ahead-of-time cache:\n{(jar.parent / 'training.log').read_text()}")
    else:
        caches[0].rename(jar.with_name(f"unibus-{subprocess.check_output(['cksum', jar], text=True).split()[0]}.aot"))
    for file in list(jar.parent.iterdir()):
        if file.suffix not in (".jar", ".aot"):
            file.unlink()


def _copy_python_source(home: Path, project: Path) -> Path:
    copy_files(PYTHON_SOURCE, ["pyproject.toml", "README.md", "LICENSE", "src/unibus"], project)
    copy_manual(home, project / "src/unibus")
    return project


def _bundle_wheel(home: Path, project: Path, command: Path, tag: str, output: Path) -> None:
    add_python_command(home, _COMMON_FILES, command, project / "src")
    shutil.copy(home / "NOTICE", project)
    with (project / "pyproject.toml").open("a") as settings:
        settings.write(f'\n[project.scripts]\nunibus = "{COMMAND_ENTRY}"\n')
    (project / "MANIFEST.in").write_text("graft src/unibus_bundle\n")
    (project / "setup.cfg").write_text(f"[bdist_wheel]\nplat_name = {tag}\n")
    _build_wheel(project, output)


def _build_wheel(project: Path, output: Path) -> None:
    """Builds with the first Python that has the backend. If there is none, pip fetches it."""
    pythons = [sys.executable, *filter(None, (shutil.which("python3", path=directory) for directory in os.get_exec_path()))]
    ready = next(filter(_has_backend, pythons), None)
    offline = ["--no-build-isolation", "--no-index"] if ready else []
    _run(ready or sys.executable, "-m", "pip", "wheel", "--quiet", "--no-deps", "--no-cache-dir", *offline, "--wheel-dir", output, project)


def _has_backend(python: str) -> bool:
    probe = "import pip, importlib.metadata as m; print(*m.entry_points(group='distutils.commands').names)"
    commands = subprocess.run([python, "-c", probe], capture_output=True, text=True, check=False).stdout.split()
    return "bdist_wheel" in commands and "editable_wheel" in commands  # the second came with setuptools 64


def _bundle_npm(home: Path, package: Path, command: Path, system: str, cpu: str, output: Path) -> None:
    copy_files(home, _COMMON_FILES, package / "bundle")
    copy_files(command.parent, [command.name], package / "bundle/bin")
    manifest = json.loads((package / "package.json").read_text())
    del manifest["scripts"], manifest["devDependencies"]
    manifest["files"].append("bundle")
    manifest.update(bin={"unibus": f"bundle/bin/{command.name}"}, os=[system], cpu=[cpu], license="SEE LICENSE IN bundle/NOTICE")
    if system == "linux":
        manifest["libc"] = ["glibc" if platform.libc_ver()[0] == "glibc" else "musl"]
    (package / "package.json").write_text(json.dumps(manifest, indent=2) + "\n")
    _pack(package, output / f"{home.name}-{system}-{cpu}.tgz")


def _unpack(archive: Path, directory: Path) -> Path:
    """Returns the archive's top directory."""
    directory.mkdir()
    with tarfile.open(archive) as tar:
        tar.extraction_filter = getattr(tarfile, "data_filter", None)  # early releases of Python 3.10 and 3.11 have none
        tar.extractall(directory)
    (top,) = directory.iterdir()
    return top


def _pack(top: Path, archive: Path) -> None:
    def owned_by_root(entry: tarfile.TarInfo) -> tarfile.TarInfo:
        entry.uid = entry.gid = 0
        entry.uname = entry.gname = ""
        entry.mode |= 0o644
        return entry

    with tarfile.open(archive, "w:gz", compresslevel=6) as tar:
        tar.add(top, top.name, filter=owned_by_root)


def _run(*command: str | Path) -> None:
    if subprocess.call(command, stdin=subprocess.DEVNULL) != 0:
        sys.exit(f"dist: this command failed: {' '.join(map(str, command))}")


if __name__ == "__main__":
    main()
