"""Prints the cost of a build's tests, and fails if one of them failed, was skipped or did not run.

Usage: check_reports.py ROOT RESULTS PART..., where ROOT holds the modules, and RESULTS is the file of -Dunibus.results.
"""

import sys
from collections.abc import Iterator
from pathlib import Path
from typing import NamedTuple
from xml.etree import ElementTree

SLOWEST = 30
LAST_LINES = 24


class ClassResult(NamedTuple):
    verdict: str
    tests: int
    seconds: float
    processor_seconds: float


def read_results(path: Path) -> dict[str, ClassResult]:
    """Returns the last line that `ResultFile` has written for each class, by its simple name."""
    lines = path.read_text(encoding="utf-8").splitlines() if path.exists() else []
    return {
        name.rpartition(".")[2]: ClassResult(verdict, int(tests), int(millis) / 1000, int(processor_millis) / 1000)
        for name, verdict, tests, millis, processor_millis in map(str.split, lines)
    }


def read_parts(root: Path) -> dict[str, set[str]]:
    """Returns the classes that `dev/test-parts.txt` names for each part."""
    parts: dict[str, set[str]] = {}
    classes: set[str] = set()
    for line in (root / "dev/test-parts.txt").read_text(encoding="utf-8").splitlines():
        name = line.partition("#")[0].strip()
        if name.startswith("["):
            classes = parts.setdefault(name.strip("[]"), set())
        elif name:
            classes.add(name)
    return parts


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


def find_problems(root: Path, results: dict[str, ClassResult], parts: list[str]) -> list[str]:
    suites = [ElementTree.parse(path).getroot() for path in sorted(root.glob("*/target/*-reports/TEST-*.xml"))]
    listed = {name for part in parts for name in read_parts(root)[part]}
    return [
        *(f"NOT RUN: {name}" for name in sorted(listed - results.keys())),
        *(f"SKIPPED: {name}: {reason}" for suite in suites for name, reason in skipped_tests(suite)),
        *(f"FAILED: {test}" for suite in suites for test in failed_tests(suite)),
        *(f"FAILED: {run}" for run in failed_runs(root)),
        *(f"{result.verdict}: {name}" for name, result in results.items() if result.verdict != "PASSED"),
    ]


def print_costs(results: dict[str, ClassResult]) -> None:
    print(f"{sum(result.tests for result in results.values())} tests ran. Wall time and processor time of the slowest classes:")
    for name, result in sorted(results.items(), key=lambda item: -item[1].seconds)[:SLOWEST]:
        print(f"{result.seconds:8.0f} s {result.processor_seconds:8.0f} s  {name}")


def main(root: str, results_file: str, *parts: str) -> int:
    results = read_results(Path(results_file))
    print_costs(results)
    problems = find_problems(Path(root), results, list(parts))
    for problem in problems:
        print(problem)
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
