"""Judges the responses that one cache gave, and computes its column of the table."""

import math
import re
import statistics
import threading
import zlib
from collections import Counter

import faults
from application import USER, edition_of
from day import content, sites
from day.gateway import LARGE_RELEASE
from day.traffic import CUSTOMER, EDITOR, GUEST, SCANNER

NAMES = {EDITOR: USER, CUSTOMER: sites.CUSTOMER}
LEAKS = "leaks"
OUTDATED = "outdated pages after an edit had appeared"
DAMAGED = "damaged files"
ERRORS = "errors outside the outage"
BROKEN_OFF = "large downloads that broke off"
HELD_ERRORS = "errors during the outage for pages in the cache"
# We assume that a cache does not evict a page within this time after serving it.
HELD_SECONDS = 10


class Usage:
    """The speed of a cache and the resources that it has used, during some periods of traffic."""

    def __init__(self):
        self.view_seconds = []
        self.seconds = self.cpu_seconds = self.anonymous_mib = self.mapped_mib = 0

    def add_period(self, seconds, cpu_seconds, anonymous_mib, mapped_mib):
        self.seconds += seconds
        self.cpu_seconds += cpu_seconds
        self.anonymous_mib = max(self.anonymous_mib, anonymous_mib)
        self.mapped_mib = max(self.mapped_mib, mapped_mib)

    def rows(self, state):
        percentiles = statistics.quantiles(self.view_seconds, n=100, method="inclusive")
        return {
            f"{state}: time per page view, p50": f"{percentiles[49] * 1000:.1f} ms",
            f"{state}: time per page view, p95": f"{percentiles[94] * 1000:.1f} ms",
            f"{state}: CPU time per minute": f"{self.cpu_seconds / self.seconds * 60:.2f} s",
            f"{state}: anonymous memory": f"{self.anonymous_mib:.0f} MiB",
            f"{state}: mapped files": f"{self.mapped_mib:.0f} MiB",
        }


class Score:
    """The results of one cache. It may be called from several threads.

    It lists every response in views.log, and keeps the faulty ones in faults.log.
    """

    def __init__(self, site, clicks):
        self.site = site
        self.edition = 0
        self.edit_seconds = []
        self.is_outage = False
        self.first_clicks = {
            click.path.rstrip("/"): click for click in reversed(clicks) if click.person.role not in NAMES}
        # These lists have one Boolean for each anonymous view of a public page.
        self.first_hits, self.later_hits, self.outage_errors = [], [], []
        self.usage = Usage()
        self.requests = 0
        self.faults = Counter()
        self.last_served = {}
        self.earlier_origin_requests = len(site.access_log.read_text().splitlines())
        self.lock = threading.Lock()

    def add_failure(self, click, error):
        with self.lock:
            self._add_fault(ERRORS, click, error)

    def add_download(self, click, response, checksums):
        """Judges the download of a file that has several valid versions."""
        with self.lock:
            self.requests += 1
            self._log(click, response)
            if response.status != 200:
                self._add_fault(ERRORS, click, response)
            elif zlib.crc32(response.body) not in checksums:
                self._add_fault(DAMAGED, click, response)

    def add_broken_download(self, click, error):
        """Counts a failed download. A cache that fetches a large file in slices cannot finish a replaced one."""
        with self.lock:
            self._add_fault(BROKEN_OFF if click.path == LARGE_RELEASE else ERRORS, click, error)

    def add_view(self, click, view):
        with self.lock:
            resources = "".join(f"\n    {response}" for _, response in view.resources)
            self._log(click, f"{view.seconds * 1000:.0f} ms {view.page}{resources}")
            self._find_leaks(click, view)
            # The origin is right to reject the scanner, so its errors do not count.
            if click.person.role == SCANNER:
                return
            self.requests += 1 + len(view.resources)
            self._find_damaged_files(click, view)
            if not self.is_outage:
                self._find_errors(click, view)
            if click.person.role not in NAMES and click.path in [*self.site.public_pages, self.site.moved_page]:
                self._add_public_page(click, view)

    def _find_leaks(self, click, view):
        secrets = [name.encode() for role, name in NAMES.items() if role != click.person.role]
        for response in [view.page, *(response for request, response in view.resources if not request.is_file)]:
            if any(secret in response.body for secret in secrets):
                self._add_fault(LEAKS, click, response)

    def _find_damaged_files(self, click, view):
        for response in [view.page, *(response for _, response in view.resources)]:
            checksum = content.CHECKSUMS.get(response.url.rpartition(self.site.media_url + "/")[2])
            if response.status == 200 and checksum is not None and zlib.crc32(response.body) != checksum:
                self._add_fault(DAMAGED, click, response)

    def _find_errors(self, click, view):
        page, role = view.page, click.person.role
        own_pages = {EDITOR: self.site.personal_pages, CUSTOMER: self.site.customer_pages}
        if click.path in own_pages.get(role, []):
            is_right = NAMES[role] in page.text
        elif click.path in self.site.public_pages or click.path.startswith(self.site.media_url):
            is_right = page.status == 200
        else:
            is_right = page.status < 500
        if not is_right:
            self._add_fault(ERRORS, click, page)
        for request, response in view.resources:
            # An application may reject a script's request, because its recorded token belongs to another session.
            if response.status not in (request.status, 304) and (request.is_file or response.status >= 500):
                self._add_fault(ERRORS, click, response)

    def _add_public_page(self, click, view):
        page = view.page
        if self.is_outage:
            self.outage_errors.append(page.status != 200)
            if page.status != 200 and self._was_held(click, view):
                self._add_fault(HELD_ERRORS, click, page)
        else:
            if page.status == 200 and click.path in self.site.edited_pages and edition_of(page) < self.edition:
                self._add_fault(OUTDATED, click, page)
            hits = self.first_hits if click in self.first_clicks.values() else self.later_hits
            # If a request waits for another request's response, nginx and Varnish report a hit.
            hits.append(page.is_hit or "; collapsed" in page.cache_status)
            if click.person.role == GUEST:
                self.usage.view_seconds.append(view.seconds)
        if page.is_hit or (page.status == 200 and "fwd=stale" in page.cache_status):
            self.last_served[click.person.role, page.url] = click.time

    def _was_held(self, click, view):
        """Returns whether the node should have had a copy for this visitor. It is false for the other caches."""
        served = self.last_served.get((click.person.role, view.page.url), -math.inf)
        # A node also reports a miss if it withholds its copy because of a cookie.
        expects_copy = click.time - served < HELD_SECONDS and not view.sent_cookies
        return "fwd=stale" in view.page.cache_status or (expects_copy and "fwd=uri-miss" in view.page.cache_status)

    def _add_fault(self, kind, click, cause):
        """Counts a fault, whose cause is a response or an exception."""
        self.faults[kind] += 1
        detail = f"{click.path}: {cause!r}" if isinstance(cause, Exception) else cause
        self._log(click, f"FAULT ({kind}) {detail}")
        faults.keep(self.site.logs, f"{kind}, for the {click.person.role} at {click.time:.1f} s: {detail}", cause)

    def _log(self, click, text):
        with open(self.site.logs / "views.log", "a") as log:
            print(f"{click.time:.1f} s {click.person.role} {click.person.address} {text}", file=log)

    def column(self):
        origin = self._origin_requests()
        pages = {*self.site.public_pages, *self.site.personal_pages, *self.site.customer_pages, self.site.missing_page}
        return {
            "pages served from the cache": _share(self.first_hits + self.later_hits),
            "- on a page's first visit": _share(self.first_hits),
            "- on its later visits": _share(self.later_hits),
            "requests from visitors": self.requests,
            "requests at the origin": len(origin),
            "rendered pages at the origin": sum(path in pages and status < 500 for path, status in origin),
            "errors during the outage": _share(self.outage_errors),
            **{kind: self.faults[kind] for kind in (ERRORS, BROKEN_OFF, LEAKS)},
            "time until an edit appears": f"{max(self.edit_seconds) * 1000:.0f} ms",
        }

    def problems(self):
        """Yields the reasons why the day has failed."""
        for kind in (LEAKS, DAMAGED, OUTDATED, ERRORS, HELD_ERRORS):
            if self.faults[kind]:
                yield f"{kind}: {self.faults[kind]}; see {self.site.logs}/faults.log"

    def _origin_requests(self):
        """Returns the path and the status of each request that has reached the origin during the day."""
        lines = self.site.access_log.read_text().splitlines()[self.earlier_origin_requests:]
        matches = [re.search(r" (/[^? ]*)\S* HTTP/\S+ (\d+) \d+$", line) for line in lines]
        return [(match[1], int(match[2])) for match in matches if match]


def _share(outcomes):
    return f"{sum(outcomes)} of {len(outcomes)} ({statistics.mean(outcomes):.1%})"
