#!/usr/bin/env python3
"""Replays a week of a WordPress site's access log through NeuroCache, nginx and Varnish, on a moving clock.

All caches run at the same time and receive the same requests, each in front of its own stand-in
for WordPress. They share a clock, which libfaketime moves ahead whenever they
have nothing to do. Each node adds a few minutes to a week of a small blog.

The script adds edits to those in the log, and each edit changes every page. The purge plugins
of nginx and Varnish see all edits. Their warmers also know the log's days before the replay, and
may spend the renders that a node spends.

The results are printed as a Markdown table. They exclude the first quarter of the replay, during
which the caches fill.

The log must be in the combined format, and may be compressed with gzip or zip. We report the days
from --first-day 14 of access3.log.zip in the GitHub repository airisdata/SparkTransformations
(Apache-2.0). Everything runs in a dedicated network namespace. Build the project first.

On Debian: apt install nginx varnish libfaketime iproute2
"""

import argparse
import contextlib
import html
import http.client
import http.server
import itertools
import math
import os
import random
import re
import socket
import subprocess
import sys
import tempfile
import threading
import time
from collections import Counter, defaultdict
from pathlib import Path

sys.dont_write_bytecode = True
import access_log  # noqa: E402
import sites  # noqa: E402
from access_log import EDIT, FILE, PAGE, Request  # noqa: E402
from launcher import NEUROD, Clock, Failure, Node, Program, is_listening  # noqa: E402
from sites import enter_namespace  # noqa: E402

MINUTE, HOUR, DAY = 60, 3600, 86400
HOST, PROBE_HOST = "blog.example", "probe.example"
PORTS = itertools.count(9000)
# A timer of a cache may fire this much too late, because the clock skips over it.
MAX_STEP_SECONDS = 2 * MINUTE
# A robot's request or a request for a file may be sent this much too early, which saves a step of the clock.
MAX_EARLY_SECONDS = {PAGE: 30, EDIT: 1, FILE: MAX_STEP_SECONDS}
# libfaketime ends the timed waits of a node's threads after this long, so that they notice each step of the clock.
# This includes the pause between two batches of the prediction thread.
WAKE_UP_MILLIS = 10
# After this long without a request, the prediction thread has had its turn.
QUIET_SECONDS = 1.5 * WAKE_UP_MILLIS / 1000
# A node may need minutes to refresh all pages of a large site after an edit.
MAX_WAIT_SECONDS = 5 * MINUTE
# A warmer for nginx or Varnish refreshes a page at this age, shortly before it may no longer be served.
WARMER_SECONDS = 10 * HOUR - 3 * MAX_STEP_SECONDS
# An editor saves a post at the first of these paths. The second stands for a scheduler, which bypasses the cache.
SAVED, SCHEDULED = "/wp-admin/post.php", "/wp-cron.php"
BASELINE, DEFAULT_NODE = "nginx, ten minutes", "NeuroCache by default"
FILLER = "<p>This paragraph gives the page a realistic length.</p>" * 200
CAMPAIGN_QUERY = r"\?((utm_\w+|gclid|fbclid|ref)=[^&]*&?)+$"


class Content:
    """The site's content, which all stand-ins share. An edit changes every page, as a new post does in a sidebar."""

    def __init__(self):
        self.edition = 0
        self.sizes = defaultdict(set)

    def apply(self, request):
        if request.kind == EDIT:
            self.edition += 1
        elif request.kind == PAGE:
            self.sizes[access_log.without_campaign(request.target)].add(request.size)

    def version(self, target):
        """Returns a number that grows whenever the log shows a size that the page has never had before."""
        return len(self.sizes.get(access_log.without_campaign(target), ()))


class WordPress(http.server.ThreadingHTTPServer):
    """A stand-in for WordPress that numbers its renders. It responds at once."""

    request_queue_size = 128

    def __init__(self, content, clock):
        super().__init__(("127.0.0.1", next(PORTS)), WordPressHandler)
        self.content, self.clock = content, clock
        self.lock = threading.Lock()
        self.counts = Counter()
        # The time at which each page was last rendered, if that was after the last edit.
        self.render_times = {}
        self.last_active = 0
        self.page_headers = {}
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def count(self, name):
        with self.lock:
            self.counts[name] += 1
            return self.counts[name]


class WordPressHandler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    wbufsize = 1 << 16

    def do_GET(self):
        content, path = self.server.content, self.path.partition("?")[0]
        if access_log.PAGE_FILE.search(path):
            self.respond(200, {"Content-Type": "image/png", "Last-Modified": "Fri, 01 Jan 2016 00:00:00 GMT"}, "file")
        elif access_log.is_page(self.path):
            # The number is in a header, because it would otherwise make every render of a page look like a change.
            headers = {"Content-Type": "text/html; charset=UTF-8", "Render": self.server.count("renders"),
                       "Link": f'<http://{HOST}/wp-json/>; rel="https://api.w.org/"'}
            self.server.render_times[cache_key(self.path)] = self.server.clock.seconds()
            text = f"Edition {content.edition}, version {content.version(self.path)}"
            page = f"<html><head></head><body><h1>{html.escape(path)}</h1><p>{text}</p>{FILLER}</body></html>"
            self.respond(200, headers | self.server.page_headers, page)
        else:
            self.poll(path)

    def do_POST(self):
        self.rfile.read(int(self.headers.get("Content-Length", 0)))
        if self.path != SAVED:
            return self.poll(self.path.partition("?")[0])
        self.respond(302, {"Location": f"http://{HOST}/wp-admin/post.php?post=1&action=edit&message=1",
                           "Cache-Control": "no-cache, must-revalidate, max-age=0"})

    do_HEAD = do_GET

    def poll(self, path):
        """Responds to a request that no visitor has sent, because only pages, files and edits are replayed."""
        self.server.count("polls")
        tag = f'"{self.server.content.edition}"'
        if path == "/wp-cron.php":
            self.respond(200, {"Cache-Control": "no-cache, must-revalidate, max-age=0"})
        elif "feed" not in self.path:
            self.respond(404, {})
        elif self.headers["If-None-Match"] == tag:
            self.respond(304, {"ETag": tag})
        else:
            self.respond(200, {"ETag": tag, "Content-Type": "application/rss+xml; charset=UTF-8"}, f"<rss>{tag}</rss>")

    def respond(self, status, headers, body=""):
        # There is no Date header, because this process has the real clock.
        self.send_response_only(status)
        for name, value in (headers | {"Content-Length": len(body), "Connection": "close"}).items():
            self.send_header(name, value)
        self.end_headers()
        if self.command != "HEAD":
            self.wfile.write(body.encode())
        self.server.last_active = time.monotonic()


class Cache:
    """A cache in front of its own WordPress, with the counts for its row of the table."""

    def __init__(self, name, content, clock):
        self.name, self.port, self.origin = name, next(PORTS), WordPress(content, clock)
        self.counts, self.errors = Counter(), Counter()
        # The origin's counts at the start of the measurement.
        self.earlier = Counter()

    def measured(self, name):
        """Returns the origin's renders or polls since the start of the measurement."""
        return self.origin.counts[name] - self.earlier[name]

    def send(self, method, target, headers, address="127.0.0.1", body=None):
        """Sends a request, and returns the connection without waiting for the response."""
        connection = http.client.HTTPConnection("127.0.0.1", self.port, MAX_WAIT_SECONDS, (address, 0))
        connection.request(method, target, body, {"Host": HOST} | headers)
        return connection

    def receive(self, connection, status=200):
        """Returns the headers and the body of a response, and counts it as an error if it has another status."""
        with contextlib.closing(connection):
            response = connection.getresponse()
            if response.status != status:
                self.errors[response.status] += 1
            return response.headers, response.read().decode()


class Peer(Cache):
    """A conventional cache. Its subclasses launch the program, and purge it as a plugin would."""

    def start(self, cleanup, clock, lifetime, grace=0, has_plugin=True, warm_pages=0, renders_of=None):
        """Starts the cache.

        Its warmer always refreshes the best `warm_pages`, even if it has to make up for those renders later. Beyond
        them, it may spend the renders of the row `renders_of`.
        """
        self.has_plugin, self.warm_pages, self.renders_of = has_plugin, warm_pages, renders_of
        if grace:
            # Only the origin can limit how long nginx serves an expired page while it refreshes it.
            self.origin.page_headers = {"Cache-Control": f"s-maxage={lifetime}, stale-while-revalidate={grace}"}
        self.launch(cleanup, clock, lifetime, grace)

    def after_edit(self):
        if self.has_plugin:
            self.purge()
            self.origin.render_times.clear()

    def warm(self, ranking, max_renders):
        """Refreshes the pages that are purged or nearly too old, from the best one down, while renders are left."""
        oldest = self.origin.clock.seconds() - WARMER_SECONDS
        for rank, page in enumerate(ranking):
            if rank >= self.warm_pages and self.measured("renders") >= max_renders:
                return
            if self.origin.render_times.get(page, 0) < oldest:
                self.receive(self.send("GET", page, {"X-Refresh": "1"}))


class Nginx(Peer):
    def launch(self, cleanup, clock, lifetime, grace):
        refresh = "proxy_cache_background_update on" if grace else "proxy_cache_use_stale updating"
        server = sites.Server(cleanup, Path(cleanup.enter_context(tempfile.TemporaryDirectory())), self.port,
                              sites.ALL_CORES, clock.env)
        self.directory = server.home / "cache"
        sites.run_nginx(server, f"""
            access_log off; proxy_cache_path {self.directory} keys_zone=all:64m inactive=1d use_temp_path=off;
            map $request_uri $page {{ "~^([^?]*){CAMPAIGN_QUERY}" $1; default $request_uri; }}
            server {{
                listen {self.port}; open_file_cache off;
                location / {{
                    proxy_pass http://127.0.0.1:{self.origin.server_port}; proxy_set_header Host $host;
                    proxy_cache all; proxy_cache_key $page; proxy_cache_valid 200 {lifetime}s;
                    proxy_cache_lock on; proxy_cache_bypass $http_x_refresh; {refresh};
                }}
            }}""")

    def purge(self):
        # The free version of nginx has no purge command, so plugins delete its files.
        for file in self.directory.iterdir():
            file.unlink()


class Varnish(Peer):
    def launch(self, cleanup, clock, lifetime, grace):
        home = Path(cleanup.enter_context(tempfile.TemporaryDirectory()))
        (home / "site.vcl").write_text(f"""vcl 4.1;
            backend default {{ .host = "127.0.0.1:{self.origin.server_port}"; }}
            sub vcl_recv {{
                if (req.method == "BAN") {{ ban("obj.status != 0"); return (synth(200)); }}
                if (req.http.X-Refresh) {{ set req.hash_always_miss = true; }}
                set req.url = regsub(req.url, "{CAMPAIGN_QUERY}", "");
            }}""")
        # Varnish's allocator, jemalloc, deadlocks with libfaketime, so the one in the C library has to come first.
        env = clock.env | {"LD_PRELOAD": f"{clock.env['LD_PRELOAD']} libc.so.6"}
        # The manager would take a step of the clock for a child process that no longer responds.
        program = cleanup.enter_context(Program(
            "varnishd", "-F", "-j", "none", "-n", home / "state", "-a", f"127.0.0.1:{self.port}", "-t", lifetime,
            "-f", home / "site.vcl", "-s", "malloc,1g", "-p", "ping_interval=0", "-p", "timeout_idle=600",
            "-p", "thread_pools=1", "-p", "thread_pool_min=10", log=home / "output", env=env))
        cleanup.callback(program.kill)
        program.launch(lambda: "Child starts" in program.output() and is_listening(self.port))

    def purge(self):
        self.receive(self.send("BAN", "/", {}))


class NeuroCache(Cache):
    def start(self, cleanup, clock, neurod, settings, model="shipped"):
        site = {"origin": f"http://127.0.0.1:{self.origin.server_port}", "http": "serve"} | settings
        probe = {"origin": f"http://127.0.0.1:{WordPress(Content(), clock).server_port}", "http": "serve",
                 "preset": "none", "default-ttl": "365d", "max-ttl": "365d", "prefetch": "off"}
        # The optimizing compiler would only use up CPU time, and so would returning memory after each step of the clock.
        java_options = "-XX:TieredStopAtLevel=1 -XX:TrimNativeHeapInterval=0 -XX:G1PeriodicGCInterval=0 -Xms256m"
        if model == "rate":
            # A node that cannot load ONNX Runtime falls back to counting.
            java_options += " -Donnxruntime.native.onnxruntime4j_jni.skip=true"
        self.model = model
        self.node = cleanup.enter_context(Node(
            "--slab-size", "256m", "--limit", "io-threads=1", ports=(next(PORTS), next(PORTS)), neurod=neurod,
            origins={"listen": [{"http": f"127.0.0.1:{self.port}"}], "sites": {HOST: site, PROBE_HOST: probe}},
            env=clock.env | {"NEURO_JAVA_OPTS": java_options, "FAKETIME_WAIT_MS": str(WAKE_UP_MILLIS)}))
        cleanup.callback(self.node.kill)
        self.node.launch(lambda: is_listening(self.port) and self.node.is_ready())

    def wake_raft(self):
        """Wakes the thread that renews the node's lease. It waits for the network, so libfaketime does not wake it."""
        request = b'{"id":1,"op":"status"}'
        with socket.create_connection(("127.0.0.1", self.node.raft_port), MAX_WAIT_SECONDS) as connection:
            connection.sendall(len(request).to_bytes(4, "big") + request)
            connection.recv(1 << 16)

    def has_lease(self):
        """Returns whether the node has renewed its lease, which a step of the clock ends.

        The request goes to a site of its own. It also wakes the node's event loop, which then notices the new time.
        """
        headers, _ = self.receive(self.send("GET", "/probe.png", {"Host": PROBE_HOST}))
        return "; hit" in headers["Cache-Status"] and "lease-lost" not in headers["Cache-Status"]

    def is_idle(self):
        """Returns whether no thread is running or waiting for a core, apart from the JIT compiler's."""
        threads = f"/proc/{self.node.process.pid}/task"
        for thread in os.listdir(threads):
            with contextlib.suppress(FileNotFoundError, ProcessLookupError), open(f"{threads}/{thread}/stat", "rb") as file:
                stat = file.read()
                if b") R " in stat and b"Compiler" not in stat:
                    return False
        return True

    def check_model(self):
        if (model := self.node.metrics()["predict"]["model"]) != self.model:
            raise Failure(f"{self.name} used the model {model} instead of {self.model}:\n{self.node.output()}")


class Replay:
    """Sends the requests to all caches, and moves their clock."""

    def __init__(self, caches, content, clock):
        self.caches, self.content, self.clock = caches, content, clock
        self.nodes = [cache for cache in caches if isinstance(cache, NeuroCache)]
        self.peers = [cache for cache in caches if isinstance(cache, Peer)]
        self.addresses = {}
        # The weighted visits to each page so far, by which the peers' warmers rank it.
        self.popularity = Counter()
        self.last_active = 0

    def run(self, requests):
        """Replays the requests, and leaves the counts of the last three quarters in the caches."""
        first, length = requests[0].time, requests[-1].time - requests[0].time
        lead, is_measuring, days = self.clock.seconds() - first, False, 0
        for request in requests:
            tolerance = 1 if request.is_person and request.kind == PAGE else MAX_EARLY_SECONDS[request.kind]
            while (gap := request.time + lead - self.clock.seconds()) > tolerance:
                self.step(min(gap, MAX_STEP_SECONDS))
                self.run_warmers()
            if not is_measuring and request.time >= first + length / 4:
                is_measuring = True
                for cache in self.caches:
                    cache.counts.clear()
                    cache.earlier = cache.origin.counts.copy()
            if request.time >= first + (days + 1) * DAY:
                days += 1
                print(f"Replayed {days} of {length / DAY:.0f} days.", file=sys.stderr)
            if request.kind == EDIT:
                # A refresh that is still in progress would put an old page back after a plugin's purge.
                self.settle()
            self.content.apply(request)
            {PAGE: self.view, FILE: self.load_file, EDIT: self.edit}[request.kind](request)
            self.last_active = time.monotonic()
        self.settle()

    def step(self, seconds):
        # A request that is in progress during a step would time out.
        self.settle()
        self.clock.skip(seconds)
        for node in self.nodes:
            node.wake_raft()
        for node in self.nodes:
            wait_until(node.has_lease, f"{node.name} has not renewed its lease")
        self.last_active = time.monotonic()
        self.settle()

    def settle(self):
        """Waits until the caches have sent the requests that they want to send in the background."""
        def is_quiet():
            last_active = max([self.last_active, *(cache.origin.last_active for cache in self.caches)])
            return time.monotonic() - last_active > QUIET_SECONDS

        wait_until(lambda: is_quiet() and all(node.is_idle() for node in self.nodes) and is_quiet(),
                   "the caches are still busy")

    def run_warmers(self):
        """Gives the peers' warmers their turn. The nodes have just had theirs, so their renders are known."""
        ranking = [page for page, _ in self.popularity.most_common()]
        renders = {cache.name: cache.measured("renders") for cache in self.caches}
        for peer in self.peers:
            if peer.warm_pages:
                peer.warm(ranking, renders[peer.renders_of] if peer.renders_of else 0)

    def count_visit(self, request):
        weight = 1000 if request.is_person else 1 if access_log.ROBOT.search(request.user_agent) else 100
        self.popularity[cache_key(request.target)] += weight

    def view(self, request):
        self.count_visit(request)
        renders = [cache.origin.counts["renders"] for cache in self.caches]
        responses = self.get(self.caches, request, "document")
        if request.is_person:
            for cache, earlier_renders, (headers, body) in zip(self.caches, renders, responses):
                if "Render" not in headers:
                    cache.counts.update(views=1, waits=1)
                    continue
                edition, version = map(int, re.search(r"Edition (\d+), version (\d+)", body).groups())
                is_outdated = edition < self.content.edition
                # A visitor has waited if the page was rendered after they had asked for it.
                cache.counts.update(views=1, waits=int(headers["Render"]) > earlier_renders, outdated=is_outdated,
                                    different=is_outdated or version < self.content.version(request.target))

    def load_file(self, request):
        """Files do not affect which pages nginx and Varnish keep, but a node may learn from them."""
        self.get(self.nodes, request, "image")

    def get(self, caches, request, destination):
        headers = {"User-Agent": request.user_agent, "Accept": "*/*"}
        if request.referrer != "-":
            headers["Referer"] = f"http://{HOST}" * request.referrer.startswith("/") + request.referrer
        # The log lacks these headers. Robots that pose as browsers get them too, so they do not give people away.
        if not access_log.ROBOT.search(request.user_agent):
            headers |= {"Accept-Language": "en-US,en;q=0.5", "Sec-Fetch-Dest": destination}
            if request.kind == PAGE:
                headers |= {"Accept": "text/html,*/*;q=0.8", "Sec-Fetch-Mode": "navigate"}
        connections = [cache.send("GET", request.target, headers, self.address(request)) for cache in caches]
        return [cache.receive(connection) for cache, connection in zip(caches, connections)]

    def edit(self, request):
        headers = {"Cookie": "wordpress_logged_in_0=editor", "Content-Type": "application/x-www-form-urlencoded"}
        for cache in self.caches:
            cache.counts["edits"] += 1
            if request.target != SCHEDULED:
                cache.receive(cache.send("POST", SAVED, headers, self.address(request), "action=editpost"), 302)
        for peer in self.peers:
            peer.after_edit()

    def address(self, request):
        """Returns the loopback address that stands for the client's address."""
        number = self.addresses.setdefault(request.address, len(self.addresses))
        return f"127.{number // 250 % 250 + 1}.{number % 250}.{number // 62_500 + 1}"


def cache_key(target):
    """Returns the key under which nginx and Varnish store a page."""
    return re.sub(CAMPAIGN_QUERY, "", target)


def wait_until(condition, problem):
    deadline = time.monotonic() + MAX_WAIT_SECONDS
    while not condition():
        if time.monotonic() > deadline:
            raise Failure(f"{problem} after {MAX_WAIT_SECONDS} s")
        time.sleep(0.003)


def rows(options):
    """Returns the class and the settings of the cache in each selected row. The first row is the baseline."""
    # WordPress's forms may stop working on a page that is more than twelve hours old.
    long, refreshed = {"lifetime": 10 * HOUR}, {"lifetime": HOUR, "grace": 9 * HOUR}
    # The numbers of warm pages suit the blog that we report. Smaller ones waste renders on pages that people rarely open.
    same_renders = {"renders_of": DEFAULT_NODE}
    peers = {
        "ten minutes": {"lifetime": 10 * MINUTE, "has_plugin": False},
        "ten minutes and refreshes": {"lifetime": 10 * MINUTE, "grace": 10 * HOUR - 10 * MINUTE, "has_plugin": False},
        "purges and refreshes": refreshed,
        "purges and a warmer for 200 pages": long | {"warm_pages": 200},
        "purges and a warmer with the node's renders": long | same_renders | {"warm_pages": 400},
        "purges, refreshes and a warmer with the node's renders": refreshed | same_renders | {"warm_pages": 300},
    }
    wordpress, generic = {"preset": "wordpress"}, {"preset": "generic"}
    nodes = {
        "NeuroCache without prefetching": {"settings": wordpress | {"prefetch": "off"}},
        "NeuroCache with counting in place of GPT-2": {"settings": wordpress, "model": "rate"},
        DEFAULT_NODE: {"settings": wordpress},
        "NeuroCache, generic preset": {"settings": generic},
        "NeuroCache, generic preset kept warm": {"settings": generic | {"stale-while-revalidate": "9h", "prefetch": "warm"}},
    }
    table = {f"{program}, {name}": (kind, settings)
             for name, settings in peers.items() for program, kind in (("nginx", Nginx), ("Varnish", Varnish))}
    table |= {name: (NeuroCache, settings | {"neurod": options.bin / "neurod"}) for name, settings in nodes.items()}
    selected = {name for name in table if re.search(options.rows, name)}
    needed = {BASELINE} | {table[name][1].get("renders_of") for name in selected}
    return {name: row for name, row in table.items() if name in selected | needed}


def print_table(caches):
    baseline = caches[0]
    views, edits = baseline.counts["views"], baseline.counts["edits"]
    sites.print_head("cache", ["views that wait", "renders", f"÷ {baseline.name}", "polls", "views that miss an edit",
                               "views that differ at all"])
    for cache in caches:
        waits, outdated, different = (f"{cache.counts[name] / max(1, views):.1%}"
                                      for name in ("waits", "outdated", "different"))
        renders = cache.measured("renders")
        sites.print_row(cache.name, waits, f"{renders:,}", f"{renders / max(1, baseline.measured('renders')):.2f}",
                        f"{cache.measured('polls'):,}", outdated, different)
    print(f"\nEach row covers {views:,} page views by people and {edits:,} edits.")
    for cache in caches:
        for status, count in cache.errors.items():
            print(f"{cache.name} answered {count:,} requests with status {status}. For a person, that counts as a wait.")


def invent_edits(start, options):
    """Divides each day into equal parts, and yields an edit at a random time in each. Every fifth is scheduled."""
    chance = random.Random(options.seed)
    for number in range(math.ceil(options.days * options.edits)):
        moment = start + (number + chance.random()) * DAY / options.edits
        yield Request(moment, EDIT, "editor", "-", SCHEDULED if number % 5 == 4 else SAVED, "-", "-")


def select_requests(options):
    """Returns the page requests before the replay, and the requests to replay."""
    requests = access_log.read(options.log)
    start = requests[0].time + options.first_day * DAY if requests else 0
    history = [each for each in requests if each.time < start and each.kind == PAGE]
    requests = [each for each in requests
                if 0 <= each.time - start < options.days * DAY and (options.files or each.kind != FILE)]
    if not requests:
        raise Failure(f"{options.log} has no requests in the combined format on those days")
    added = (each for each in invent_edits(start, options) if requests[0].time < each.time < requests[-1].time)
    requests = sorted([*requests, *added], key=lambda each: each.time)
    counts = Counter(each.kind for each in requests)
    print(f"Replaying {counts[PAGE]:,} page requests, {counts[FILE]:,} file requests and {counts[EDIT]:,} edits.")
    return history, requests


def run(options, cleanup):
    history, requests = select_requests(options)
    clock, content, caches = cleanup.enter_context(Clock()), Content(), []
    for name, (kind, settings) in rows(options).items():
        caches.append(kind(name, content, clock))
        caches[-1].start(cleanup, clock, **settings)
    replay = Replay(caches, content, clock)
    for request in history:
        replay.count_visit(request)
    replay.run(requests)
    print_table(caches)
    for node in replay.nodes:
        node.check_model()


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("log", type=Path, help="an access log in the combined format")
    parser.add_argument("--first-day", type=float, default=0, metavar="DAY",
                        help="the number of days to skip at the start of the log (default: 0)")
    parser.add_argument("--days", type=float, default=7, help="the number of days to replay (default: 7)")
    parser.add_argument("--edits", type=int, default=3, help="the number of edits to add on each day (default: 3)")
    parser.add_argument("--seed", type=int, default=1, help="the seed for the times of those edits (default: 1)")
    parser.add_argument("--rows", default="", metavar="REGEX",
                        help="run only the matching rows, and those that they are compared with (default: all)")
    parser.add_argument("--no-files", dest="files", action="store_false",
                        help="leave out the requests for images, style sheets and scripts")
    parser.add_argument("--bin", type=Path, default=NEUROD.parent,
                        help="the directory that contains neurod (default: this clone's bin)")
    options = parser.parse_args()
    enter_namespace()
    # libfaketime leaves files in /dev/shm. The caches keep theirs there too, so that they never wait for a disk.
    subprocess.run(["mount", "-t", "tmpfs", "tmpfs", "/dev/shm"], check=True)
    tempfile.tempdir = "/dev/shm"
    try:
        with contextlib.ExitStack() as cleanup:
            run(options, cleanup)
    except Failure as failure:
        sys.exit(f"error: {failure}")


if __name__ == "__main__":
    main()
