"""Runs the README's commands for a single node exactly as written, and opens every link that they print."""

import re
import textwrap
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

from browser import Browser
from node import ORIGIN_PORT, SITE, Node
from system import REPOSITORY, expect, expect_clean_logs, run

PUBLIC_SITE = "https://shop.example"
PAGE = "Hello from the origin"


class Shop(BaseHTTPRequestHandler):
    """The site in the README's examples. Its home page has no lifetime, so the node prints advice about it."""

    HEADERS = {
        "/": {"Content-Type": "text/html"},
        "/cart": {"Set-Cookie": "cart=1", "Cache-Control": "max-age=600"},
        "/product": {"Cache-Tag": "product-17", "Cache-Control": "max-age=600"},
    }

    def do_GET(self):
        self.send_response(200)
        for name, value in self.HEADERS.get(self.path, {}).items():
            self.send_header(name, value)
        self.send_header("Content-Length", str(len(PAGE)))
        self.end_headers()
        self.wfile.write(PAGE.encode())

    def log_message(self, *_):
        """Keeps the requests out of the suite's output."""


def check_readme(logs, record):
    # The mount is visible only in the suite's own namespace.
    (logs / "hosts").write_text(Path("/etc/hosts").read_text() + "\n127.0.0.1 shop.example\n")
    run("mount", "--bind", logs / "hosts", "/etc/hosts")
    with ThreadingHTTPServer(("127.0.0.1", ORIGIN_PORT), Shop) as origin:
        threading.Thread(target=origin.serve_forever, daemon=True).start()
        with Node(logs / "local.log") as node:
            record("local site", lambda: starts(node, quote(r"`(neurod localhost:3000)`"), SITE))
        with Node(logs / "generic.log") as node:
            record("any application", lambda: caches_home_page(node, quote(r"`(neurod [^`]* --preset generic)`")))
            record("keeping it warm", lambda: keeps_warm(node, quote(r"^    (neuroctl site set .*)")))
        with Node(logs / "folder.log") as node:
            Path(node.home, "public").mkdir()
            Path(node.home, "public/index.html").write_text(PAGE)
            record("a folder", lambda: serves_folder(node, quote(r"\| `(neurod \./public)` \|")))
        with Node(logs / "public.log") as node:
            record("public site", lambda: starts(node, quote(r"^    (neurod .*--acme \S+)"), PUBLIC_SITE))
            record("redirect to HTTPS", redirects)
            record("neuroctl explain", lambda: explains(node))
            record("purge with curl", lambda: purges(node))
        with Node(logs / "file.log") as node:
            Path(node.home, "origins.yaml").write_text("sites:\n  shop.example: localhost:3000\n")
            record("origins.yaml", lambda: starts(node, "neurod --origins origins.yaml", PUBLIC_SITE))
        origin.shutdown()
    record("no errors in the log", lambda: expect_clean_logs(*logs.glob("*.log")))
    record("keys and files", stores_keys_and_files)


def quote(pattern):
    """Returns the part of the README that matches the pattern's group."""
    match = re.search(pattern, (REPOSITORY / "README.md").read_text(), re.MULTILINE)
    expect(match, f"nothing in the README matches {pattern}")
    return match[1]


def starts(node, command, site):
    node.start(command)
    node.expect_output(f"Site         {site}/ from http://localhost:{ORIGIN_PORT}\n")
    node.expect_output("Dashboard    http://127.0.0.1:8080/ui/#code=")
    node.expect_output("Home page    Not stored")
    node.expect_output("\n             neuroctl site set preset=generic\n")
    expect(" INFO " not in node.output(), f"the summary is buried in log messages:\n{node.output()}")
    # Skip the log's warnings about the certificate authority, which is unreachable from the test network.
    summary = re.sub(r".* WARN .*", "", node.output())
    for link in re.findall(r"https?://\S+", summary):
        url, _, code = link.partition("#code=")
        if code:
            opens_dashboard(url, code)
        else:
            Browser(url).get(url).expect(PAGE)


def caches_home_page(node, command):
    node.start(command)
    # A page with a guessed lifetime is stored on its second request.
    responses = [Browser(SITE).get("/").expect(PAGE) for _ in range(3)]
    expect(responses[-1].is_hit, f"the third request was not a hit: {responses[-1]}")


def keeps_warm(node, command):
    node.shell(command)
    configuration = node.shell("neuroctl config view")
    expect("prefetch: warm" in configuration, f"the site is not kept warm:\n{configuration}")


def serves_folder(node, command):
    node.start(command)
    Browser(SITE).get("/").expect(PAGE)


def opens_dashboard(url, code):
    """Exchanges the link's code for a session, as the script on the sign-in page does."""
    sign_in_page = Browser(url).get(url)
    browser = Browser(sign_in_page.url)
    browser.send("POST", "/admin/session", headers={"Authorization": f"Bearer {code}"}).expect()
    script = browser.get(sign_in_page.url).expect().find(r'<script[^>]* src="([^"]+)"')
    browser.get(script).expect()


def redirects():
    response = Browser("http://shop.example").get("/").expect(PAGE)
    expect(response.url == PUBLIC_SITE + "/", f"a request over HTTP ended at {response}")


def explains(node):
    Browser(PUBLIC_SITE).get("/cart").expect(PAGE)
    command, _, shown = quote(r"^    \$ (neuroctl explain.*\n(?:    .+\n)+)").partition("\n")
    output = node.shell(command)
    expect(output.startswith(textwrap.dedent(shown)), f"the output differs from the README:\n{output}")


def purges(node):
    browser = Browser(PUBLIC_SITE)
    browser.get("/product")
    expect(browser.get("/product").is_hit, "the tagged page is not cached")
    output = node.shell(quote(r"^    (curl .*/purge)$"))
    expect(not browser.get("/product").expect(PAGE).is_hit, f"the tagged page is still cached after:\n{output}")


def stores_keys_and_files():
    run(REPOSITORY / ".ci/quick-commands")
