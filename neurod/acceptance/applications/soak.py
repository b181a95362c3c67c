"""Repeats the ordinary day on three nodes from the release archive, while pages change, nodes fail and scrapers flood."""

import http.client
import itertools
import json
import math
import os
import random
import re
import tempfile
import threading
import time
from collections import Counter
from concurrent.futures import FIRST_COMPLETED, ThreadPoolExecutor, wait
from contextlib import ExitStack, closing, contextmanager, suppress
from functools import partial
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from urllib.parse import urljoin

import faults
from application import edition_of, edition_text
from browser import NAVIGATION_HEADERS, NETWORK_ERRORS, OriginVisitor
from clients import flood
from day import comparison, score, traffic
from day.caches import MIN_DISPLACED, PORT
from day.content import MIB, SMALL_CACHE_MIB
from day.recording import record
from day.replay import play
from day.sites import DjangoMagazine
from day.visitor import Visitor
from launcher import Node, form_cluster
from node import ORIGIN_PORT
from soak_images import ImageSite
from soak_listener import MovingSite
from system import BUILD, REPOSITORY, Failure, eventually, expect, expect_clean_logs, install_debian_packages, run

VIOLATIONS = FAILED, LEAKED, PURGED = "failed responses", "leaked responses", "purged responses"
PAGE_HITS, AUTOMATIC_PURGES, REFRESHES = "pages from the cache", "edits purged automatically", "refreshes"
# A run without any of these has not tested what it is meant to test.
REQUIRED = [
    "purges confirmed", "purges pending", "scrapers refused", "views during the flood", "converted images",
    "listener changes"]
REFRESH_SERIES = re.compile(r'^neurocache_origin_received_total\{origin="[^"]*:(\d+)",purpose="refresh"} (\d+)$', re.M)
DAY_SECONDS = 420
EDIT_PAUSE_SECONDS = 60
# G1 resizes a small heap in steps of tens of megabytes, so only the live heap can show a slow leak.
MAX_ANONYMOUS_MIB = 512
MAX_LIVE_HEAP_GROWTH_MIB = 8
# A node's tables are still filling during shorter runs, so those report the live heap but do not check it.
MIN_MINUTES_FOR_LIVE_HEAP = 60


class WarmMagazine(DjangoMagazine):
    """Stands for an application without a preset of its own, which the nodes keep warm."""

    name = "Django with the generic preset"
    key = "generic"


SITES = comparison.SITES | {WarmMagazine.key: WarmMagazine}
SETTINGS = {WarmMagazine.key: {"preset": "generic", "stale-while-revalidate": "9h", "prefetch": "warm"}}
WARM_SITES = {"wordpress", "ghost", WarmMagazine.key}
# The flooded origin keeps working on requests that a node has given up, so it may see more than the nodes admit.
MAX_FLOODED_PAGES = 2 * len(flood.ADDRESSES) * flood.MAX_REQUESTS


def prepare(kinds):
    install_debian_packages(["libvips-tools"])
    for kind in kinds:
        kind.install()
    if BUILD == REPOSITORY and os.environ.get("NEURO_BUILD") != "never":
        print("== building the packages")
        run(REPOSITORY / ".ci/run", "packages", "build")


def check(kinds, minutes, logs):
    run("ip", "link", "set", "lo", "up")
    run("ip", "route", "add", "local", str(traffic.NETWORK), "dev", "lo")
    with Soak(minutes * 60, logs) as soak:
        soak.start(kinds)
        try:
            soak.run()
        finally:
            print("".join(f"\n{count:9,} {name}" for name, count in sorted(soak.counts.items())))
    for server in soak.servers:
        print(f"n{server.id} evicted {server.evicted:,} objects and rejected {server.rejected:,}")
    early_heap, late_heap = soak.live_heap
    print(f"Anonymous memory of n1: {max(soak.memory)} MiB at most")
    print(f"Live heap of n1: {early_heap:.1f} MiB after the first quarter, and {late_heap:.1f} MiB at the end")
    print(f"Concurrent pages at the flooded origin: {soak.flooded.peak_pages} at most")
    expect_clean_logs(*logs.glob("n?.log"))
    expect(not any(soak.counts[name] for name in VIOLATIONS), f"some responses were wrong; see the logs in {logs}")
    expect(soak.flooded.peak_pages <= MAX_FLOODED_PAGES, "the nodes let too many scrapers through at once")
    for name in REQUIRED:
        expect(soak.counts[name], f"the run is inconclusive, because it had no {name}")
    for site in soak.sites:
        for name in (PAGE_HITS, AUTOMATIC_PURGES):
            expect(soak.counts[f"{name} on {site.host}"], f"{site.host} had no {name}")
        # Each edit expires warm pages, so a few refreshes at the start of a long run are not enough.
        refreshes = soak.counts[f"{REFRESHES} on {site.host}"]
        expect(
            refreshes >= site.edition or site.application.key not in WARM_SITES,
            f"{site.host} got only {refreshes} refreshes after {site.edition} edits")
    displaced = sum(server.evicted + server.rejected for server in soak.servers)
    expect(
        displaced >= MIN_DISPLACED and all(server.evicted for server in soak.servers),
        "the run is inconclusive, because the caches did not overflow")
    expect(max(soak.memory) <= MAX_ANONYMOUS_MIB, f"n1 has used more than {MAX_ANONYMOUS_MIB} MiB of memory")
    expect(
        minutes < MIN_MINUTES_FOR_LIVE_HEAP or late_heap <= early_heap + MAX_LIVE_HEAP_GROWTH_MIB,
        f"n1's live heap has grown by more than {MAX_LIVE_HEAP_GROWTH_MIB} MiB")


class Server(Node):
    """A node with its own loopback address."""

    def __init__(self, soak, number):
        address = f"127.0.0.{number}"
        super().__init__(
            "--origins=origins.yaml", "--drain-delay=7s", f"--slab-size={SMALL_CACHE_MIB}m", ports=(8080, 7000),
            address=address, neurod=soak.release / "bin/neurod", log=soak.logs / f"n{number}.log",
            env={"ADDRESS": address})
        self.soak = soak
        self.id = number
        self.is_healthy = False
        # When the node recovered from its latest kill, and from any outage. These times are infinite until it has.
        self.killed_until = self.down_until = -math.inf
        self.evicted = self.rejected = 0

    def kill(self):
        self.killed_until = self.down_until = math.inf
        super().kill()

    def stop(self):
        self.down_until = math.inf
        return super().stop()

    def await_health(self):
        self.wait_until(self._answers_as_healthy)
        self.is_healthy = True
        self.down_until = time.monotonic()
        self.killed_until = min(self.killed_until, self.down_until)

    def was_killed_since(self, start):
        return self.killed_until >= start

    def was_down_since(self, start):
        return self.down_until >= start

    @contextmanager
    def counting_failures(self, clients):
        """Counts a failed connection of clients that also try a node that is down. At any other time, it is a fault."""
        start = time.monotonic()
        try:
            yield
        except NETWORK_ERRORS as error:
            if self.was_down_since(start):
                self.soak.count(f"failed connections of {clients} to a node that was down")
            else:
                self.soak.add_fault(FAILED, f"a connection of the {clients} to n{self.id}: {error!r}", error)
            raise

    def expect_running(self):
        expect(self.process.poll() is None, f"n{self.id} exited with {self.process.returncode}")

    def check_health(self):
        """Checks the node as a load balancer would."""
        try:
            with self.counting_failures("health checks"):
                self.is_healthy = self.request("GET", "/health")[0] == 200
        except NETWORK_ERRORS:
            self.is_healthy = False

    def _answers_as_healthy(self):
        return self.is_ready() and self.request("GET", "/health")[0] == 200

    def collect_metrics(self):
        """Records the work of this process. Call this once before it ends."""
        metrics = self.metrics()
        # The warmer's own figures would also count the refreshes that never reached the origin.
        refreshes = dict(REFRESH_SERIES.findall(self.request("GET", "/metrics")[1]))
        for site in self.soak.sites:
            self.soak.count(f"{REFRESHES} on {site.host}", number=int(refreshes.get(str(site.application.port), 0)))
        self.evicted += metrics["storage"]["evictions"]
        self.rejected += metrics["cache"]["not_admitted"]

    def log_collections(self):
        """Starts to log the garbage collections, which show whether a step in memory use comes from the heap."""
        self._jcmd("VM.log", f"output={self.soak.logs / 'gc.log'}", "what=gc,gc+ergo+heap=debug", "decorators=utctime")

    def live_heap_mib(self):
        """Forces a full garbage collection, logs the remaining objects by class, and returns their total size."""
        histogram = self._jcmd("GC.class_histogram")
        (self.soak.logs / f"heap-{time.time():.0f}.txt").write_text(histogram)
        return int(re.search(r"^Total +\d+ +(\d+)", histogram, re.MULTILINE)[1]) / MIB

    def anonymous_mib(self):
        """Returns the node's resident memory without the cache file, which the kernel can reclaim."""
        return int(re.search(r"RssAnon:\s+(\d+)", Path(f"/proc/{self.process.pid}/status").read_text())[1]) // 1024

    def _jcmd(self, *command):
        return run(Path(f"/proc/{self.process.pid}/exe").resolve().with_name("jcmd"), str(self.process.pid), *command)


class BalancedVisitor(Visitor):
    """A visitor who reaches the nodes as if through a load balancer with health checks."""

    def __init__(self, soak, site, person):
        self.soak = soak
        # Several threads fetch a page's files, and each has its own node.
        self.route = threading.local()
        self.saw_purge = False
        super().__init__(site, person)

    def borrow_connection(self, url):
        return closing(http.client.HTTPConnection(self.route.server.address, PORT, timeout=120))

    def fetch(self, method, url, body, headers):
        start = time.monotonic()
        server = self.route.server = self.soak.choose_server()
        try:
            response = super().fetch(method, url, body, headers)
        except NETWORK_ERRORS as error:
            expect(server.was_killed_since(start), f"{method} {urljoin(self.site, url)} on n{server.id}: {error!r}")
            self.soak.count("requests repeated because their node was killed")
            self.route.server = self.soak.choose_server(other_than=server)
            response = super().fetch(method, url, body, headers)
        self.soak.count("responses")
        if response.is_hit:
            self.soak.count("hits")
        self.saw_purge |= "detail=purged" in response.cache_status
        return response


class SoakScore(score.Score):
    """Judges responses as on the ordinary day, and reports each fault immediately."""

    def __init__(self, soak, site):
        super().__init__(site, [])
        self.soak = soak

    def _add_fault(self, kind, click, cause):
        super()._add_fault(kind, click, cause)
        self.soak.count(LEAKED if kind == score.LEAKS else FAILED, f"{cause} for the {click.person.role} ({kind})")


class Site:
    """An application with its visitors and its editor. Each edit increments an edition number on the pages."""

    def __init__(self, soak, kind, port):
        """Creates the site, records its pages without a cache, and then starts it on the given port."""
        print(f"== {kind.name}: creating the site and recording its pages")
        self.soak = soak
        self.host = f"{kind.key}.localhost"
        self.settings = {"hosts": self.host, "origin": f"http://127.0.0.1:{port}", "http": "serve"}
        # Only crawlers request the old photos. Without a lifetime, those would not be stored, and no cache would fill.
        self.settings["routes"] = [{"path": f"{kind.media_url}/archive-*.png", "ttl": "1h"}]
        self.settings |= SETTINGS.get(kind.key, {})
        length = min(DAY_SECONDS, soak.seconds)
        self.days = [traffic.plan(kind, length, day) for day in range(math.ceil(soak.seconds / length))]
        directory, logs, url = soak.new_directory(), soak.logs / kind.key, f"http://{self.host}:{PORT}"
        logs.mkdir()
        with kind(directory, logs, PORT, url) as application:
            application.start()
            self.recordings = record(application, itertools.chain(*self.days))
        self.application = soak.enter_context(kind(directory, logs, port, url))
        self.application.start()
        self.application.warm_up()
        self.score = SoakScore(soak, self.application)
        self.edition = 0
        # The oldest edition that each node may still serve, by node ID.
        self.oldest = {server.id: 0 for server in soak.servers}
        self.edit_lock = threading.Lock()

    def sign_in(self):
        people = {click.person.role: click.person for click in self.days[0]}
        self.signed_in = {role: self._visitor(people[role]) for role in (traffic.EDITOR, traffic.CUSTOMER)}
        self.editor = self._visitor(people[traffic.EDITOR])

    def browse(self):
        """Replays one day after another until the test stops."""
        for clicks in itertools.cycle(self.days):
            people = {click.person for click in clicks}
            self.visitors = {person: self.signed_in.get(person.role) or self._visitor(person) for person in people}
            play(clicks, partial(self.soak.attempt, self._visit), stopped=self.soak.stopped)
            if self.soak.stopped.is_set():
                return

    def _visitor(self, person):
        return self.soak.new_visitor(self.application, person)

    def _visit(self, click):
        visitor, oldest = self.visitors[click.person], dict(self.oldest)
        view = visitor.view(click.path + click.query, self.recordings.get((click.person.role, click.path)))
        self.score.add_view(click, view)
        if view.page.is_hit:
            self.soak.count(f"{PAGE_HITS} on {self.host}")
        if click.path in self.application.edited_pages and view.page.status == 200:
            node, edition = visitor.route.server.id, edition_of(view.page)
            if edition < oldest[node]:
                problem = f"{view.page} from n{node} has edition {edition}, not {oldest[node]}"
                self.soak.add_purged(problem, view.page)

    def edit(self):
        """Alternates between edits that the nodes purge automatically and edits that need an explicit purge."""
        with self.edit_lock:
            self.edition += 1
            self.editor.saw_purge = False
            editor = self.editor if self.edition % 2 else OriginVisitor(self.application, self.editor.cookies)
            self.application.edit(editor, edition_text(self.edition))
            if self.editor.saw_purge:
                self.soak.count(f"{AUTOMATIC_PURGES} on {self.host}")
                pending = set()
            else:
                pending = self.soak.purge([self.application.url + page for page in self.application.edited_pages])
            self.oldest.update(dict.fromkeys(self.oldest.keys() - pending, self.edition))


class SlowPages(BaseHTTPRequestHandler):
    """An origin whose pages are slow and cannot be cached. It waits instead of using CPU time."""

    def do_GET(self):
        is_sheet = self.path.endswith(".css")
        if not is_sheet:
            self.server.render()
        with suppress(*NETWORK_ERRORS):
            self.send_response_only(200)
            self.send_header("Content-Type", "text/css" if is_sheet else "text/html")
            self.send_header("Cache-Control", "max-age=86400" if is_sheet else "no-store")
            self.send_header("Content-Length", "0")
            self.end_headers()


class FloodedSite:
    """A site that scrapers flood for the whole run. Its one real visitor must get every page."""

    HOST = "flooded.localhost"
    VISITOR = "127.2.0.1"

    def __init__(self, soak, port):
        self.soak = soak
        self.settings = {
            "hosts": self.HOST, "origin": f"http://127.0.0.1:{port}", "http": "serve",
            "max-requests": flood.MAX_REQUESTS}
        self.pages = self.peak_pages = 0
        self.waiting_scrapers = set()
        soak.serve(port, SlowPages).render = self._render

    def _render(self):
        with self.soak.lock:
            self.pages += 1
            self.peak_pages = max(self.peak_pages, self.pages)
        time.sleep(flood.PAGE_SECONDS)
        with self.soak.lock:
            self.pages -= 1

    def send(self, node, source, method, path, headers):
        """Sends a scraper's request, whether or not the node with that address is healthy, and counts the result."""
        server = next(server for server in self.soak.servers if server.address == node)
        self.waiting_scrapers.add(path)
        try:
            with server.counting_failures("scrapers"):
                status = self._request(node, source, method, path, headers)
            name = {200: "scrapers served", 503: "scrapers refused"}.get(status, FAILED)
            self.soak.count(name, f"a scraper got status {status}" if name == FAILED else None)
            return status
        finally:
            self.waiting_scrapers.remove(path)

    def _request(self, node, source, method, path, headers):
        """Sends a request from the address `source` to the address `node`, and returns the status."""
        # A request may wait in the node's queue for 30 seconds.
        with closing(http.client.HTTPConnection(node, PORT, timeout=60, source_address=(source, 0))) as connection:
            connection.request(method, path, headers=headers | {"Host": f"{self.HOST}:{PORT}"})
            response = connection.getresponse()
            response.read()
            return response.status

    def scrape(self):
        with flood.Flood(self, "none"):
            self.soak.stopped.wait()
        eventually(lambda: expect(not self.waiting_scrapers, "a scraper is still waiting"), seconds=90)

    def visit(self):
        """Loads the style sheet before each page, because a node that has restarted does not know the visitor."""
        start, server = time.monotonic(), self.soak.choose_server()
        get = partial(self._request, server.address, self.VISITOR, "GET")
        try:
            get("/site.css", NAVIGATION_HEADERS | {"Accept": "text/css"})
            status = get("/page", NAVIGATION_HEADERS)
        except NETWORK_ERRORS as error:
            expect(server.was_killed_since(start), f"a view during the flood on n{server.id}: {error!r}")
            self.soak.count("views during the flood that failed because their node was killed")
            return
        expect(status == 200, f"a view during the flood got status {status} from n{server.id}")
        self.soak.count("views during the flood")


class Soak(ExitStack):
    """The cluster and its applications. All processes stop when the context ends."""

    def __init__(self, seconds, logs):
        super().__init__()
        self.seconds = seconds
        self.logs = logs
        self.home = self.new_directory()
        self.counts = Counter(dict.fromkeys(["responses", "hits", *VIOLATIONS], 0))
        self.memory, self.live_heap = [], []
        self.lock = threading.Lock()
        self.stopped = threading.Event()

    def start(self, kinds):
        self.release = self._unpack_archive() if BUILD == REPOSITORY else BUILD
        self.servers = [self.enter_context(Server(self, number)) for number in (1, 2, 3)]
        self.sites = [Site(self, kind, port) for port, kind in enumerate(kinds, ORIGIN_PORT)]
        ports = itertools.count(ORIGIN_PORT + len(self.sites))
        self.flooded = FloodedSite(self, next(ports))
        self.images = ImageSite(self, next(ports))
        self.moving = MovingSite(self, next(ports), FloodedSite.HOST)
        form_cluster(self.servers)
        for server in self.servers:
            self.configure(server)
            # The nodes have to stop before the applications, which were added to this context after them.
            self.push(server)
            server.spawn()
        for server in self.servers:
            server.await_health()
        for site in self.sites:
            site.sign_in()

    def configure(self, server):
        sites = [site.settings for site in [*self.sites, self.flooded, self.images]] + [self.moving.settings(server)]
        server.write("origins.yaml", {"sites": sites, "listen": [{"http": f"${{ADDRESS}}:{PORT}"}]})

    def serve(self, port, handler):
        """Runs an origin until the test ends, and returns its server."""
        origin = self.enter_context(ThreadingHTTPServer(("127.0.0.1", port), handler))
        origin.socket.listen(128)
        threading.Thread(target=origin.serve_forever, daemon=True).start()
        self.callback(origin.shutdown)
        return origin

    def _unpack_archive(self):
        archives = list(REPOSITORY.glob("target/packages/*.tar.gz"))
        expect(len(archives) == 1, "expected one archive in target/packages; run .ci/run packages build")
        run("tar", "--extract", "--strip-components=1", "--file", archives[0], cwd=self.home)
        return self.home

    def run(self):
        """Sends traffic while nodes are killed, and then during a rolling restart."""
        print(f"== sending traffic for {self.seconds} s")
        tasks = [partial(self._repeat, server.check_health, 1) for server in self.servers]
        tasks += [self._watch_memory, self.flooded.scrape, partial(self._repeat, self.flooded.visit, 2)]
        pause = min(EDIT_PAUSE_SECONDS, self.seconds / 10)
        tasks += [partial(self._repeat, self.images.visit, 1), partial(self._repeat, self.images.replace, pause)]
        tasks.append(partial(self._repeat, self.moving.move, pause / 2))
        for site in self.sites:
            tasks += [site.browse, partial(self._repeat, site.edit, pause)]
        with ThreadPoolExecutor(len(tasks)) as threads:
            running = [threads.submit(task) for task in tasks]
            try:
                self._kill_nodes(running)
                self._restart_nodes()
            finally:
                self.stopped.set()
            for task in running:
                task.result()

    def choose_server(self, other_than=None):
        healthy = [server for server in self.servers if server.is_healthy and server is not other_than]
        expect(healthy, "no node is healthy")
        return random.choice(healthy)

    def new_visitor(self, site, person):
        return BalancedVisitor(self, site, person)

    def purge(self, keys):
        """Purges the URLs, and returns the IDs of the nodes that may still serve them."""
        pending = eventually(partial(self._try_purge, keys), seconds=60)
        self.count("purges pending" if pending else "purges confirmed")
        return pending

    def _try_purge(self, keys):
        start, server = time.monotonic(), self.choose_server()
        try:
            status, body = server.request("POST", "/purge", {"keys": keys})
        except NETWORK_ERRORS as error:
            status, body = None, repr(error)
        if status in (200, 202):
            return {entry["node"] for entry in json.loads(body).get("pending", [])}
        problem = f"a purge on n{server.id} got {status}: {body}"
        is_expected = status == 503 or server.was_killed_since(start)
        self.count("purges repeated after a 503 or a kill" if is_expected else FAILED, problem)
        raise Failure(problem)

    def count(self, name, detail=None, number=1):
        """Counts an event, and prints the details of the first 50 events of each kind."""
        with self.lock:
            self.counts[name] += number
            if detail and self.counts[name] <= 50:
                print(f"{time.strftime('%T', time.gmtime())} {name}: {detail}")

    def add_fault(self, name, detail, cause):
        """Counts a violation, and keeps the response or the exception that shows it."""
        self.count(name, detail)
        faults.keep(self.logs, f"{name}: {detail}", cause)

    def add_purged(self, detail, response):
        self.add_fault(PURGED, detail, response)

    def attempt(self, action, *arguments):
        try:
            action(*arguments)
        except (Failure, *NETWORK_ERRORS) as failure:
            self.add_fault(FAILED, repr(failure), failure)

    def _repeat(self, action, pause_seconds):
        while not self.stopped.wait(pause_seconds):
            self.attempt(action)

    def _kill_nodes(self, tasks):
        """Kills leaders and followers in turn, until a task ends. Node 1 is spared, so that a leak can show up."""
        turns = itertools.product(itertools.permutations(self.servers[1:]), [True, False])
        for (victim, other), is_leader in itertools.cycle(turns):
            if ended := wait(tasks, min(300, self.seconds / 4), FIRST_COMPLETED).done:
                ended.pop().result()
                return
            eventually(lambda: self._make_leader(victim if is_leader else other), seconds=60)
            self.count("kills", f"n{victim.id}, {'the leader' if is_leader else 'a follower'}")
            victim.expect_running()
            victim.collect_metrics()
            victim.kill()
            # The node misses this purge, and has to catch up with it.
            self.attempt(random.choice(self.sites).edit)
            time.sleep(random.uniform(5, 20))
            victim.spawn()
            victim.await_health()

    def _make_leader(self, server):
        variables = server.env | {"NEURO_DATA_DIR": server.home / "data"}
        run(self.release / "bin/neuroctl", "cluster", "transfer-leader", str(server.id), env=variables)

    def _restart_nodes(self):
        for server in self.servers:
            self.count("graceful restarts", f"n{server.id}")
            server.expect_running()
            server.collect_metrics()
            expect(server.stop() == 0, f"n{server.id} exited with {server.process.returncode}")
            server.spawn()
            server.await_health()
            time.sleep(5)

    def _watch_memory(self):
        """Records node 1's memory usage every second, and returns when the test's time is up."""
        server, start = self.servers[0], time.monotonic()
        server.log_collections()
        with open(self.logs / "memory.csv", "w", buffering=1) as log:
            for end in (start + self.seconds / 4, start + self.seconds):
                while time.monotonic() < end:
                    if self.stopped.wait(1):
                        return
                    server.expect_running()
                    self.memory.append(server.anonymous_mib())
                    log.write(f"{time.time():.0f},{self.memory[-1]}\n")
                self.live_heap.append(server.live_heap_mib())

    def new_directory(self):
        return Path(self.enter_context(tempfile.TemporaryDirectory()))
