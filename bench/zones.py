#!/usr/bin/env python3
"""Measures what a zone gains by copying the objects that are popular in another zone.

Two clusters run side by side, one with copying and one without, and receive the same page views at
the same moments. Each has one node in the zone "first" and one in the zone "second". Relays add a
round trip of 100 ms between the zones and count the bytes. The origin takes 50 ms, and the second
zone reaches it through the first. With `--shield off`, both zones are next to the origin instead.

A view requests a page, and then a shared style sheet and the page's own image. Pages are drawn from
a Zipf distribution. The second zone's visitors arrive later and rank the pages differently, and
three in ten of their pages are never requested in the first zone. Nothing expires during a run of
the default length, so copying is the only kind of prefetching that takes place.

The results are printed as a Markdown table. Everything runs in a dedicated network namespace.
Build the project first. On Debian: apt install iproute2
"""

import argparse
import asyncio
import contextlib
import os
import random
import re
import statistics
import sys
import time
from collections import Counter
from functools import partial

sys.dont_write_bytecode = True
from launcher import NEUROD, Node, form_cluster  # noqa: E402
from sites import enter_namespace  # noqa: E402

HOST = "example.com"
ZONES = ("first", "second")
ONE_WAY_SECONDS = 0.05
ORIGIN_SECONDS = 0.05
PAGES = 2000
ZIPF_EXPONENT = 0.9
LOCAL_SHARE = 0.3
VIEWS_PER_SECOND = (4, 2)
# The offsets from a node's site port. Peers reach a port through a relay at a further offset.
EDGE, RAFT, RELAY = 1, 2, 2
MEDIA_TYPES = {"html": "text/html", "css": "text/css", "jpg": "image/jpeg"}


def moments(rng, mean_gap, seconds):
    """Returns the times of events that occur independently at a constant rate."""
    times = [rng.expovariate(1 / mean_gap)]
    while times[-1] < seconds:
        times.append(times[-1] + rng.expovariate(1 / mean_gap))
    return times[:-1]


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


def later(action, *arguments):
    asyncio.get_running_loop().call_later(ONE_WAY_SECONDS, action, *arguments)


class Datagrams(asyncio.DatagramProtocol):
    def __init__(self, receive):
        self.datagram_received = receive


class Cluster:
    """Two nodes with their origin and the relays between them."""

    def __init__(self, port, shield, is_copying, lifetime):
        self.origin_port, self.ports = port, (port + 10, port + 20)
        self.shield, self.is_copying, self.lifetime = shield, is_copying, lifetime
        self.nodes = []
        self.counts = Counter()
        self.view_seconds = []

    async def start(self, neurod, cleanup):
        await asyncio.start_server(self.serve_origin, "127.0.0.1", self.origin_port)
        site = {"origin": f"http://127.0.0.1:{self.origin_port}", "preset": "none", "http": "serve",
                "shield": self.shield}
        for zone, role, port in zip(ZONES, ("voter", "learner"), self.ports):
            await self.relay_udp(port + EDGE)
            for target in (port + EDGE, port + RAFT):
                await asyncio.start_server(partial(self.relay_tcp, target), "127.0.0.1", target + RELAY)
            node = cleanup.enter_context(Node(
                "--slab-size", "1g", "--prefetch-time", "1h" if self.is_copying else "0",
                origins={"listen": [{"http": f"127.0.0.1:{port}"}], "sites": {HOST: site}},
                ports=(port + EDGE, port + RAFT), neurod=neurod))
            cleanup.callback(node.kill)
            node.member = {"zone": zone, "role": role,
                           "edge": f"127.0.0.1:{port + EDGE + RELAY}", "raft": f"127.0.0.1:{port + RAFT + RELAY}"}
            self.nodes.append(node)
        form_cluster(self.nodes)
        for node in self.nodes:
            node.spawn()
        # The nodes need the relays to become ready, so the event loop must keep running.
        for node in self.nodes:
            await asyncio.to_thread(node.wait_until, node.is_ready)

    async def relay_udp(self, target):
        loop = asyncio.get_running_loop()
        sockets = {}

        def respond(client, data, _):
            self.counts["edge bytes"] += len(data)
            later(front.sendto, data, client)

        def forward(data, client):
            self.counts["edge bytes"] += len(data)
            if client not in sockets:
                sockets[client] = loop.create_task(loop.create_datagram_endpoint(
                    partial(Datagrams, partial(respond, client)), remote_addr=("127.0.0.1", target)))
            sockets[client].add_done_callback(lambda opened: later(opened.result()[0].sendto, data))

        front, _ = await loop.create_datagram_endpoint(partial(Datagrams, forward), ("127.0.0.1", target + RELAY))

    async def relay_tcp(self, target, reader, writer):
        async def pump(source, sink):
            while data := await source.read(1 << 16):
                self.counts["raft bytes"] += len(data)
                later(sink.write, data)
            later(sink.close)

        # The other node may not be listening yet, and connections are still open when the run ends.
        with contextlib.closing(writer), contextlib.suppress(ConnectionError, asyncio.CancelledError):
            far_reader, far_writer = await asyncio.open_connection("127.0.0.1", target)
            await asyncio.gather(pump(reader, far_writer), pump(far_reader, writer))

    async def serve_origin(self, reader, writer):
        with contextlib.closing(writer):
            path = (await reader.readuntil(b"\r\n\r\n")).decode().split()[1]
            self.counts["origin requests"] += 1
            kind = path.rpartition(".")[2]
            rng = random.Random(path)
            body = rng.randbytes(int(rng.lognormvariate(0, 0.7) * (30_000 if kind == "jpg" else 10_000)))
            await asyncio.sleep(ORIGIN_SECONDS)
            writer.write(f"HTTP/1.1 200 OK\r\nCache-Control: max-age={self.lifetime}\r\n"
                         f"Content-Type: {MEDIA_TYPES.get(kind, 'text/html')}\r\n"
                         f"Content-Length: {len(body)}\r\nConnection: close\r\n\r\n".encode() + body)

    async def view(self, zone, page, client):
        start = time.monotonic()
        fetch = partial(get, self.ports[zone], HOST, client=client)
        responses = [await fetch(f"/{page}.html"), *await asyncio.gather(fetch("/site.css"), fetch(f"/{page}.jpg"))]
        if zone == 1:
            self.view_seconds.append(time.monotonic() - start)
            self.counts["requests"] += len(responses)
            self.counts["waits"] += sum("; hit" not in head for head, _ in responses)

    def row(self):
        counts = self.counts
        return (f"| {self.shield} | {'on' if self.is_copying else 'off'}"
                f" | {counts['waits']:,} of {counts['requests']:,} | {1000 * statistics.mean(self.view_seconds):.0f} ms"
                f" | {counts['edge bytes'] / 1e6:.1f} MB | {counts['raft bytes'] / 1e6:.1f} MB"
                f" | {counts['origin requests']:,} |")


def page_views(options):
    """Returns the time, zone, page and client address of each view, in chronological order."""
    rng = random.Random(options.seed)
    weights = [rank ** -ZIPF_EXPONENT for rank in range(1, PAGES + 1)]
    shuffled = sorted(range(PAGES), key=lambda page: (page + 1) * rng.lognormvariate(0, 0.7))
    rankings = (range(PAGES), [f"local{page}" if rng.random() < LOCAL_SHARE else page for page in shuffled])
    return sorted((start + moment, zone, rng.choices(rankings[zone], weights)[0], f"127.0.1.{rng.randrange(1, 255)}")
                  for zone, start in enumerate((0, options.delay))
                  for moment in moments(rng, 1 / VIEWS_PER_SECOND[zone], options.seconds - start))


async def run(options, cleanup):
    clusters = [Cluster(port, options.shield, is_copying, options.lifetime)
                for port, is_copying in ((9100, False), (9200, True))]
    for cluster in clusters:
        await cluster.start(options.neurod, cleanup)
    for cluster in clusters:
        cluster.counts.clear()
    start = time.monotonic()
    async with asyncio.TaskGroup() as views:
        for moment, *view in page_views(options):
            await asyncio.sleep(start + moment - time.monotonic())
            for cluster in clusters:
                views.create_task(cluster.view(*view))
    print("| shield | copying | waits in the second zone | mean time per view there | between the caches"
          " | Raft and events | origin requests |\n|---|---|---|---|---|---|---|")
    print(*(cluster.row() for cluster in clusters), sep="\n")
    await asyncio.sleep(2)  # Metrics are collected once a second.
    for zone, node in zip(ZONES, clusters[1].nodes):
        _, metrics = node.request("GET", "/metrics")
        print(f"\nThe node in the {zone} zone counted:")
        for line in metrics.splitlines():
            if not line.startswith("#") and ('"zones"' in line or "_copi" in line):
                print("   ", line)
    print(f"\nThe load average was {os.getloadavg()[1]:.1f}.")


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("--seconds", type=int, default=420, help="the length of the run (default: 420)")
    parser.add_argument("--delay", type=int, default=240, help="when the second zone's visitors arrive (default: 240)")
    parser.add_argument("--lifetime", type=int, default=600, help="the max-age of all objects (default: 600)")
    parser.add_argument("--shield", choices=("first", "off"), default="first", help="the shield zone (default: first)")
    parser.add_argument("--seed", type=int, default=1, help="the seed for the page views (default: 1)")
    parser.add_argument("--neurod", default=NEUROD, help="the program to measure (default: bin/neurod)")
    options = parser.parse_args()
    enter_namespace()
    with contextlib.ExitStack() as cleanup:
        asyncio.run(run(options, cleanup))


if __name__ == "__main__":
    main()
