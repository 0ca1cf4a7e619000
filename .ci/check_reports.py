"""Prints the slowest test classes of a build, and fails if it skipped a test that `allowed-skips.txt` does not list.

Usage: check_reports.py ROOT, where ROOT is the directory that holds the modules.
"""

import sys
from collections.abc import Iterator
from pathlib import Path
from xml.etree import ElementTree

SLOWEST = 30
ALLOWED = Path(".ci/allowed-skips.txt")


def skipped_tests(suite: ElementTree.Element) -> Iterator[tuple[str, str]]:
    """Yields `package.Class#method` and the reason for each skipped test of a report."""
    for case in suite.iter("testcase"):
        for skip in case.iter("skipped"):
            method = case.get("name", "").partition("(")[0]
            # A disabled test has its reason in an attribute, and an assumption in the first line of the text.
            reason = skip.get("message") or (skip.text or "").strip().partition("\n")[0]
            yield f"{case.get('classname')}#{method}", reason


def main(root: Path) -> int:
    suites = [ElementTree.parse(report).getroot() for report in root.glob("*/target/*-reports/TEST-*.xml")]
    if not suites:
        print("ci: the build has left no reports of tests")
        return 1
    print("ci: the slowest test classes")
    times = [(float(suite.get("time", "0").replace(",", "")), suite.get("name", "")) for suite in suites]
    for seconds, name in sorted(times, reverse=True)[:SLOWEST]:
        print(f"{seconds:8.0f} s  {name}")

    allowed = {line.strip() for line in (root / ALLOWED).read_text(encoding="utf-8").splitlines()}
    skipped = dict(test for suite in suites for test in skipped_tests(suite))
    print(f"ci: skipped tests: {len(skipped)}")
    for name, reason in sorted(skipped.items()):
        print(f"  {'allowed' if name in allowed else 'NOT ALLOWED'}: {name}: {reason}")
    if skipped.keys() <= allowed:
        return 0
    print(f"ci: install what these tests need, or list them in {ALLOWED} with the reason")
    return 1


if __name__ == "__main__":
    sys.exit(main(Path(sys.argv[1])))
