"""Replays recorded page views as one person's browser would send them."""

import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from dataclasses import dataclass, field
from queue import LifoQueue
from urllib.parse import urlsplit

from application import PASSWORD
from browser import Browser, Response
from day.traffic import CRAWLER, CUSTOMER, EDITOR, SCANNER

# Chromium opens this many connections to a server that speaks HTTP/1.1.
CONNECTIONS = 6
# How long a download waits after its first bytes, so that a cache has filled all buffers before the file changes.
DOWNLOAD_PAUSE_SECONDS = 2
CRAWLER_HEADERS = {
    "User-Agent": "Mozilla/5.0 (compatible; ExampleBot/1.0; +https://example.com/bot)",
    "Accept": "*/*",
    "Accept-Encoding": "gzip, deflate, br",
}


@dataclass
class View:
    """The responses to one click."""

    page: Response
    sent_cookies: bool
    # The time until the page and its files had arrived.
    seconds: float
    # The page's other requests, as pairs of the recorded request and the new response.
    resources: list = field(default_factory=list)


class Visitor(Browser):
    """A browser that keeps its cookies and files all day. It keeps its connections only for one page view."""

    def __init__(self, site, person):
        """Signs in if the person has an account."""
        super().__init__(site.url, address=person.address)
        self.person = person
        self.kept_files = set()
        # The conditional headers for the files that must be revalidated before each use, by URL.
        self.validators = {}
        self.connections = LifoQueue()
        for _ in range(CONNECTIONS):
            self.connections.put(self.connect(urlsplit(site.url)))
        if person.role == EDITOR:
            site.sign_in(self, PASSWORD)
        elif person.role == CUSTOMER:
            site.sign_in_customer(self)
        self.disconnect()

    def view(self, url, recording):
        """Opens a URL. If there is a recording and the page loads, it also sends the recorded requests."""
        if self.person.role in (CRAWLER, SCANNER):
            self.navigation_headers, self.cookies, self.current_page = CRAWLER_HEADERS, {}, None
        elif recording:
            source = "same-origin" if self.current_page else "none"
            self.navigation_headers = recording.headers | {"Sec-Fetch-Site": source}
        start, sent_cookies = time.monotonic(), bool(self.cookies)
        page = self.get(url)
        if not recording or page.status != recording.status:
            return View(page, sent_cookies, time.monotonic() - start)
        requests = [request for request in recording.requests if request.url not in self.kept_files]
        with ThreadPoolExecutor(CONNECTIONS) as threads:
            resources = list(threads.map(self._replay, [request for request in requests if request.is_file]))
            seconds = time.monotonic() - start
            self.cookies |= recording.script_cookies | self.person.cookies
            resources += threads.map(self._replay, [request for request in requests if not request.is_file])
        return View(page, sent_cookies, seconds, resources)

    def _replay(self, request):
        headers = request.headers | self.validators.get(request.url, {})
        response = self.fetch(request.method, request.url, request.body and request.body.encode(), headers)
        if request.is_reusable and response.status == 200:
            self.kept_files.add(request.url)
        elif request.is_file and response.status == 200 and response.headers["ETag"]:
            self.validators[request.url] = {"If-None-Match": response.headers["ETag"]}
        return request, response

    @contextmanager
    def borrow_connection(self, url):
        connection = self.connections.get()
        try:
            yield connection
        finally:
            self.connections.put(connection)

    def disconnect(self):
        """Closes the connections before the server can close them for being idle. They reopen when they are used."""
        for connection in self.connections.queue:
            connection.close()


class SlowDownloader(Browser):
    """A browser that stops reading after the start of a response, and runs an action before it continues."""

    def __init__(self, site, person, action):
        super().__init__(site.url, address=person.address)
        self.action = action

    def read_rest(self, reply):
        time.sleep(DOWNLOAD_PAUSE_SECONDS)
        self.action()
        return super().read_rest(reply)
