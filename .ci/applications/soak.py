"""Runs three nodes from the release archive in front of WordPress and Django, while pages change and nodes fail."""

import http.client
import itertools
import json
import os
import random
import re
import secrets
import statistics
import tempfile
import threading
import time
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, closing
from pathlib import Path

from application import PASSWORD, USER, edition_of, edition_text
from apps.django import Django
from apps.wordpress import WordPress
from browser import NETWORK_ERRORS, Browser, OriginVisitor
from system import REPOSITORY, Failure, background, eventually, expect, expect_clean_logs, run

APPLICATIONS = [WordPress, Django]
VIOLATIONS = ["failed responses", "leaked responses", "purged responses"]
VISITORS_PER_SITE = 3
# A JVM keeps growing while it warms up, so shorter runs report its memory usage but do not check it.
MIN_MINUTES_FOR_MEMORY = 60
MAX_MEMORY_GROWTH = 1.1


def prepare():
    for application in APPLICATIONS:
        application.install()
    if os.environ.get("NEURO_BUILD") != "never":
        print("== building the packages")
        run(REPOSITORY / ".ci/run", "packages", "build")


def check(minutes, logs):
    run("ip", "link", "set", "lo", "up")
    with Soak(logs) as soak:
        soak.start()
        try:
            soak.run(minutes * 60)
        finally:
            print("".join(f"\n{count:9,} {name}" for name, count in soak.counts.items()))
    quarter = max(1, len(soak.memory) // 4)
    early, late = statistics.median(soak.memory[quarter:2 * quarter]), statistics.median(soak.memory[-quarter:])
    print(f"Anonymous memory of n1: {early:.0f} MiB in the second quarter of the run, {late:.0f} MiB in the last")
    expect_clean_logs(*logs.glob("n?.log"))
    expect(not any(soak.counts[name] for name in VIOLATIONS), f"some responses were wrong; see the logs in {logs}")
    for name in ("hits", "edits purged automatically", "purges confirmed", "purges pending"):
        expect(soak.counts[name], f"the run is inconclusive, because it had no {name}")
    expect(minutes < MIN_MINUTES_FOR_MEMORY or late <= early * MAX_MEMORY_GROWTH, "n1's memory usage keeps growing")


class Server:
    """A node with its own loopback address."""

    def __init__(self, soak, number):
        self.soak = soak
        self.id = number
        self.address = f"127.0.0.1{number}"
        self.data = soak.home / f"n{number}"
        self.is_healthy = False
        self.is_killed = False

    def start(self):
        home = self.soak.home
        self.process = self.soak.enter_context(background(
            home / "bin/neurod", f"--id={self.id}", "--config=nodes.yaml", "--origins=origins.yaml",
            "--raft-secret-file=secret", f"--data-dir={self.data}", "--drain-delay=7s",
            cwd=home, env={"ADDRESS": self.address, "XDG_STATE_HOME": home}, log=self.soak.logs / f"n{self.id}.log"))

    def await_health(self):
        eventually(lambda: expect(self.check_health() or self.process.poll() is not None, f"n{self.id} is not ready"))
        self.expect_running()
        self.is_killed = False

    def expect_running(self):
        expect(self.process.poll() is None, f"n{self.id} exited with {self.process.returncode}")

    def check_health(self):
        try:
            self.is_healthy = self.api("GET", "/health")[0] == 200
        except NETWORK_ERRORS:
            self.is_healthy = False
        return self.is_healthy

    def api(self, method, path, body=None):
        token = (self.data / "token").read_text().strip()
        with closing(http.client.HTTPConnection(self.address, 8080, timeout=30)) as connection:
            connection.request(method, path, body, {"Authorization": f"Bearer {token}"})
            response = connection.getresponse()
            return response.status, response.read().decode()

    def anonymous_mib(self):
        """Returns the node's resident memory without the cache file, which the kernel can reclaim."""
        return int(re.search(r"RssAnon:\s+(\d+)", Path(f"/proc/{self.process.pid}/status").read_text())[1]) // 1024


class Visitor(Browser):
    """A browser that reaches the nodes as it would through a load balancer with health checks."""

    def __init__(self, soak, site, cookies=()):
        super().__init__(site, cookies, f"127.1.0.{random.randint(1, 64)}")
        self.soak = soak
        self.saw_purge = False

    def connect(self, url):
        return http.client.HTTPConnection(self.server.address, 80, timeout=30)

    def send(self, method, url, body=None, headers=None):
        self.server = self.soak.choose_server()
        try:
            response = super().send(method, url, body, headers)
        except NETWORK_ERRORS as error:
            expect(self.server.is_killed, f"{method} {self.site}{url} on n{self.server.id}: {error!r}")
            self.soak.count("requests repeated because their node was killed")
            self.server = self.soak.choose_server(other_than=self.server)
            response = super().send(method, url, body, headers)
        self.soak.count("responses")
        if response.is_hit:
            self.soak.count("hits")
        self.saw_purge |= "detail=purged" in response.cache_status
        return response


class Site:
    """The anonymous visitors and the editor of one application. Each edit increments an edition number on the pages."""

    def __init__(self, soak, application):
        self.soak = soak
        self.application = application
        self.edition = 0
        # The oldest edition that each node may still serve, by node ID.
        self.oldest = {server.id: 0 for server in soak.servers}
        self.editor = Visitor(soak, application.url)
        application.sign_in(self.editor, PASSWORD)
        self.session = dict(self.editor.cookies)

    def visit_anonymously(self):
        analytics, forged = {"_ga": f"GA1.1.{random.randrange(10**9)}.1"}, dict.fromkeys(self.session, "0" * 32)
        client = Visitor(self.soak, self.application.url, *random.choices([{}, analytics, forged], [49, 49, 2]))
        page = random.choice(
            self.application.personal_pages if random.random() < 0.02 else self.application.public_pages)
        oldest = dict(self.oldest)
        response = client.get(page).expect()
        source = f"{response} from n{client.server.id}"
        if USER in response.text:
            self.soak.count("leaked responses", source)
        edition = edition_of(response)
        if page in self.application.edited_pages and edition < oldest[client.server.id]:
            self.soak.count("purged responses", f"{source} has edition {edition}, not {oldest[client.server.id]}")

    def visit_as_editor(self):
        page = random.choice(self.application.personal_pages)
        Visitor(self.soak, self.application.url, self.session).get(page).expect(USER)

    def edit(self):
        """Alternates between edits that the nodes purge automatically and edits that need an explicit purge."""
        self.edition += 1
        self.editor.saw_purge = False
        editor = self.editor if self.edition % 2 else OriginVisitor(self.application, self.session)
        self.application.edit(editor, edition_text(self.edition))
        if self.editor.saw_purge:
            self.soak.count("edits purged automatically")
            pending = set()
        else:
            pending = eventually(self._purge, seconds=60)
            self.soak.count("purges pending" if pending else "purges confirmed")
        self.oldest.update(dict.fromkeys(self.oldest.keys() - pending, self.edition))

    def _purge(self):
        """Purges the edited pages, and returns the IDs of the nodes that may still serve them."""
        keys = [self.application.url + page for page in self.application.edited_pages]
        server = self.soak.choose_server()
        try:
            status, body = server.api("POST", "/purge", json.dumps({"keys": keys}))
        except NETWORK_ERRORS as error:
            status, body = None, repr(error)
        if status in (200, 202):
            return {entry["node"] for entry in json.loads(body).get("pending", [])}
        problem = f"a purge on n{server.id} got {status}: {body}"
        is_expected = status == 503 or server.is_killed
        self.soak.count("purges repeated after a 503 or a kill" if is_expected else "failed responses", problem)
        raise Failure(problem)


class Soak(ExitStack):
    """The cluster and its applications. All processes stop when the context ends."""

    def __init__(self, logs):
        super().__init__()
        self.logs = logs
        self.home = self._new_directory()
        self.servers = [Server(self, number) for number in (1, 2, 3)]
        self.counts = Counter(dict.fromkeys(["responses", "hits", *VIOLATIONS], 0))
        self.memory = []
        self.lock = threading.Lock()
        self.stopped = threading.Event()

    def start(self):
        archives = list(REPOSITORY.glob("target/packages/*.tar.gz"))
        expect(len(archives) == 1, "expected one archive in target/packages; run .ci/run packages build")
        run("tar", "--extract", "--strip-components=1", "--file", archives[0], cwd=self.home)
        applications, sites = [], []
        for port, kind in enumerate(APPLICATIONS, 3000):
            host = f"{kind.name.lower()}.example.com"
            (self.logs / host).mkdir()
            application = self.enter_context(kind(self._new_directory(), self.logs / host, port, f"http://{host}"))
            application.start()
            applications.append(application)
            sites.append({"hosts": host, "origin": f"http://127.0.0.1:{port}", "http": "serve"})
        nodes = [{"id": each.id, "raft": f"{each.address}:7000", "edge": f"{each.address}:8080"} for each in self.servers]
        (self.home / "nodes.yaml").write_text(json.dumps({"nodes": nodes}))
        (self.home / "origins.yaml").write_text(json.dumps({"sites": sites, "listen": [{"http": "${ADDRESS}:80"}]}))
        (self.home / "secret").touch(0o600)
        (self.home / "secret").write_text(secrets.token_hex(32))
        for server in self.servers:
            server.start()
        for server in self.servers:
            server.await_health()
        self.sites = [Site(self, application) for application in applications]

    def run(self, seconds):
        """Sends traffic while nodes are killed for the given time, and then during a rolling restart."""
        tasks = [(server.check_health, 1) for server in self.servers]
        for site in self.sites:
            tasks += [(site.visit_anonymously, 0.1)] * VISITORS_PER_SITE + [(site.visit_as_editor, 2), (site.edit, 7)]
        with ThreadPoolExecutor(len(tasks)) as threads:
            running = [threads.submit(self._repeat, *task) for task in tasks]
            try:
                self._kill_nodes(seconds)
                self._restart_nodes()
            finally:
                self.stopped.set()
            for task in running:
                task.result()

    def choose_server(self, other_than=None):
        healthy = [server for server in self.servers if server.is_healthy and server is not other_than]
        expect(healthy, "no node is healthy")
        return random.choice(healthy)

    def count(self, name, detail=None):
        """Counts an event, and prints the details of the first 50 events of each kind."""
        with self.lock:
            self.counts[name] += 1
            if detail and self.counts[name] <= 50:
                print(f"{time.strftime('%T', time.gmtime())} {name}: {detail}")

    def _repeat(self, action, pause_seconds):
        while not self.stopped.wait(pause_seconds):
            try:
                action()
            except (Failure, *NETWORK_ERRORS) as failure:
                self.count("failed responses", repr(failure))

    def _kill_nodes(self, seconds):
        """Kills leaders and followers in turn. Node 1 is spared, so that a memory leak has time to show up."""
        end, interval = time.monotonic() + seconds, min(300, seconds / 5)
        for is_leader in itertools.cycle([True, False]):
            self._watch(min(interval, end - time.monotonic()))
            if time.monotonic() >= end:
                return
            victim, other = random.sample(self.servers[1:], 2)
            eventually(lambda: self._make_leader(victim if is_leader else other), seconds=60)
            self.count("kills", f"n{victim.id}, {'the leader' if is_leader else 'a follower'}")
            victim.expect_running()
            victim.is_killed = True
            victim.process.kill()
            victim.process.wait()
            self._watch(random.uniform(5, 20))
            victim.start()
            victim.await_health()

    def _make_leader(self, server):
        variables = {"NEURO_DATA_DIR": server.data, "XDG_STATE_HOME": self.home}
        run(self.home / "bin/neuroctl", "cluster", "transfer-leader", str(server.id), env=variables)

    def _restart_nodes(self):
        for server in self.servers:
            self.count("graceful restarts", f"n{server.id}")
            server.expect_running()
            server.process.terminate()
            expect(server.process.wait(120) == 0, f"n{server.id} exited with {server.process.returncode}")
            server.start()
            server.await_health()
            time.sleep(5)

    def _watch(self, seconds):
        """Waits, recording node 1's memory usage every second."""
        with open(self.logs / "memory.csv", "a") as log:
            end = time.monotonic() + seconds
            while time.monotonic() < end:
                time.sleep(1)
                self.servers[0].expect_running()
                self.memory.append(self.servers[0].anonymous_mib())
                log.write(f"{time.time():.0f},{self.memory[-1]}\n")

    def _new_directory(self):
        return Path(self.enter_context(tempfile.TemporaryDirectory()))
