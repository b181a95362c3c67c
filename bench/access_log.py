"""Reads the page requests, file requests and edits of a WordPress site from an access log in the combined format."""

import gzip
import re
import zipfile
from datetime import datetime
from functools import cache
from typing import NamedTuple

PAGE, FILE, EDIT = "page", "file", "edit"

QUOTED = r'"([^"\\]*(?:\\.[^"\\]*)*)"'
ENTRY = re.compile(rf'(\S+) \S+ \S+ \[([^]]+)\] "(GET|POST) (/[!-~]*) HTTP/[\d.]+" (\d+) (\S+) {QUOTED} {QUOTED}')
ROBOT = re.compile(r"(?i)^-?$|bot|crawl|spider|slurp|feed|fetch|preview|headless|curl|wget|python|java/|wordpress")
PAGE_FILE = re.compile(r"(?i)\.(css|js|gif|jpe?g|png|svg|webp|woff2?)$")
# These are WordPress's own endpoints, feeds and downloads, and the queries that make a page return something else.
OTHER_PATH = re.compile(r"(?i)/(wp-|xmlrpc|feed)|/embed/?$|\.(?!html?$|php$)\w{2,5}$")
OTHER_QUERY = re.compile(r"feed|preview|rest_route|wc-ajax|relatedposts|share=|cf_action")
ADMIN_PAGE = re.compile(r"/wp-admin/(index|edit|post)\.php")
CAMPAIGN = re.compile(r"(utm_\w+|gclid|fbclid)=")


class Request(NamedTuple):
    time: float
    kind: str
    address: str
    user_agent: str
    target: str
    referrer: str  # a path if the request came from a page of the same site, or else a URL or "-"
    size: str
    is_person: bool = False

    @property
    def client(self):
        return self.address, self.user_agent


def read(path):
    """Returns the edits and the successful requests of anonymous clients, in chronological order.

    A client counts as a person if it does not call itself a robot and has loaded a file that a page refers to.
    """
    requests, people, editors, sites = [], set(), set(), set()
    for entry in filter(None, map(ENTRY.match, _lines(path))):
        address, time, method, target, status, size, referrer, user_agent = entry.groups()
        kind = _kind(method, target, status)
        if kind:
            requests.append(Request(_seconds(time), kind, address, user_agent, target, referrer, size))
        if PAGE_FILE.search(target.partition("?")[0]) and referrer != "-" and not ROBOT.search(user_agent):
            people.add((address, user_agent))
            # A site may have several names. Other sites may embed its images, but not its style sheets.
            if ".css" in target:
                sites.add(_site(referrer))
        if status == "200" and ADMIN_PAGE.match(target):
            editors.add((address, user_agent))

    def completed(request):
        site = _site(request.referrer)
        referrer = (request.referrer.removeprefix(site) or "/") if site in sites else request.referrer
        return request._replace(is_person=request.client in people, referrer=referrer)

    anonymous = (completed(each) for each in requests if each.kind == EDIT or each.client not in editors)
    return sorted(anonymous, key=lambda each: each.time)


def _site(url):
    return "/".join(url.split("/")[:3])


def _lines(path):
    if zipfile.is_zipfile(path):
        archive = zipfile.ZipFile(path)
        file = archive.open(archive.namelist()[0])
    else:
        file = (gzip.open if path.suffix == ".gz" else open)(path, "rb")
    with file:
        yield from (line.decode("latin-1") for line in file)


def _seconds(time):
    """Converts a time such as 20/Feb/2016:00:00:45 -0500. Parsing is slow, so it is done once for each hour."""
    return _hour(time[:14], time[21:]) + int(time[15:17]) * 60 + int(time[18:20])


@cache
def _hour(hour, zone):
    return datetime.strptime(f"{hour} {zone}", "%d/%b/%Y:%H %z").timestamp()


@cache
def _kind(method, target, status):
    path, _, query = target.partition("?")
    if method == "POST":
        is_saved_form = path.endswith("/wp-admin/post.php") and status == "302"
        is_saved_block = re.search(r"/wp-json/wp/v2/(posts|pages)(/\d+)?$", path) and status in ("200", "201")
        return EDIT if is_saved_form or is_saved_block else None
    if PAGE_FILE.search(path):
        return FILE if status in ("200", "304") else None
    return PAGE if status == "200" and is_page(target) else None


def is_page(target):
    path, _, query = target.partition("?")
    return not OTHER_PATH.search(path) and not OTHER_QUERY.search(query)


def without_campaign(target):
    """Removes the query parameters that only say which advertisement or newsletter has led to a page."""
    path, _, query = target.partition("?")
    query = "&".join(each for each in query.split("&") if not CAMPAIGN.match(each))
    return f"{path}?{query}" if query else path
