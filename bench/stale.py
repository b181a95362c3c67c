#!/usr/bin/env python3
"""Compares `stale-while-revalidate: auto` with fixed windows in nginx and Varnish.

All caches receive the same page views at the same moments. A view requests a page, and then a
shared style sheet and the page's own image. The origin takes 200 ms and gives everything the same
lifetime. It changes its objects according to a log that is drawn in advance, so the script knows
which responses were outdated. Lifetimes and changes are sped up to fit into a run of a few minutes.

The results are printed as a Markdown table. They exclude the first quarter of the run, during which
the caches fill. Everything runs in a dedicated network namespace. Build the project first.
Use an idle machine, because any time that a process waits for a CPU is included in the results.

On Debian: apt install nginx varnish iproute2
"""

import argparse
import asyncio
import bisect
import contextlib
import os
import random
import re
import signal
import statistics
import subprocess
import sys
import tempfile
import time
from dataclasses import dataclass, field
from pathlib import Path

sys.dont_write_bytecode = True
from launcher import is_listening  # noqa: E402
from sites import ORIGIN_PORT, Server, run_nginx, version  # noqa: E402

NEUROCACHE_PORT, NGINX_PORT, VARNISH_PORT = 9001, 9002, 9003
ORIGIN_SECONDS = 0.2
LIFETIME_SECONDS = 3
WINDOW_SECONDS = (0, 2, 5, 10, 20, 60)
PAGES = 50
VIEWS_PER_SECOND = 4
MEDIA_TYPES = {"html": "text/html", "css": "text/css", "jpg": "image/jpeg"}


@dataclass
class Contender:
    """A cache with one setting, and its results. Each contender has its own host name."""

    name: str
    setting: str
    port: int
    window: int = 0
    waits: list = field(default_factory=list)
    responses: int = 0
    outdated: int = 0
    origin_requests: int = 0

    @property
    def host(self):
        return f"{self.setting.replace(' ', '')}.{self.port}.example.com"


def moments(rng, mean_gap, seconds):
    """Returns the times of events that occur independently at a constant rate."""
    times = [rng.expovariate(1 / mean_gap)]
    while times[-1] < seconds:
        times.append(times[-1] + rng.expovariate(1 / mean_gap))
    return times[:-1]


def change_log(rng, seconds):
    """Returns the times at which each object changes. Every tenth page changes frequently."""
    mean_gaps = {"/site.css": 3000}
    for page in range(PAGES):
        mean_gaps[f"/{page}.html"] = 15 if page % 10 == 5 else 600
        mean_gaps[f"/{page}.jpg"] = 3000
    return {path: moments(rng, gap, seconds) for path, gap in mean_gaps.items()}


async def get(port, host, path, client="127.0.0.1"):
    """Returns the headers and the body of a response."""
    reader, writer = await asyncio.open_connection("127.0.0.1", port, local_addr=(client, 0))
    with contextlib.closing(writer):
        writer.write(f"GET {path} HTTP/1.0\r\nHost: {host}\r\nUser-Agent: Mozilla/5.0\r\n\r\n".encode())
        async with asyncio.timeout(30):
            head = (await reader.readuntil(b"\r\n\r\n")).decode()
            # Do not wait for the connection to close, which nginx delays until its background update ends.
            length = re.search(r"(?im)^content-length: (\d+)", head)
            body = await (reader.readexactly(int(length[1])) if length else reader.read())
    if not re.match(r"\S+ 200", head):
        raise RuntimeError(f"unexpected response for {host}{path}:\n{head}")
    return head, body


class Experiment:
    """The origin and the visitors, which share a clock and the change log."""

    def __init__(self, contenders, options):
        self.contenders = {each.host: each for each in contenders}
        self.seconds = options.seconds
        self.rng = random.Random(options.seed)
        self.changes = change_log(self.rng, options.seconds)
        self.start = time.monotonic()
        self.auto_stale = self.auto_outdated = 0

    def now(self):
        return time.monotonic() - self.start

    def is_measuring(self):
        return self.now() > self.seconds / 4

    def current_version(self, path):
        return bisect.bisect(self.changes.get(path, []), self.now())

    async def serve_origin(self, reader, writer):
        """Responds without validators, as most applications do."""
        # A prefetch may still be in progress when the run ends.
        with contextlib.closing(writer), contextlib.suppress(asyncio.CancelledError):
            request = (await reader.readuntil(b"\r\n\r\n")).decode()
            path = request.split()[1]
            contender = self.contenders[re.search(r"(?im)^host: ([^:\r]+)", request)[1]]
            contender.origin_requests += self.is_measuring()
            body = f"{self.current_version(path):<2000}"
            stale = f", stale-while-revalidate={contender.window}" if contender.window else ""
            await asyncio.sleep(ORIGIN_SECONDS)
            writer.write(
                f"HTTP/1.1 200 OK\r\nCache-Control: max-age={LIFETIME_SECONDS}{stale}\r\n"
                f"Content-Type: {MEDIA_TYPES.get(path.rpartition('.')[2], 'text/html')}\r\n"
                f"Content-Length: {len(body)}\r\nConnection: close\r\n\r\n{body}".encode())

    async def is_outdated(self, contender, path, client):
        expected = self.current_version(path)
        head, body = await get(contender.port, contender.host, path, client)
        outdated = int(body) < expected
        if "auto-stale" in head:
            self.auto_stale += 1
            self.auto_outdated += outdated
        return outdated

    async def view(self, contender, page, client, is_measured):
        start = self.now()
        outdated = [await self.is_outdated(contender, f"/{page}.html", client)]
        outdated += await asyncio.gather(
            *(self.is_outdated(contender, path, client) for path in ("/site.css", f"/{page}.jpg")))
        if is_measured:
            contender.waits.append(self.now() - start)
            contender.responses += len(outdated)
            contender.outdated += sum(outdated)

    async def run(self):
        """Sends all page views."""
        popularity = [1 / rank for rank in range(1, PAGES + 1)]
        async with await asyncio.start_server(self.serve_origin, "0.0.0.0", ORIGIN_PORT):
            async with asyncio.TaskGroup() as views:
                for moment in moments(self.rng, 1 / VIEWS_PER_SECOND, self.seconds):
                    await asyncio.sleep(moment - self.now())
                    page = self.rng.choices(range(PAGES), popularity)[0]
                    client = f"127.0.1.{self.rng.randrange(1, 255)}"
                    for each in self.rng.sample(list(self.contenders.values()), len(self.contenders)):
                        views.create_task(self.view(each, page, client, self.is_measuring()))
            await asyncio.sleep(5 * ORIGIN_SECONDS)  # Let the last revalidations finish.


def run_node(server, scheme, sites):
    node = server.node("--slab-size", "64m", origins={"listen": [{scheme: f"127.0.0.1:{server.port}"}], "sites": sites})
    node.launch(lambda: is_listening(server.port))
    return node


def neurocache(server):
    contenders = [Contender("NeuroCache", setting, server.port) for setting in ("off", "auto")]
    # The sites use different origin addresses so that they do not share a prefetch budget.
    run_node(server, "http", {
        each.host: {"origin": f"http://127.0.0.{number}:{ORIGIN_PORT}", "preset": "none", "http": "serve",
                    "stale-while-revalidate": each.setting}
        for number, each in enumerate(contenders, 1)})
    return contenders


def with_windows(name, port):
    return [Contender(name, f"{window} s" if window else "off", port, window) for window in WINDOW_SECONDS]


def nginx(server):
    run_nginx(server, f"""
        access_log off; proxy_cache_path {server.home}/cache keys_zone=all:8m;
        server {{
            listen {server.port};
            location / {{
                proxy_pass http://127.0.0.1:{ORIGIN_PORT}; proxy_set_header Host $host;
                proxy_cache all; proxy_cache_key $host$uri; proxy_cache_background_update on;
            }}
        }}""")
    return with_windows("nginx " + version("nginx", "-v"), server.port)


def varnish(server):
    server.run("varnishd", "-F", "-j", "none", "-n", server.home / "state", "-a", f"127.0.0.1:{server.port}",
               "-b", f"127.0.0.1:{ORIGIN_PORT}", "-p", "default_grace=0", port=server.port)
    return with_windows("Varnish " + version("varnishd", "-V"), server.port)


def run(options, cleanup):
    work = Path(cleanup.enter_context(tempfile.TemporaryDirectory()))
    cores = ",".join(map(str, os.sched_getaffinity(0)))
    contenders = []
    for start, port in ((nginx, NGINX_PORT), (varnish, VARNISH_PORT), (neurocache, NEUROCACHE_PORT)):
        server = Server(cleanup, work, port, cores)
        contenders += start(server)
    experiment = Experiment(contenders, options)
    asyncio.run(experiment.run())
    [node] = server.programs
    counted = node.metrics()["cache"]

    print("| cache | `stale-while-revalidate` | mean wait per page view | outdated responses | origin requests |")
    print("|---|---|---|---|---|")
    for each in contenders:
        print(f"| {each.name} | {each.setting} | {1000 * statistics.mean(each.waits):.0f} ms"
              f" | {each.outdated / each.responses:.2%} | {each.origin_requests:,} |")
    print(f"\nEach row covers {len(contenders[0].waits):,} page views. During the whole run, the visitors received"
          f" {experiment.auto_stale:,} stale responses under `auto`, of which {experiment.auto_outdated} were"
          f" outdated. The node counted {counted['auto_stale']:,} and {counted['auto_outdated']}.")
    load = os.getloadavg()[1]
    if load > os.cpu_count() / 2:
        print(f"\nThe waiting times are unreliable because the machine was busy (load average {load:.1f}).")


def enter_namespace():
    """Restarts the script in its own network and mount namespaces, and makes SIGTERM run the cleanup code."""
    os.environ["PATH"] += ":/usr/sbin"
    if "NEURO_BENCH_NAMESPACE" not in os.environ:
        as_user = ["--map-current-user", "--keep-caps"] if os.geteuid() != 0 else []
        os.execvpe("unshare", ["unshare", "--net", "--mount", *as_user, sys.executable, *sys.argv],
                   os.environ | {"NEURO_BENCH_NAMESPACE": "1"})
    subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("--seconds", type=int, default=480, help="the length of the run (default: 480)")
    parser.add_argument("--seed", type=int, default=1, help="the seed for the visits and changes (default: 1)")
    options = parser.parse_args()
    enter_namespace()
    with contextlib.ExitStack() as cleanup:
        run(options, cleanup)


if __name__ == "__main__":
    main()
