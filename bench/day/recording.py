"""Records page views in Chromium, so that many visitors can replay them without running a browser."""

import copy
import json
import re
import shutil
from dataclasses import dataclass

from day.traffic import CRAWLER
from day.visitor import Visitor
from system import INSTALLS, expect, run


@dataclass
class Request:
    """A request that Chromium sent, with the status and the headers that it got from the application."""

    method: str
    url: str
    body: str | None
    type: str
    headers: dict
    status: int
    response_headers: dict

    def __post_init__(self):
        # These headers depend on the visitor who replays the request.
        for name in ("Cookie", "Referer", "If-None-Match", "If-Modified-Since"):
            self.headers.pop(name, None)

    @property
    def is_file(self):
        """Whether a visitor waits for the response. Scripts send the other requests in the background."""
        return self.type in ("stylesheet", "script", "image", "font")

    @property
    def is_reusable(self):
        """Whether a browser uses the response again without sending another request."""
        return self.is_file and not re.search("max-age=0|no-", self.response_headers.get("cache-control", ""))


class Recording:
    """One page view: the headers of the navigation, the requests that followed, and the cookies that scripts set."""

    def __init__(self, view, earlier_cookies):
        requests = [Request(**request) for request in view["requests"]]
        documents = [request for request in requests if request.type == "document"]
        self.headers, self.status = documents[0].headers, documents[-1].status
        self.requests = sorted((each for each in requests if each not in documents), key=lambda each: each.url)
        set_by_server = "".join(request.response_headers.get("set-cookie", "") for request in requests)
        self.script_cookies = {
            cookie["name"]: cookie["value"] for cookie in view["cookies"]
            if cookie["name"] not in earlier_cookies and cookie["name"] + "=" not in set_by_server}

    def without_background_requests(self):
        recording = copy.copy(self)
        recording.requests = [request for request in self.requests if request.is_file]
        return recording


def record(site, clicks):
    """Records the pages that the clicks open in a browser. Returns the recordings by pairs of a role and a path."""
    views = [click for click in clicks if click.person.role != CRAWLER and not click.path.startswith(site.media_url)]
    pages = sorted({(click.person.role, click.path) for click in views})
    people = {click.person.role: click.person for click in views}
    cookies = {role: Visitor(site, person).cookies for role, person in people.items()}
    source, target = site.logs / "pages.json", site.logs / "views.json"
    source.write_text(json.dumps([{"url": site.url + path, "cookies": cookies[role]} for role, path in pages]))
    run("node", INSTALLS / "recorder/record.js", shutil.which("chromium"), source, target)
    recordings = {}
    for (role, path), view in zip(pages, json.loads(target.read_text())):
        recording = recordings[role, path] = Recording(view, cookies[role])
        expected = 404 if path == site.missing_page else 200
        expect(recording.status == expected, f"Chromium got status {recording.status} for {path} as the {role}")
    return recordings
