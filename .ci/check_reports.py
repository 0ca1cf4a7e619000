"""Prints the times of a build's tests, and fails if one failed, or was skipped without being in `allowed-skips.txt`.

Usage: check_reports.py ROOT, where ROOT is the directory that holds the modules.
"""

import sys
from collections import Counter
from collections.abc import Iterator
from pathlib import Path
from xml.etree import ElementTree

SLOWEST = 30
LAST_LINES = 24
ALLOWED = Path(".ci/allowed-skips.txt")


def skipped_tests(suite: ElementTree.Element) -> Iterator[tuple[str, str]]:
    """Yields `package.Class#method` and the reason for each skipped test of a report."""
    for case in suite.iter("testcase"):
        for skip in case.iter("skipped"):
            method = case.get("name", "").partition("(")[0]
            # A disabled test has its reason in an attribute, and an assumption in the first line of the text.
            reason = skip.get("message") or (skip.text or "").strip().partition("\n")[0]
            yield f"{case.get('classname')}#{method}", reason


def failed_tests(suite: ElementTree.Element) -> Iterator[str]:
    """Yields the name of each failed test of a report, with the beginning of its message, its place and the end of its output."""
    for case in suite.iter("testcase"):
        for problem in case.findall("failure") + case.findall("error"):
            message = " ".join(problem.get("message", "").split())
            frames = [line for line in (problem.text or "").splitlines() if line.startswith("\tat io.unibus.")]
            output = [f"\t> {line[:250]}" for line in case.findtext("system-out", "").splitlines()[-LAST_LINES:]]
            yield "\n".join([f"{case.get('classname')}#{case.get('name')}: {message[:900]}", *frames[:4], *output])


def failed_runs(root: Path) -> Iterator[str]:
    """Yields each summary of Failsafe that shows a failure. A fork that dies leaves no other report."""
    for path in root.glob("*/target/failsafe-reports/failsafe-summary.xml"):
        summary = ElementTree.parse(path).getroot()
        if any(summary.findtext(name, "").strip() not in ("", "0") for name in ("errors", "failures", "failureMessage")):
            yield f"see {path}"


def print_times(reports: dict[Path, ElementTree.Element]) -> None:
    classes: Counter[str] = Counter()
    modules: Counter[str] = Counter()
    for path, suite in reports.items():
        millis = round(1000 * float(suite.get("time", "0").replace(",", "")))
        kind = "unit" if path.parent.name == "surefire-reports" else "integration"
        classes[suite.get("name", "")] += millis
        modules[f"{path.parents[2].name}, {kind}"] += millis
    for title, times in ("the slowest test classes", classes), ("the test classes of each module, summed", modules):
        print(f"ci: {title}")
        for name, millis in times.most_common(SLOWEST):
            print(f"{millis / 1000:8.0f} s  {name}")


def has_only_allowed_skips(root: Path, suites: list[ElementTree.Element]) -> bool:
    allowed = {line.strip() for line in (root / ALLOWED).read_text(encoding="utf-8").splitlines()}
    skipped = dict(test for suite in suites for test in skipped_tests(suite))
    print(f"ci: skipped tests: {len(skipped)}")
    for name, reason in sorted(skipped.items()):
        print(f"  {'allowed' if name in allowed else 'NOT ALLOWED'}: {name}: {reason}")
    if skipped.keys() <= allowed:
        return True
    print(f"ci: install what these tests need, or list them in {ALLOWED} with the reason")
    return False


def main(root: Path) -> int:
    reports = {path: ElementTree.parse(path).getroot() for path in root.glob("*/target/*-reports/TEST-*.xml")}
    if not reports:
        print("ci: the build has left no reports of tests")
        return 1
    print_times(reports)
    suites = list(reports.values())
    failures = sorted(test for suite in suites for test in failed_tests(suite)) + sorted(failed_runs(root))
    for failure in failures:
        print(f"ci: FAILED: {failure}")
    return 0 if has_only_allowed_skips(root, suites) and not failures else 1


if __name__ == "__main__":
    sys.exit(main(Path(sys.argv[1])))
