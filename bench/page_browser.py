"""Runs Chromium for pages.py, and receives its reports about a page's paints."""

import base64
import hashlib
import http.server
import json
import queue
import re
import subprocess
import sys
import threading
import urllib.parse
from contextlib import ExitStack
from pathlib import Path
from typing import TypedDict

from launcher import ROOT, Program
from link import FAR
from page_servers import Target

REPORT_PORT = 9100
BROWSER_START_SECONDS = 2
TIMEOUT_SECONDS = 180


class Report(TypedDict):
    """The message of timings.js. Times are in milliseconds, and a file has a URL, a status, a protocol and a size."""

    first: float
    largest: float
    largestUrl: str
    load: float
    files: list[tuple[str, int, str, int]]


def reporting_script() -> str:
    """Returns the element that makes a page send its report."""
    code = re.sub(r"(?m)^\s*(//.*\n)?\s*", "", (ROOT / "bench/timings.js").read_text())
    return f"<script>{code.replace('REPORT_URL', f'http://127.0.0.1:{REPORT_PORT}/report')}</script>"


class Reports(ExitStack):
    """A web server on loopback, which sends a new browser to a page and receives the report of timings.js."""

    def __init__(self) -> None:
        super().__init__()
        received: queue.Queue[Report] = queue.Queue()
        self.received = received

        class Handler(http.server.BaseHTTPRequestHandler):
            def do_GET(self) -> None:
                path, _, query = self.path.partition("?")
                self.send_response(200)
                self.send_header("Content-Type", "text/html")
                if path == "/start":  # The delay keeps the browser's own start out of the measurement.
                    self.send_header("Refresh", f"{BROWSER_START_SECONDS}; url={query}")
                self.end_headers()
                if path == "/report":
                    received.put(json.loads(urllib.parse.unquote(query)))

            def log_message(self, *_: object) -> None:
                pass

        server = self.enter_context(http.server.ThreadingHTTPServer(("127.0.0.1", REPORT_PORT), Handler))
        threading.Thread(target=server.serve_forever).start()
        self.callback(server.shutdown)

    def visit(self, target: Target, profile: Path, page: str) -> Report:
        """Runs a browser until it has loaded the page, and exits unless all files arrived as they should."""
        target.set_up_host()
        profile.mkdir(exist_ok=True)
        url = f"https://localhost:{target.server.port}/{page}.html"
        with Program(
            *chromium(target, profile), f"http://127.0.0.1:{REPORT_PORT}/start?{url}", log=profile / "output"
        ) as browser:
            browser.spawn()
            try:
                report = self.received.get(timeout=TIMEOUT_SECONDS)
            except queue.Empty:
                sys.exit(f"{url} did not load within {TIMEOUT_SECONDS} s:\n{browser.output()}")
        for name, status, protocol, size in report["files"]:
            if status != 200 or (size and protocol not in (target.protocol, "")):
                sys.exit(f"{target}: {name} arrived with status {status} over {protocol}")
        return report


def chromium(target: Target, profile: Path, host: str = "localhost") -> list[str]:
    """Returns the command line of a browser that reaches the target through the link, and no other server."""
    key = subprocess.check_output(
        ["openssl", "pkey", "-in", target.server.work / "key.pem", "-pubout", "-outform", "der"]
    )
    protocol = {
        "http/1.1": ["--disable-quic", "--disable-http2"],
        "h2": ["--disable-quic"],
        "h3": [f"--origin-to-force-quic-on={host}:{target.server.port}"],
    }[target.protocol]
    return [
        "chromium",
        "--headless",
        "--no-sandbox",
        "--disable-gpu",
        "--no-first-run",
        "--no-proxy-server",
        "--disable-background-networking",
        "--disable-component-update",
        "--disable-extensions",
        "--window-size=500,900",
        f"--user-data-dir={profile}",
        *protocol,
        # Chromium otherwise uses dictionaries only with certificates from a public authority.
        "--disable-features=CompressionDictionaryTransportRequireKnownRootCert",
        f"--host-resolver-rules=MAP {host} {FAR}, MAP * ~NOTFOUND, EXCLUDE 127.0.0.1",
        f"--ignore-certificate-errors-spki-list={base64.b64encode(hashlib.sha256(key).digest()).decode()}",
    ]
