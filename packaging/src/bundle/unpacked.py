"""Makes an unpacked bundle of a built source tree, without the packages. A bundle with the same jar, launcher and JDK is kept."""

import argparse
import filecmp
import shutil
from pathlib import Path

from bundle import link_runtime, record_cache


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("jdk", type=Path, help="the home of the JDK from which the runtime is made")
    parser.add_argument("tree", type=Path, help="the source tree; the bundle is its target/bundle")
    args = parser.parse_args()
    home = args.tree.resolve() / "target/bundle"
    sources = {"bin/unibus": args.tree / "bin/unibus", "lib/unibus.jar": args.tree / "node/target/unibus.jar"}
    expected = {**sources, "runtime/legal/release": args.jdk / "release"}
    if all((home / name).exists() and filecmp.cmp(source, home / name, shallow=False) for name, source in expected.items()):
        return
    print(f"making the bundle {home}", flush=True)
    shutil.rmtree(home, ignore_errors=True)
    for name, source in sources.items():
        (home / name).parent.mkdir(parents=True)
        shutil.copy(source, home / name)
    link_runtime(args.jdk, home / "linked")
    record_cache(home, home / "linked")
    (home / "linked").rename(home / "runtime")  # the launcher records nothing beside a directory of this name


if __name__ == "__main__":
    main()
