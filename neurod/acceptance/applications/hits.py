"""Measures how many new guests in Chromium get a page from the cache, with and without the operator's commands."""

import re
import tempfile
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from application import Site
from apps.unrecognized import DokuWiki, Express, Gitea, Nuxt, Redmine, UnrecognizedApplication
from apps.wordpress import WordPress
from day.sites import DjangoMagazine, GhostMagazine, NextJsMagazine
from generic import chromium
from node import ORIGIN_PORT, SITE, Node
from report import Table
from system import expect, expect_clean_logs, install_chromium, install_debian_packages, run

# Django's magazine takes the place of its blog, whose pages state a lifetime and are therefore never compared.
SITES: dict[str, type[Site]] = {
    "wordpress": WordPress,
    "ghost": GhostMagazine,
    "django": DjangoMagazine,
    "nextjs": NextJsMagazine,
    "nuxt": Nuxt,
    "express": Express,
    "gitea": Gitea,
    "redmine": Redmine,
    "dokuwiki": DokuWiki,
}
MAX_PAGES = 5
# These guests open each page before the measured ones, which gives the node its chance to store the page.
EARLIER_GUESTS = 3
MEASURED_GUESTS = 8
MAX_COMMANDS = 10
# This build of Chromium has no user interface to set up for each guest, so it takes less than half the time. Unlike
# the full browser, it names no language by default.
BROWSER = {"executablePath": "/usr/bin/chromium-headless-shell", "args": ["--accept-lang=en-US,en"]}


def install_tools() -> None:
    install_chromium()
    install_debian_packages(["chromium-headless-shell"])


def check(logs: dict[str, Path], results: Path) -> None:
    """Measures each site that has a directory in `logs`, and writes the table of hits to the file `results`."""
    run("ip", "link", "set", "lo", "up")
    table = Table("hits for new guests")
    for name, directory in logs.items():
        with tempfile.TemporaryDirectory() as data, SITES[name](Path(data), directory, ORIGIN_PORT, SITE) as site:
            site.start()
            measure(site, table)
    results.write_text(str(table))
    print(f"\n{table}")
    expect(not table.has_failures(), f"a check failed; see the logs in {results.parent}")


def measure(site: Site, table: Table) -> None:
    with new_trial(site, "status") as trial:
        table.record(site.name, "without a command", trial.count_hits)
        table.record(site.name, "after the commands from status", trial.follow_advice)
    if isinstance(site, UnrecognizedApplication) and site.has_recipe:
        with new_trial(site, "guide") as trial:
            table.record(site.name, "after the guide's command", lambda: trial.follow_recipe(site.recipe()))
    table.record(site.name, "no errors in the log", lambda: expect_clean_logs(*site.logs.glob("node-*.log")))


@dataclass
class Trial:
    """A site behind a new node. Every view and every command is written to the file `log`."""

    pages: list[str]
    node: Node
    browser: Callable[..., Any]
    log: Path

    def count_hits(self) -> str:
        hits: list[bool] = []
        for page in self.pages:
            views = [self._is_hit(page) for _ in range(EARLIER_GUESTS + MEASURED_GUESTS)]
            hits += views[EARLIER_GUESTS:]
        return f"{sum(hits)} of {len(hits)} ({sum(hits) / len(hits):.0%})"

    def follow_advice(self) -> str:
        """Runs the commands that `neuroctl status` prints until it prints none, and then counts the hits."""
        commands: list[str] = []
        while command := self._advice():
            expect(command not in commands, f"neuroctl status still prints a command that has been run: {command}")
            expect(len(commands) < MAX_COMMANDS, f"neuroctl status prints further commands after {commands}")
            commands.append(command)
            self._run(command)
            # The node learns of a page's next obstacle only when guests open the page again.
            for page in self.pages * EARLIER_GUESTS:
                self._is_hit(page)
        return f"{self.count_hits()} after {len(commands)}" if commands else "none printed"

    def follow_recipe(self, command: str) -> str:
        self._run(command)
        return self.count_hits()

    def _is_hit(self, page: str) -> bool:
        """Lets a new guest open a page with all its files, and returns whether the page came from the cache."""
        self.browser("startOver")
        cache_status = self.browser("goto", page)["cache-status"]
        self._note(f"{page}: {cache_status}")
        return "; hit" in cache_status

    def _advice(self) -> str | None:
        # On a busy machine, the default timeout would make the command leave out the node's problems.
        status = self._run("neuroctl status --timeout 60s")
        expect("Unknown:" not in status, f"neuroctl status could not check the node:\n{status}")
        match = re.search(r"neuroctl site set .*", status)
        return match[0] if match else None

    def _run(self, command: str) -> str:
        output: str = self.node.shell(command)
        self._note(f"$ {command}\n{output}")
        return output

    def _note(self, text: str) -> None:
        with self.log.open("a", encoding="utf-8") as log:
            print(text, file=log)


@contextmanager
def new_trial(site: Site, name: str) -> Iterator[Trial]:
    """Starts a node as the README does. The name distinguishes its logs from those of the site's other trial."""
    options = " --preset generic" if isinstance(site, UnrecognizedApplication) else ""
    pages = [page for page in site.public_pages if page != "/feed/"][:MAX_PAGES]
    with Node(site.logs / f"node-{name}.log") as node, chromium(site.url, **BROWSER) as browser:
        node.start_service(f"neurod localhost:{ORIGIN_PORT}{options}")
        yield Trial(pages, node, browser, site.logs / f"views-{name}.log")
