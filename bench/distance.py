#!/usr/bin/env python3
"""Times transfers between two nodes over a long, lossy or narrow network path.

All packets between the nodes, including those of Raft, pass through a TUN device, where link.py
delays and drops them. The responses of both nodes share 200 Mbit/s and a queue of 20 ms.
Clients and the origin are next to the nodes. Every object is new, and is timed at the node that does
not own it. The script fails if a body is wrong, or if a node bypasses its peer and asks the origin.

With --mtu, the script instead checks that HTTP/3 works for peers and visitors on narrow paths.

A run takes about three minutes.

On Debian: apt install nginx iproute2 openssl ngtcp2-client
"""

import argparse
import contextlib
import http.client
import itertools
import os
import re
import ssl
import statistics
import subprocess
import sys
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from pathlib import Path

sys.dont_write_bytecode = True
import cluster  # noqa: E402
import sites  # noqa: E402
from launcher import ROOT, form_cluster  # noqa: E402
from link import FAR, Link, Shape  # noqa: E402
from sites import ALL_CORES, ORIGIN_PORT, SIZES, URL_NUMBERS, Server  # noqa: E402

MEGABITS, QUEUE_MS = 200, 20
PORTS = itertools.count(8400)
# The size of the objects, and the number of clients that request them at the same time.
DOWNLOADS = [("1m", 1), ("1m", 8), ("10m", 1)]
# The MTU of the nodes' interface, and the MTU in the middle of the path before and after they have connected.
PATHS = {
    "Ethernet": (1500, 1500, 1500),
    "an interface with an MTU of 1,420": (1420, 1500, 1500),
    "an interface with an MTU of 1,280": (1280, 1500, 1500),
    "silently drops packets above 1,450": (1500, 1450, 1450),
    "starts to drop packets above 1,280": (1500, 1500, 1280),
}


def start(cleanup, work, bin_directory, transport):
    """Starts two nodes, and waits until they fetch from each other."""
    servers = [Server(cleanup, work, next(PORTS), ALL_CORES) for _ in range(2)]
    nodes = [server.node("--slab-size", "2g", "--limit=io-threads=1", origins=sites.origins(server), address="0.0.0.0",
                         neurod=bin_directory / "neurod", env={"NEURO_PEER_TRANSPORT": transport})
             for server in servers]
    for node in nodes:
        node.member = {"edge": f"{FAR}:{node.api_port}", "raft": f"{FAR}:{node.raft_port}"}
    form_cluster(nodes)
    for node in nodes:
        node.spawn()
    cluster.wait_until_ready(servers, nodes)
    nodes[0].wait_until(lambda: all(try_transfer(servers, "4k") for _ in range(20)))
    return servers


def try_transfer(nodes, size):
    """Returns the seconds to the first and the last byte of a body from a peer, or None if no peer supplied it."""
    target = f"/fill/{size}?{next(URL_NUMBERS)}"
    for node in nodes:
        tls = ssl.create_default_context(cafile=node.work / "cert.pem")
        with contextlib.closing(http.client.HTTPSConnection("localhost", node.port, timeout=25, context=tls)) as client:
            client.connect()
            began = time.perf_counter()
            client.request("GET", target, headers={"Host": "localhost"})
            response = client.getresponse()
            body = response.read(1)
            first = time.perf_counter() - began
            body += response.read()
            last = time.perf_counter() - began
        if body != (node.work / "files/fill" / size).read_bytes():
            sys.exit(f"{target}: the response has status {response.status} and the wrong body")
        if re.search(r"detail=(peer|fill)-", response.headers["Cache-Status"]):
            return first, last
    return None


def transfers(nodes, size, clients, seconds):
    """Lets each client fetch one object after another, and returns the times of all transfers."""
    deadline = time.monotonic() + seconds

    def fetch(_):
        times = []
        while time.monotonic() < deadline:
            times.append(try_transfer(nodes, size) or sys.exit("both nodes fetched an object from the origin"))
        return times

    with ThreadPoolExecutor(clients) as pool:
        return list(itertools.chain.from_iterable(pool.map(fetch, range(clients))))


def compare_transports(options, work):
    sites.print_head("transport", ["first byte of 4 KB, ms: median / p99",
                                   *(f"MB/s, {clients} × {SIZES[size] >> 20} MiB" for size, clients in DOWNLOADS)])
    for name in options.transports:
        transport, _, algorithm = name.partition(":")
        with contextlib.ExitStack() as running:
            link = running.enter_context(Link(Shape(MEGABITS, options.round_trip, options.loss), QUEUE_MS))
            if algorithm:
                link.use_congestion_control(algorithm)
            nodes = start(running, work, options.bin, transport)
            transfers(nodes, "64k", 16, options.seconds / 2)  # Warm up the JVMs and open the connections.
            waits = [first * 1000 for first, _ in transfers(nodes, "4k", 4, options.seconds)]
            cells = [f"{statistics.median(waits):.0f} / {statistics.quantiles(waits, n=100)[-1]:.0f}"]
            for size, clients in DOWNLOADS:
                mean = statistics.mean(last for _, last in transfers(nodes, size, clients, options.seconds))
                cells.append(f"{clients * SIZES[size] / mean / 1e6:.2f}")
            sites.print_row(name, *cells)


def visit(node):
    """Returns the seconds that a visitor at the other end of the path needs for 1 MiB over HTTP/3."""
    began = time.perf_counter()
    subprocess.run(["gtlsclient", "--quiet", "--exit-on-all-streams-close", f"--download={node.home}",
                    FAR, str(node.port), "https://localhost/fill/1m"], capture_output=True, check=True, timeout=25)
    if (node.home / "1m").read_bytes() != (node.work / "files/fill/1m").read_bytes():
        sys.exit("a visitor received the wrong body over HTTP/3")
    return time.perf_counter() - began


def check_paths(options, work):
    sites.print_head("path", ["largest IP packet", "slowest 1 MiB from a peer, s", "1 MiB to a visitor, s"])
    for name, (interface, before, after) in PATHS.items():
        with contextlib.ExitStack() as running:
            link = running.enter_context(Link(Shape(MEGABITS, 1), QUEUE_MS, interface))
            link.udp_mtu.value = before
            nodes = start(running, work, options.bin, "http3")
            link.udp_mtu.value = after
            slowest = max(last for _, last in transfers(nodes, "1m", 4, 2))
            link.largest_udp.value = 0
            transfers(nodes, "1m", 1, 1)
            sites.print_row(name, f"{link.largest_udp.value:,}", f"{slowest:.1f}", f"{visit(nodes[0]):.1f}")


def run(options, cleanup):
    work = Path(cleanup.enter_context(tempfile.TemporaryDirectory()))
    sites.prepare(work)
    for size, length in SIZES.items():
        (work / "files/fill" / size).write_bytes(os.urandom(length))
    sites.origin(Server(cleanup, work, ORIGIN_PORT, ALL_CORES))
    (check_paths if options.mtu else compare_transports)(options, work)


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("--round-trip", type=float, default=50, metavar="MS", help="the round-trip time (default: 50)")
    parser.add_argument("--loss", type=float, default=1, metavar="PERCENT",
                        help="the share of packets that are lost in each direction (default: 1)")
    parser.add_argument("--transports", nargs="+", default=["http3", "tcp:cubic", "tcp:bbr"], metavar="NAME",
                        help="the transports, with TCP's congestion control (default: http3 tcp:cubic tcp:bbr)")
    parser.add_argument("--seconds", type=float, default=10, help="the duration of each measurement (default: 10)")
    parser.add_argument("--mtu", action="store_true", help="check paths with a small MTU instead")
    parser.add_argument("--bin", type=Path, default=ROOT / "bin", metavar="DIR",
                        help="the directory that contains neurod (default: this clone's bin)")
    options = parser.parse_args()
    os.environ["PATH"] += ":/usr/sbin"
    sites.run_isolated(partial(run, options), [options.bin])


if __name__ == "__main__":
    main()
