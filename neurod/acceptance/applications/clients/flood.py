"""Uses Gitea through three nodes with Chromium, Git and a webhook, while scrapers crowd the queue of max-requests."""

import base64
import hashlib
import http.client
import itertools
import json
import random
import socket
import ssl
import subprocess
import threading
import time
from contextlib import ExitStack, closing, contextmanager, suppress
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from application import PASSWORD, USER
from apps.unrecognized import Gitea
from browser import NAVIGATION_HEADERS, NETWORK_ERRORS, OriginVisitor
from generic import chromium
from launcher import form_cluster
from node import ORIGIN_PORT, Node
from system import eventually, expect, install_debian_packages, run

HTTPS_PORT = 8443
SITE = f"https://example.com:{HTTPS_PORT}"
ADDRESSES = ["127.0.0.1", "127.0.0.2", "127.0.0.3"]
RELAY_PORT = ORIGIN_PORT + 1
OTHER_SITE = f"http://localhost:{RELAY_PORT}/"
ISSUE = "/owner/notes/issues/1"
COMMENT = "Written during the flood"

MAX_REQUESTS = 2
PAGE_SECONDS = 0.4
# The scrapers ask for four times as many pages as the nodes let through.
SCRAPES_PER_SECOND = 4 * len(ADDRESSES) * MAX_REQUESTS / PAGE_SECONDS
LINKS = 6
MAX_LINK_SECONDS = 3


def install():
    install_debian_packages(["git", "openssl"])
    Gitea.install()


def check(directory, logs, record):
    with deployment(directory, logs) as site:
        with Flood(site, "none") as flood:
            record("Chromium opens a deep link, browses, signs in and comments", lambda: comments(site))
            record("git clone", lambda: clones(site))
            record("a webhook", lambda: delivers_webhook(site))
            record("the flood has lasted", flood.expect_refusals)
        with Flood(site, "cross-site") as flood:
            record("links from another site open unchanged", lambda: follows_links(site))
            record("the flood from other sites has lasted", flood.expect_refusals)


class Relay(BaseHTTPRequestHandler):
    """Makes Gitea's pages slow without using CPU time, and records the headers that Gitea gets.

    It also plays the other site, whose pages under /link-to/ have a link to Gitea.
    """

    def do_GET(self):
        if self.path.startswith("/link-to/"):
            page = f'<a href="{SITE}{self.path.removeprefix("/link-to")}">A link</a>'
            return self.respond(200, [("Content-Type", "text/html")], page.encode())
        self.server.requests.append((self.path, self.headers))
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        if not self.path.startswith(("/assets/", "/avatar")):
            time.sleep(PAGE_SECONDS)
        with closing(http.client.HTTPConnection("127.0.0.1", ORIGIN_PORT)) as gitea, suppress(*NETWORK_ERRORS):
            gitea.request(self.command, self.path, body or None, dict(self.headers))
            response = gitea.getresponse()
            self.respond(response.status, response.getheaders(), response.read())

    do_HEAD = do_POST = do_GET

    def respond(self, status, headers, body):
        self.send_response_only(status)
        for name, value in headers:
            if name != "Transfer-Encoding":
                self.send_header(name, value)
        self.end_headers()
        self.wfile.write(body)


class Deployment:
    """Gitea behind the nodes, and what clients need to reach it."""

    def __init__(self, gitea, requests, certificate):
        self.gitea, self.requests, self.certificate = gitea, requests, certificate
        self.tls = ssl.create_default_context(cafile=certificate)
        key = subprocess.check_output(["openssl", "pkey", "-in", certificate, "-pubout", "-outform", "der"])
        self.key_hash = base64.b64encode(hashlib.sha256(key).digest()).decode()
        self.visitors = itertools.count()

    def new_visitor(self, **options):
        """Starts a Chromium that no node knows yet, because it has a new user agent. The nodes take turns."""
        number = next(self.visitors)
        # A user agent that Playwright sets for a page would not apply to the requests for early hints.
        return chromium(SITE, **options, args=[
            f"--user-agent=Mozilla/5.0 (X11; Linux x86_64) AppleWebKit/537.36 Chrome/150.0.0.{number} Safari/537.36",
            f"--host-resolver-rules=MAP example.com {ADDRESSES[number % len(ADDRESSES)]}",
            f"--ignore-certificate-errors-spki-list={self.key_hash}", "--disable-quic"])

    def send(self, node, source, method, path, headers, body=None):
        """Sends a request from the address `source` to the address `node`, and returns the status."""
        with closing(http.client.HTTPConnection("example.com", HTTPS_PORT)) as connection:
            plain = socket.create_connection((node, HTTPS_PORT), timeout=15, source_address=(source, 0))
            connection.sock = self.tls.wrap_socket(plain, server_hostname="example.com")
            connection.request(method, path, body, headers)
            response = connection.getresponse()
            response.read()
            return response.status


@contextmanager
def deployment(directory, logs):
    certificate = directory / "example.com.pem"
    run("openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes",
        "-subj", "/CN=example.com", "-addext", "subjectAltName=DNS:example.com", "-keyout", certificate,
        "-out", certificate)
    (directory / "gitea").mkdir()
    with ExitStack() as stack:
        gitea = stack.enter_context(Gitea(directory / "gitea", logs, ORIGIN_PORT, SITE))
        gitea.start()
        relay = stack.enter_context(ThreadingHTTPServer(("127.0.0.1", RELAY_PORT), Relay))
        relay.requests = []
        relay.socket.listen(128)
        threading.Thread(target=relay.serve_forever, daemon=True).start()
        stack.callback(relay.shutdown)
        nodes = [stack.enter_context(Node(logs / f"node{i + 1}.log", (8080 + i, 7000 + i))) for i in range(3)]
        form_cluster(nodes)
        settings = {"origin": f"127.0.0.1:{RELAY_PORT}", "cert": str(certificate), "preset": "generic",
                    "max-requests": MAX_REQUESTS}
        for node, address in zip(nodes, ADDRESSES):
            origins = {"listen": [{"https": f"{address}:{HTTPS_PORT}"}], "sites": {"example.com": settings}}
            node.command += ["--origins", node.write("origins.yaml", origins), "--slab-size", "128m",
                             "--access-log", logs / f"access-{address}.log"]
            node.spawn()
        for node in nodes:
            node.wait_until(node.is_ready)
        site = Deployment(gitea, relay.requests, certificate)
        # The first page is slow on any new node, which must not count toward the time of a link.
        with site.new_visitor() as visitor:
            visitor("goto", "/explore/repos")
        yield site


class Flood:
    """Requests with a browser's headers, each for a new page and from a new address. They last for the context."""

    numbers = itertools.count()

    def __init__(self, site, fetch_site):
        self.site, self.headers = site, NAVIGATION_HEADERS | {"Sec-Fetch-Site": fetch_site}
        self.results, self.has_ended = [], threading.Event()

    def __enter__(self):
        threading.Thread(target=self.run, daemon=True).start()
        self.expect_refusals()
        return self

    def __exit__(self, *_):
        self.has_ended.set()

    def run(self):
        while not self.has_ended.wait(random.expovariate(SCRAPES_PER_SECOND)):
            threading.Thread(target=self.scrape, args=[next(self.numbers)], daemon=True).start()

    def scrape(self, number):
        node, source = random.choice(ADDRESSES), f"127.1.{number // 250 % 250}.{number % 250 + 1}"
        with suppress(*NETWORK_ERRORS):
            status = self.site.send(node, source, "GET", f"/owner/notes/commits/branch/main?n={number}", self.headers)
            self.results.append((node, status))

    def expect_refusals(self):
        """Waits until each node refuses another scraper, which shows that its queue is crowded."""
        start, refusals = len(self.results), {(node, 503) for node in ADDRESSES}
        eventually(lambda: expect(refusals <= set(self.results[start:]), "a node refuses no scrapers"), seconds=30)
        statuses = [status for _, status in self.results]
        return f"{statuses.count(503)} of {len(statuses)} scrapers refused"


def comments(site):
    with site.new_visitor() as visitor:
        visitor("goto", ISSUE)
        visitor("waitForSelector", "#issue-title-display:has-text('A question')")
        visitor("click", ".repo-header a[href='/owner/notes']")
        visitor("waitForSelector", "#readme")
        for step in Gitea.sign_in:
            visitor(*step)
        visitor("waitForSelector", "#navbar .user-menu", {"state": "attached"})
        visitor("goto", ISSUE)
        visitor("fill", "#comment-form textarea[name=content]", COMMENT)
        visitor("click", "#comment-form button.primary")
        visitor("waitForSelector", f".timeline-item:has-text('{USER}') .render-content:has-text('{COMMENT}')")


def clones(site):
    clone = site.certificate.with_name("clone")
    run("git", "-c", f"http.curloptResolve=example.com:{HTTPS_PORT}:{ADDRESSES[1]}", "clone",
        f"{SITE}/owner/notes.git", clone, env={"GIT_SSL_CAINFO": str(site.certificate), "no_proxy": "*"})
    expect((clone / "README.md").exists(), "the clone has no README.md")


def delivers_webhook(site):
    """Opens an issue through each node. Like most webhooks, the request has its secret in the URL."""
    as_json = {"Content-Type": "application/json"}
    as_owner = {"Authorization": "Basic " + base64.b64encode(f"owner:{PASSWORD}".encode()).decode()}
    token = OriginVisitor(site.gitea).send(
        "POST", "/api/v1/users/owner/tokens", '{"name": "webhook", "scopes": ["write:issue"]}', as_json | as_owner)
    path = f"/api/v1/repos/owner/notes/issues?token={json.loads(token.expect().text)['sha1']}"
    headers = as_json | {"User-Agent": "Monitor/1.0 (+https://example.com/webhooks)"}
    statuses = [site.send(node, "127.2.0.1", "POST", path, headers, '{"title": "An alert"}') for node in ADDRESSES]
    expect(set(statuses) == {201}, f"the webhook got the statuses {statuses}")


def follows_links(site):
    """Follows several links, because the newest request of a crowded group may get a slot without an early hint."""
    timings = [follow_link(site, f"{ISSUE}?link={number}") for number in range(LINKS)]
    hinted = sum(timing["firstInterimResponseStart"] > 0 for timing in timings)
    expect(hinted, "no link got 103 Early Hints")
    seconds = max(timing["responseEnd"] for timing in timings) / 1000
    expect(seconds < MAX_LINK_SECONDS, f"a link took {seconds:.1f} s")
    return f"{hinted} of {LINKS} after a 103, each page within {seconds:.1f} s"


def follow_link(site, path):
    """Clicks a link on another site, checks the request that Gitea gets, and returns Chromium's timing of it."""
    with site.new_visitor(cookies=[{"url": SITE, "name": "strict", "value": "1", "sameSite": "Strict"}]) as visitor:
        visitor("goto", f"{OTHER_SITE}link-to{path}")
        visitor("click", "a")
        visitor("waitForSelector", "#issue-title-display")
        timing = json.loads(visitor("evaluate", "JSON.stringify(performance.getEntriesByType('navigation')[0])"))
        expect("strict=1" in visitor("evaluate", "document.cookie"), "Chromium does not have the strict cookie")
    # After the interim page, the type would be "reload".
    expect((timing["type"], timing["nextHopProtocol"]) == ("navigate", "h2"), f"the navigation was {timing}")
    received = [(headers["Sec-Fetch-Site"], headers["Referer"], headers["Cookie"])
                for target, headers in site.requests if target == path]
    expect(received == [("cross-site", OTHER_SITE, None)], f"Gitea got the requests {received} for {path}")
    return timing
