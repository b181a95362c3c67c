"""Takes one cache and its own copy of a site through the day."""

import itertools
import threading
import time
from functools import partial
from multiprocessing.pool import ThreadPool

from application import edition_of, edition_text
from browser import NETWORK_ERRORS, Browser, OriginVisitor
from day.gateway import RELEASES
from day.score import Score, Usage
from day.traffic import EDITOR, GUEST, NETWORK, SCANNER, Click, Person
from day.visitor import SlowDownloader, Visitor
from system import Failure, eventually, expect

# A JVM compiles a method once it has been called often enough, so requests make a node warm, and time does not.
WARM_UP_REQUESTS = 20_000
# This share of the day is replayed to measure the warm cache.
WARM_SHARE = 0.25
MAX_EDIT_SECONDS = 60


class Replay:
    """The day consists of periods of traffic, each of which begins with an event.

    The traffic pauses during an event, so every click sees the same state of the site behind all three caches.
    """

    def __init__(self, site, gateway, cache, clicks, recordings):
        self.site = site
        self.gateway = gateway
        self.cache = cache
        self.clicks = clicks
        self.recordings = recordings
        self.score = Score(site, clicks)

    def run(self, seconds, await_others):
        """Replays the day, warms the cache up, and replays the day's end. Returns the cache's column of the table.

        Before each period, it calls `await_others` with the period's number.
        """
        # The pages that are stored after the second edit reach an age of two minutes during the outage. An edit
        # may purge the whole cache, so the long time until the third edit ensures that a small cache overflows.
        events = {
            0: self._sign_in, 0.08: self._edit, 0.15: self._edit, 0.4: self._stop_database, 0.6: self._start_database,
            0.7: partial(self._replace_releases, 0.7 * seconds), 0.8: self.cache.restart, 0.95: self._edit}
        times = [share * seconds for share in [*events, 1]]
        for number, (event, start, end) in enumerate(zip(events.values(), times, times[1:])):
            event()
            await_others(number)
            self._play(start, end)
        column = self._counts() | self.score.usage.rows("after a start")

        # The warm-up keeps the machine busy, so it must not overlap with another cache's measurement.
        await_others(len(events))
        # Signing in to Next.js makes a node expire all pages, so it has to come before the warm-up.
        self._sign_in()
        self._warm_up()
        self.score.usage = Usage()
        await_others(len(events) + 1)
        self._play((1 - WARM_SHARE) * seconds, seconds)
        return column | self.score.usage.rows("warm")

    def problems(self):
        """Yields the reasons why the day has failed or has proved nothing."""
        yield from self.score.problems()
        if not self.gateway.rejected_addresses():
            yield "the scanner did not reach the origin's rate limit"

    def _play(self, start, end):
        started, cpu_seconds = time.monotonic(), self.cache.cpu_seconds()
        play([click for click in self.clicks if start <= click.time < end], self._visit, start)
        self.score.usage.add_period(
            time.monotonic() - started, self.cache.cpu_seconds() - cpu_seconds, *self.cache.memory_mib())

    def _counts(self):
        scanners = {click.person.address for click in self.clicks if click.person.role == SCANNER}
        others = [address for address in self.gateway.rejected_addresses() if address not in scanners]
        return self.score.column() | {"rate-limited requests, except the scanner's": len(others)}

    def _warm_up(self):
        """Lets one new guest after another open a public page, without the requests that only the origin can answer."""
        pages = itertools.cycle(path for path in self.site.public_pages if (GUEST, path) in self.recordings)
        addresses, requests = NETWORK.hosts(), 0
        while requests < WARM_UP_REQUESTS:
            visitor, path = Visitor(self.site, Person(GUEST, str(next(addresses)))), next(pages)
            view = visitor.view(path, self.recordings[GUEST, path].without_background_requests())
            visitor.disconnect()
            expect(view.page.status == 200, f"{view.page} failed during the warm-up")
            requests += 1 + len(view.resources)

    def _sign_in(self):
        people = dict.fromkeys(click.person for click in self.clicks)
        self.visitors = {person: Visitor(self.site, person) for person in people}

    def _edit(self):
        editor = next(visitor for person, visitor in self.visitors.items() if person.role == EDITOR)
        self.score.edition += 1
        self.site.edit(editor, edition_text(self.score.edition))
        saved = time.monotonic()
        for path in self.site.edited_pages:
            self.cache.purge(path)
        eventually(self._expect_latest_edition, MAX_EDIT_SECONDS)
        self.score.edit_seconds.append(time.monotonic() - saved)
        editor.disconnect()

    def _expect_latest_edition(self):
        for path in self.site.edited_pages:
            page = Browser(self.site.url, address=str(NETWORK[-6])).get(path)
            expect(edition_of(page) == self.score.edition, f"{page} does not show edition {self.score.edition}")

    def _stop_database(self):
        self.site.database.stop()
        self.score.is_outage = True
        # A cache that holds every page sends no request that would prove the outage.
        pages = (OriginVisitor(self.site).get(path) for path in self.site.edited_pages)
        expect(any(page.status >= 500 for page in pages), "the outage caused no errors at the origin")

    def _start_database(self):
        self.site.database.start()
        self.score.is_outage = False

    def _replace_releases(self, time_of_day):
        """Replaces each release while one guest downloads it. Another guest then downloads it too."""
        first, second = (Person(GUEST, str(NETWORK[-number])) for number in (4, 5))
        for path in RELEASES:
            replace = partial(self.gateway.publish, path)
            self._download(Click(time_of_day, first, path), SlowDownloader(self.site, first, replace))
            self._download(Click(time_of_day, second, path), Browser(self.site.url, address=second.address))

    def _download(self, click, browser):
        try:
            self.score.add_download(click, browser.get(click.path), self.gateway.checksums[click.path])
        except (Failure, *NETWORK_ERRORS) as error:
            self.score.add_broken_download(click, error)

    def _visit(self, click):
        visitor, recording = self.visitors[click.person], self.recordings.get((click.person.role, click.path))
        try:
            self.score.add_view(click, visitor.view(click.path + click.query, recording))
        except (Failure, *NETWORK_ERRORS) as error:
            self.score.add_failure(click, error)
        finally:
            visitor.disconnect()


def play(clicks, visit, start=0, stopped=None):
    """Calls `visit` at the time of each click, from `start` seconds into the day until the event `stopped` is set.

    Each person has a thread, so that a slow response does not delay anyone else.
    """
    midnight, stopped = time.monotonic() - start, stopped or threading.Event()

    def browse(own_clicks):
        for click in own_clicks:
            if not stopped.wait(midnight + click.time - time.monotonic()):
                visit(click)

    by_person = {}
    for click in clicks:
        by_person.setdefault(click.person, []).append(click)
    # Unlike ThreadPoolExecutor, this pool does not wait for the remaining clicks after Ctrl+C.
    with ThreadPool(len(by_person)) as threads:
        threads.map(browse, by_person.values(), chunksize=1)
