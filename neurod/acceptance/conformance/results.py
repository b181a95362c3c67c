"""Compares a suite's results with the tables in docs/reference/http.md."""

import re
from fnmatch import fnmatchcase
from typing import NamedTuple

from system import REPOSITORY, expect

PAGE = REPOSITORY / "docs/reference/http.md"


class Result(NamedTuple):
    """The result of one test case. The problem is empty if the case passed."""

    case: str
    problem: str

    def matches(self, pattern):
        """Matches the pattern against the case name, or against "case: problem" if the pattern contains ": "."""
        return fnmatchcase(f"{self.case}: {self.problem}" if ": " in pattern else self.case, pattern)

    def __str__(self):
        return f"FAIL {self.case}: {' '.join(self.problem.split())}" if self.problem else f"PASS {self.case}"


class Documented(NamedTuple):
    """A suite's documented results. Each difference is a list of patterns and the number of failures that they match."""

    passed: int
    total: int
    differences: list[tuple[list[str], int]]


def read_page(suite):
    page = PAGE.read_text()
    totals = re.search(rf"^\| \[{suite}\].*\| (\d+) of (\d+) \|$", page, re.M | re.I)
    section = re.search(rf"^### {suite}\n(.*?)(?=^##|\Z)", page, re.M | re.S | re.I)
    expect(totals and section, f"{PAGE} needs a row in its first table and a section for {suite}")
    rows = re.findall(r"^\| (`.*?`) \| (\d+) \| \S", section[1], re.M)
    differences = [(re.findall("`(.*?)`", cases), int(count)) for cases, count in rows]
    return Documented(int(totals[1]), int(totals[2]), differences)


def compare(results, documented):
    """Describes where the results and the page disagree. A failure counts toward the first row that matches it."""
    problems = []
    failures = [result for result in results if result.problem]
    if (len(results) - len(failures), len(results)) != (documented.passed, documented.total):
        problems.append(f"the page says that {documented.passed} of {documented.total} cases pass")
    for patterns, count in documented.differences:
        listed = [failure for failure in failures if any(map(failure.matches, patterns))]
        failures = [failure for failure in failures if failure not in listed]
        if len(listed) != count:
            problems.append(f"the page lists {count} failures for {', '.join(patterns)}, but there were {len(listed)}")
    return problems + [f"not listed: {failure}" for failure in failures]
