"""Runs checks and collects their results in Markdown tables."""

import traceback

from system import Failure

FAILED = "FAILED"


class Table:
    """Results with one column per subject, such as an application, and one row per check."""

    def __init__(self, heading="check"):
        self.heading = heading
        self.columns = {}

    def record(self, subject, title, check):
        """Runs a check. A failure is printed and recorded, so that the remaining checks can still run."""
        try:
            self._report(subject, title, check() or "ok")
        except Exception as error:
            self.fail(subject, title, error)

    def fail(self, subject, title, error):
        self._report(subject, title, FAILED)
        print("   ", error if isinstance(error, Failure) else "".join(traceback.format_exception(error)))

    def add(self, subject, title, result):
        self.columns.setdefault(subject, {})[title] = result

    def _report(self, subject, title, result):
        self.add(subject, title, result)
        print(f"{subject}: {title}: {result}")

    def has_failures(self):
        return any(FAILED in column.values() for column in self.columns.values())

    def __str__(self):
        titles = dict.fromkeys(title for column in self.columns.values() for title in column)
        rows = [[self.heading, *self.columns]]
        rows += [[title, *(column.get(title, "") for column in self.columns.values())] for title in titles]
        widths = [max(map(len, cells)) for cells in zip(*rows)]
        rows.insert(1, ["-" * width for width in widths])
        return "".join("| " + " | ".join(map(str.ljust, row, widths)) + " |\n" for row in rows)
