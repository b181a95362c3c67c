#!/usr/bin/env python3
"""Measures what people and tools notice while scrapers flood an application, behind a node, nginx and HAProxy.

    bench/flood.py [--scrapers none forged headless] [--load 4] [--seconds 180] [--hang-up 15] [--fronts REGEX]

The application is a script whose five workers sleep instead of rendering, so all fronts can be measured at once.
Each front has its own copy of the application and gets the same arrivals. Every visitor and every scraper has a new
address in 127.0.0.0/8. Forged scrapers send the same headers as people, and headless ones also load files and follow
refreshes. The script needs nginx, haproxy and 24 ports. Build the project first.
"""

import argparse
import asyncio
import itertools
import math
import random
import re
import sys
import tempfile
import time
from concurrent.futures import ProcessPoolExecutor
from contextlib import closing, contextmanager, suppress
from pathlib import Path

sys.dont_write_bytecode = True
from launcher import NEUROD, Node, Program, is_listening  # noqa: E402

WORKERS = 5
BACKLOG = 511
PAGE_SECONDS, TOOL_SECONDS = 0.5, 0.08
VISITS_PER_SECOND, JOBS_PER_SECOND = 0.8, 1.5
VIEWS_PER_VISIT = 4
SIGNED_IN_SHARE = 0.25
ROUND_TRIP_SECONDS = 0.05
TIMEOUT_SECONDS = 15
# The start of the flood is not measured, so that the application's backlog has time to fill.
ONSET_SECONDS = 20

FILES = {"/static/site.css": "text/css", "/static/logo.png": "image/png"}
PAGE = '<link rel="stylesheet" href="/static/site.css"><img src="/static/logo.png"><p>Rendered'
BROWSER = "Mozilla/5.0 (X11; Linux x86_64) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/152.0.0.0 Safari/537.36"
TOOLS = [
    ("GET", "/notes.git/info/refs", "git/2.47.1"),
    ("GET", "/api/issues", "curl/8.11.0"),
    ("GET", "/feed.xml", "Mozilla/5.0 (compatible; FeedReader/3.0; +https://example.com/reader)"),
    ("POST", "/hooks/payment", "Payments/1.0 (+https://example.com/webhooks)"),
]

# Each configuration is a plain proxy, and the lines that protect the application start with a plus sign. The experts
# know the number of workers. Like a node, they make unknown browsers load a style sheet when the application is busy.
NGINX = """
daemon off; master_process off; pid nginx.pid; worker_rlimit_nofile 8192;
events { worker_connections 4096; }
http {
  access_log off; client_body_temp_path body; proxy_temp_path proxy;
  %s
  server {
    listen 127.0.0.1:$FRONT backlog=4096;
    location /static/ {
      proxy_pass http://127.0.0.1:$ORIGIN;
      %s
    }
    location / {
      proxy_pass http://127.0.0.1:$ORIGIN;
      %s
    }
    %s
  }
}
"""
# The two limits on connections are those of the example in nginx's manual.
COMMON_NGINX = NGINX % ("""
+ limit_req_zone $binary_remote_addr zone=rates:8m rate=5r/s;
+ limit_conn_zone $binary_remote_addr zone=connections:8m;
+ limit_conn_zone $server_port zone=site:1m;
""", "", """
+ limit_req zone=rates burst=20 nodelay;
+ limit_conn connections 10;
+ limit_conn site 100;
""", "")
# This is enough for forged browsers. It does not stop a scraper that keeps cookies, or one that does not ask for HTML.
SHORT_NGINX = NGINX % ("""
+ map "$request_method,$cookie_session$cookie_known,$cookie_proof,$http_accept" $kind {
+   "~^GET,,yes," newcomer;
+   "~^GET,,,text/html" stranger;
+ }
+ limit_conn_zone $kind zone=kinds:1m;
+ add_header Set-Cookie "known=yes; Path=/";
""", "", """
+ limit_conn kinds 3;
+ error_page 503 @busy;
""", """
+ location @busy {
+   add_header Set-Cookie "proof=yes; Path=/" always;
+   add_header Refresh 1 always;
+   return 503;
+ }
""")
EXPERT_NGINX = NGINX % ("""
+ map "$request_method,$cookie_session$cookie_known,$cookie_proof,$http_accept" $kind {
+   "~^(POST|[A-Z]+,[^,])" "";
+   "~^[A-Z]+,,yes," newcomer;
+   "~,text/html" stranger;
+   default $http_user_agent;
+ }
+ map $status$cookie_proof $promotion { 200yes "known=yes; Path=/"; }
+ map $http_cache_control $delay { "" 0; default 3; }
+ limit_conn_zone $kind zone=kinds:1m;
""", """
+ add_header Set-Cookie "known=yes; Path=/";
""", """
+ limit_conn kinds 4;
+ proxy_ignore_client_abort on;
+ add_header Set-Cookie $promotion;
+ error_page 503 @busy;
""", """
+ location @busy {
+   default_type text/html;
+   add_header Refresh $delay always;
+   return 503 '<link rel="stylesheet" href="/proof.css">';
+ }
+ location = /proof.css {
+   add_header Set-Cookie "proof=yes; Path=/";
+   return 200 "";
+ }
""")
EXPERT_HAPROXY = """
global
  maxconn 4000
defaults
  mode http
  timeout connect 5s
  timeout client 1m
  timeout server 1m
frontend site
  bind 127.0.0.1:$FRONT
  default_backend pages
+ use_backend files if { path_beg /static/ /proof.css }
+ backend files
+ http-request return content-type text/css string " " hdr Set-Cookie "proof=yes; Path=/" if { path /proof.css }
+ http-response add-header Set-Cookie "known=yes; Path=/"
+ server origin 127.0.0.1:$ORIGIN
backend pages
+ default-server maxconn 5
  server origin 127.0.0.1:$ORIGIN
+ option abortonclose
+ timeout queue 10s
+ acl known req.cook(session) -m found
+ acl known req.cook(known) -m found
+ acl proved req.cook(proof) -m found
+ acl page req.fhdr(accept) -m beg text/html
+ http-request set-var(txn.proved) bool(true) if proved
+ http-request set-priority-class int(2) if page !known
+ http-request set-priority-class int(1) if proved !known
+ http-request return status 503 content-type text/html string '<link rel="stylesheet" href="/proof.css">' \
    hdr Refresh 0 if page !known !proved { queue gt 0 }
+ http-response add-header Set-Cookie "known=yes; Path=/" if { status 200 } { var(txn.proved) -m bool }
"""
NODE = """
listen:
  - http: 127.0.0.1:$FRONT
sites:
  localhost:
    origin: 127.0.0.1:$ORIGIN
    http: serve
"""
FRONTS = {
    "nginx, common limits": ("nginx", COMMON_NGINX),
    "nginx, cookies only": ("nginx", SHORT_NGINX),
    "nginx, expert": ("nginx", EXPERT_NGINX),
    "HAProxy, expert": ("haproxy", EXPERT_HAPROXY),
    "node, default": ("node", NODE),
    "node, `max-requests: 5`": ("node", NODE + "+    max-requests: 5\n"),
}


@contextmanager
def front(name, port, neurod):
    """Runs a front on the given port. The application has the next port, and a node needs two more."""
    program, config = FRONTS[name]
    config = config.replace("\n+", "\n").replace("$FRONT", str(port)).replace("$ORIGIN", str(port + 1))
    with tempfile.TemporaryDirectory() as directory:
        file, log = Path(directory, "config"), Path(directory, "log")
        file.write_text(config)
        if program == "node":
            server = Node("--slab-size", "64m", origins=config, ports=(port + 2, port + 3), neurod=neurod)
        elif program == "nginx":
            server = Program("nginx", "-p", directory, "-c", file, "-e", "stderr", log=log)
        else:
            server = Program("haproxy", "-f", file, log=log)
        with server:
            server.launch(lambda: server.is_ready() and is_listening(port))
            yield


async def read_head(reader):
    """Returns the words of a message's first line, and its headers as pairs with lowercase names."""
    first, *lines = (await reader.readuntil(b"\r\n\r\n")).decode("latin-1").strip().split("\r\n")
    return first.split(), [(name.lower(), value.strip()) for name, value in (line.split(":", 1) for line in lines)]


def message(first_line, headers, body=""):
    headers = headers | {"Connection": "close"} | ({"Content-Length": len(body)} if body else {})
    return "\r\n".join([first_line, *(f"{name}: {value}" for name, value in headers.items()), "", body]).encode()


class Application:
    """Renders requests in the order of their arrival, even if the client has left. Only its files can be cached."""

    def __init__(self):
        self.workers, self.open_requests, self.random = asyncio.Semaphore(WORKERS), 0, random.Random(0)

    async def serve(self, reader, writer):
        with closing(writer), suppress(OSError, EOFError, asyncio.CancelledError):
            (method, path, _), headers = await read_head(reader)
            await reader.readexactly(int(dict(headers).get("content-length", 0)))
            status, content_type, caching, body = await self.respond(path)
            headers = {"Content-Type": content_type, "Cache-Control": caching}
            writer.write(message(f"HTTP/1.1 {status}", headers, "" if method == "HEAD" else body))

    async def respond(self, path):
        if path in FILES:
            return "200 OK", FILES[path], "max-age=86400", "/* A file */"
        if self.open_requests >= WORKERS + BACKLOG:
            return "502 Bad Gateway", "text/plain", "no-store", "The backlog is full."
        is_page = path.startswith("/page/")
        self.open_requests += 1
        async with self.workers:
            await asyncio.sleep((PAGE_SECONDS if is_page else TOOL_SECONDS) * self.random.gammavariate(3, 1 / 3))
        self.open_requests -= 1
        return "200 OK", "text/html" if is_page else "text/plain", "private, no-store", PAGE


class Client:
    """A client with its own address, cookies and cache."""

    def __init__(self, port, number, user_agent=BROWSER):
        self.port, self.user_agent = port, user_agent
        self.address = f"127.{1 + number % 200}.{number // 200 % 250}.{1 + number // 50_000}"
        self.cookies, self.cached, self.referrer = {}, set(), None

    async def send(self, method, path, headers):
        """Returns a response's status, headers and body."""
        headers = {"Host": "localhost", "User-Agent": self.user_agent, "Accept": "*/*"} | headers
        if self.cookies:
            headers["Cookie"] = "; ".join(map("=".join, self.cookies.items()))
        await asyncio.sleep(ROUND_TRIP_SECONDS)
        reader, writer = await asyncio.open_connection("127.0.0.1", self.port, local_addr=(self.address, 0))
        with closing(writer):
            writer.write(message(f"{method} {path} HTTP/1.1", headers, "{}" if method == "POST" else ""))
            (_, status, *_), fields = await read_head(reader)
            self.cookies.update(value.split(";")[0].split("=") for name, value in fields if name == "set-cookie")
            return int(status), dict(fields), (await reader.read()).decode("latin-1")

    async def call(self, method, path):
        return (await self.send(method, path, {}))[0] == 200

    async def navigate(self, path):
        headers = {"Accept": "text/html,*/*;q=0.8", "Sec-Fetch-Mode": "navigate", "Sec-Fetch-Dest": "document"}
        headers["Sec-Fetch-Site"] = "same-origin" if self.referrer else "none"
        if self.referrer:
            headers["Referer"] = f"http://localhost{self.referrer}"
        if self.referrer == path:
            headers["Cache-Control"] = "max-age=0"
        self.referrer = path
        return await self.send("GET", path, headers)

    async def load(self, path):
        accept, destination = ("text/css,*/*;q=0.1", "style") if path.endswith(".css") else ("image/*", "image")
        headers = {"Accept": accept, "Sec-Fetch-Mode": "no-cors", "Sec-Fetch-Dest": destination}
        if (await self.send("GET", path, headers))[0] == 200 and path in FILES:
            self.cached.add(path)

    async def view(self, path):
        """Opens a page as a browser does, and returns whether the page and its files have arrived."""
        while True:
            status, headers, body = await self.navigate(path)
            await asyncio.gather(*map(self.load, set(re.findall(r'(?:href|src)="(/[^"]+)', body)) - self.cached))
            if "refresh" not in headers:
                return status == 200 and self.cached == FILES.keys()
            await asyncio.sleep(int(headers["refresh"]))


async def duration(action, timeout=TIMEOUT_SECONDS):
    """Returns the seconds that an action takes, or infinity if it fails."""
    began = time.monotonic()
    with suppress(OSError, EOFError, asyncio.TimeoutError):
        if await asyncio.wait_for(action, timeout):
            return time.monotonic() - began
    return math.inf


class Traffic:
    """The people, tools and scrapers of one front."""

    def __init__(self, port, scraper, options):
        self.port, self.scraper, self.options = port, scraper, options
        self.numbers = itertools.count()
        self.durations = {"first": [], "later": [], "signed in": [], "tools": []}

    async def run(self):
        self.began = time.monotonic()
        scrapes_per_second = 0 if self.scraper == "none" else self.options.load * WORKERS / PAGE_SECONDS
        async with await asyncio.start_server(Application().serve, "127.0.0.1", self.port + 1, backlog=4096):
            await asyncio.gather(self.arrive(self.visit, VISITS_PER_SECOND), self.arrive(self.job, JOBS_PER_SECOND),
                                 self.arrive(self.scrape, scrapes_per_second))
        return self.durations

    def elapsed(self):
        return time.monotonic() - self.began

    async def arrive(self, action, per_second):
        """Starts an action at random times. Arrivals continue until the last measured action has ended."""
        times, due, tasks = random.Random(action.__name__), 0, []
        end = ONSET_SECONDS + self.options.seconds + TIMEOUT_SECONDS
        while per_second and (due := due + times.expovariate(per_second)) < end:
            await asyncio.sleep(due - self.elapsed())
            tasks.append(asyncio.create_task(action(random.Random(due))))
        await asyncio.gather(*tasks)

    async def measure(self, column, action):
        """Runs an action, records its duration, and returns whether it has succeeded."""
        is_measured = 0 <= self.elapsed() - ONSET_SECONDS < self.options.seconds
        seconds = await duration(action)
        if is_measured:
            self.durations[column].append(seconds)
        return seconds < math.inf

    def new_page(self):
        return f"/page/{next(self.numbers)}"

    async def visit(self, choices):
        """Opens several pages. A guest's views count as first views until one of them has succeeded."""
        person, column = Client(self.port, next(self.numbers)), "first"
        if choices.random() < SIGNED_IN_SHARE:
            person.cookies, person.cached, column = {"session": f"{choices.getrandbits(64):x}"}, set(FILES), "signed in"
        for _ in range(VIEWS_PER_VISIT):
            if self.elapsed() > ONSET_SECONDS + self.options.seconds:
                return
            if await self.measure(column, person.view(self.new_page())) and column == "first":
                column = "later"
            await asyncio.sleep(choices.uniform(2, 6))

    async def job(self, choices):
        method, path, user_agent = choices.choice(TOOLS)
        await self.measure("tools", Client(self.port, next(self.numbers), user_agent).call(method, path))

    async def scrape(self, _):
        scraper = Client(self.port, next(self.numbers))
        action = scraper.view if self.scraper == "headless" else scraper.navigate
        await duration(action(self.new_page()), self.options.hang_up)


def measure_front(name, port, scraper, options):
    with front(name, port, options.bin / "neurod"):
        return asyncio.run(Traffic(port, scraper, options).run())


def summarize(durations):
    """Returns how many views failed, and the 95th percentile unless more than 5% failed."""
    if not durations:
        return "no views"
    p95 = sorted(durations)[math.ceil(len(durations) * 0.95) - 1]
    return f"{durations.count(math.inf)} of {len(durations)}" + (f"; {p95:.1f} s" if p95 < math.inf else "")


def main():
    scrapers = ["none", "forged", "headless"]
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--scrapers", nargs="+", choices=scrapers, default=scrapers)
    parser.add_argument("--load", type=float, default=4, help="the scrapers' demand as a multiple of the capacity")
    parser.add_argument("--seconds", type=float, default=180, help="how long each kind of scraper is measured")
    parser.add_argument("--hang-up", type=float, default=TIMEOUT_SECONDS, metavar="SECONDS",
                        help="how long a scraper waits before it closes its connection")
    parser.add_argument("--port", type=int, default=31000, help="the first of the ports")
    parser.add_argument("--fronts", default="", metavar="REGEX", help="run only the matching fronts")
    parser.add_argument("--bin", type=Path, default=NEUROD.parent, help="the directory that contains neurod")
    options = parser.parse_args()
    print("| scrapers | proxy | lines | first views: failed; p95 | later views | signed-in views | tools succeed |")
    print("|---" * 7 + "|")
    with ProcessPoolExecutor(len(FRONTS)) as pool:
        for scraper in options.scrapers:
            runs = {name: pool.submit(measure_front, name, options.port + 4 * index, scraper, options)
                    for index, name in enumerate(FRONTS) if re.search(options.fronts, name)}
            for name, run in runs.items():
                *views, jobs = run.result().values()
                succeeded = f"{len(jobs) - jobs.count(math.inf)} of {len(jobs)}"
                cells = [scraper, name, str(FRONTS[name][1].count("\n+")), *map(summarize, views), succeeded]
                print("|", " | ".join(cells), "|", flush=True)


if __name__ == "__main__":
    main()
