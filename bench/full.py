#!/usr/bin/env python3
"""Compares NeuroCache and nginx when their caches are full and the popularity of objects changes.

The site has 50,000 objects with log-normal sizes (a median of 8 KB, and 1.3 GB in all) and a Zipf
popularity of 0.8. Every server receives the same requests. After a warm-up that fills the caches,
the requests arrive at a fixed rate in four phases:

  steady          The traffic is the same as in the warm-up.
  new favorites   A tenth of the requests go to new objects of 400 KB, ten to each object.
  steady again    The new objects are no longer requested.
  reshuffled      All objects get a new, random rank.

The servers take turns within each round. A server is charged for its CPU time during the whole
round, because nginx evicts in the background. JIT compilation is listed separately. A latency lasts
until the last byte, and includes any time that the request had to wait for a free connection.

The cores, the origin and the required packages are the same as for sites.py. A run takes about
five minutes.
"""

import argparse
import asyncio
import collections
import gc
import itertools
import math
import os
import random
import ssl
import statistics
import sys
import tempfile
import time
from functools import partial
from pathlib import Path
from typing import NamedTuple

sys.dont_write_bytecode = True
import sites  # noqa: E402
from sites import CPU, JIT, ORIGIN_PORT, Ratio, Server  # noqa: E402

OBJECTS = 50_000
CUMULATIVE_POPULARITY = list(itertools.accumulate(rank ** -0.8 for rank in range(1, OBJECTS + 1)))
MAX_OBJECT_BYTES = 4_000_000
FAVORITE_BYTES = 400_000
FAVORITE_SHARE = 0.1
REQUESTS_PER_FAVORITE = 10
CONNECTIONS = 64
HEADERS = "\r\n".join(sites.BROWSER).replace(":authority", "host")


class Object(NamedTuple):
    name: str
    size: int


PROBE = Object("0", 1)


class Round(NamedTuple):
    """What one server did in one round."""
    cpu_micros: float  # per request
    jit_micros: float  # per request
    latencies: list[float]  # in milliseconds
    fetches: list[Object]  # the origin's responses, with the number of bytes that it sent


def workload(warm_up_requests, phase_requests):
    """Returns the requests of the warm-up, those of each phase, and the objects that become popular."""
    numbers = random.Random(1)

    def size():
        # Keep two significant digits, so that the origin needs only a few hundred files.
        return int(float(f"{min(100 + numbers.lognormvariate(math.log(8000), 1.5), MAX_OBJECT_BYTES):.2g}"))

    def draw(ranking, count=phase_requests):
        return numbers.choices(ranking, cum_weights=CUMULATIVE_POPULARITY, k=count)

    objects = [Object(str(number), size()) for number in range(OBJECTS)]
    warm_up = draw(objects, warm_up_requests)
    favorites = [Object(str(OBJECTS + number), FAVORITE_BYTES)
                 for number in range(math.ceil(phase_requests * FAVORITE_SHARE / REQUESTS_PER_FAVORITE))]
    shifted = (favorites * REQUESTS_PER_FAVORITE + draw(objects))[:phase_requests]
    numbers.shuffle(shifted)
    phases = {"steady": draw(objects), "new favorites": shifted, "steady again": draw(objects),
              "reshuffled": draw(numbers.sample(objects, OBJECTS))}
    return warm_up, phases, favorites


def origin(server, sizes):
    for size in sizes:
        (server.home / str(size)).write_bytes(os.urandom(size))
    sites.run_nginx(server, f"""
        default_type image/jpeg; sendfile on; expires 1d;
        server {{
            listen {ORIGIN_PORT}; root {server.home};
            location ~ ^/images/(?<object>[0-9]+)-(?<size>[0-9]+) {{ try_files /$size =404; }}
        }}
        log_format fetches "$object $body_bytes_sent";
        access_log {server.home}/access.log fetches buffer=64k flush=20ms if=$object;""")


class Client:
    """Keeps connections to a server open, each from a separate address.

    h2load is not suitable here. Its clock starts only when it sends a request, so it does not report
    the delay of the requests that a stalled server keeps it from sending.
    """

    def __init__(self, server):
        self.server, self.connections = server, []

    async def connect(self):
        tls = ssl.create_default_context(cafile=self.server.work / "cert.pem")
        for _, writer in self.connections:
            writer.close()
        self.connections = [
            await asyncio.open_connection(f"10.0.0.{number + 1}", self.server.port, ssl=tls,
                                          server_hostname="localhost", limit=MAX_OBJECT_BYTES)
            for number in range(CONNECTIONS)]
        # Use each connection once, because servers soon close those that have not sent a request.
        for connection in self.connections:
            await self.get(*connection, PROBE)

    async def get(self, reader, writer, wanted):
        writer.write(f"GET /images/{wanted.name}-{wanted.size}.jpg HTTP/1.1\r\n{HEADERS}\r\n\r\n".encode())
        head = (await reader.readuntil(b"\r\n\r\n")).decode()
        if not head.startswith("HTTP/1.1 200") or f"content-length: {wanted.size}\r" not in head.lower():
            sys.exit(f"{self.server.name}: unexpected response for {wanted}:\n{head}")
        await reader.readexactly(wanted.size)

    async def send(self, requests, per_second):
        """Sends each request on a free connection when it is due, and returns the latencies in milliseconds."""
        schedule, latencies = zip(itertools.count(time.monotonic(), 1 / per_second), requests), []

        async def use(connection):
            for due, wanted in schedule:
                if due > time.monotonic():
                    await asyncio.sleep(due - time.monotonic())
                    due = time.monotonic()  # The server is not to blame for a late timer.
                await self.get(*connection, wanted)
                latencies.append((time.monotonic() - due) * 1000)

        await asyncio.wait_for(asyncio.gather(*map(use, self.connections)), sites.ROUND_TIMEOUT_SECONDS)
        return latencies


def take_fetches(source):
    """Returns the responses that the origin has sent since the last call."""
    time.sleep(0.05)  # Wait for the origin to flush its log.
    log = source.home / "access.log"
    fetches = [Object(name, int(size)) for name, size in map(str.split, log.read_text().splitlines())]
    os.truncate(log, 0)
    return fetches


async def measure(clients, source, requests, per_second):
    """Sends the requests to one server after another, and returns each server's Round."""
    before = [client.server.counters() for client in clients]
    traffic = [(await client.send(requests, per_second), take_fetches(source)) for client in clients]
    after = [client.server.counters() for client in clients]
    return {client.server: Round(*((new[name] - old[name]) / len(requests) for name in (CPU, JIT)), *seen)
            for client, old, new, seen in zip(clients, before, after, traffic)}


def stored_mebibytes(nginx):
    """Returns the size of nginx's cache files. They exceed its limit until the cache manager next wakes up."""
    sizes = sites.output("find", nginx.home / "cache", "-ignore_readdir_race", "-type", "f", "-printf", "%k ")
    return sum(map(int, sizes.split())) >> 10


def print_phase(name, requests, results):
    """Prints a row from the rounds of each server."""
    def p99(latencies):
        return statistics.quantiles(latencies, n=100)[-1]

    def cells(rounds):
        fetches = [fetch for each in rounds for fetch in each.fetches]
        return (f"{statistics.mean(each.cpu_micros for each in rounds):,.0f}",
                f"{statistics.mean(each.jit_micros for each in rounds):,.0f}",
                f"{1 - len(fetches) / len(requests):.2f}",
                f"{sum(each.size for each in fetches) / sum(each.size for each in requests):.2f}",
                f"{p99([latency for each in rounds for latency in each.latencies]):,.1f}",
                f"{max(p99(each.latencies) for each in rounds):,.1f}")

    ours, *others = ([each.cpu_micros for each in rounds] for rounds in results)
    cpu, *rest = map(" / ".join, zip(*map(cells, results)))
    sites.print_row(name, cpu, *(str(Ratio.of(ours, theirs)) for theirs in others), *rest)


async def compare(options, servers, source):
    per_round = options.rate * options.seconds
    warm_up, phases, favorites = workload(options.warm_up, per_round * options.rounds)
    origin(source, {each.size for each in itertools.chain([PROBE], warm_up, *phases.values())})
    gc.freeze()  # Scanning the workload would pause the client.
    clients = [Client(server) for server in servers]
    for client in reversed(clients):  # nginx goes first, so that it has time to catch up with its evictions.
        print(f"{client.server.name}: warming up", file=sys.stderr)
        client.server.pin(sites.ALL_CORES)  # Compilation finishes sooner on all cores.
        await client.connect()
        await client.send(warm_up, math.inf)
        if sum(each.size for each in set(take_fetches(source))) < options.cache << 20:
            sys.exit("the warm-up did not fill the cache; raise --warm-up or lower --cache")
    for client in clients:
        client.server.pin(client.server.core)
        await client.connect()  # The connections may have timed out while the other servers warmed up.
    take_fetches(source)

    names = [server.name for server in servers]
    sites.print_head(" / ".join(names), ["CPU µs", *(f"÷ {name}" for name in names[1:]), "plus JIT, µs", "hit ratio",
                                         "origin bytes per byte served", "p99, ms", "p99 of the worst round, ms"])
    fetch_counts, nginx_mebibytes = collections.Counter(), []
    for name, requests in phases.items():
        rounds = []
        for number in range(options.rounds):
            part = requests[number * per_round:][:per_round]
            rounds.append(await measure(clients[::-1 if number % 2 else 1], source, part, options.rate))
            fetch_counts.update((server, each.name) for server in servers for each in rounds[-1][server].fetches)
            nginx_mebibytes.append(stored_mebibytes(servers[-1]))
        print_phase(name, requests, [[each[server] for each in rounds] for server in servers])

    sites.print_head("", names)
    counts = [[fetch_counts[server, each.name] for each in favorites] for server in servers]
    sites.print_row("fetches per new favorite, mean", *(f"{statistics.mean(each):.2f}" for each in counts))
    sites.print_row("fetches per new favorite, maximum", *(str(max(each)) for each in counts))
    sites.print_row("size of the cache, MiB", *(str(options.cache) for _ in servers[:-1]),
                    f"{min(nginx_mebibytes)} to {max(nginx_mebibytes)}")


def run(options, cleanup):
    work = Path(cleanup.enter_context(tempfile.TemporaryDirectory()))
    sites.prepare(work)
    first, second, *_ = sites.CORES
    os.sched_setaffinity(0, {second})
    setups = [partial(sites.neurocache, name=name, neurod=directory / "neurod")
              for name, directory in (("NeuroCache", options.bin), ("before", options.before)) if directory]
    servers = []
    for port, setup in enumerate([*setups, partial(sites.nginx, evicts=True)], 8443):
        servers.append(Server(cleanup, work, port, first))
        setup(servers[-1], cache_size=f"{options.cache}m")
    asyncio.run(compare(options, servers, Server(cleanup, work, ORIGIN_PORT, second)))


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("--cache", type=int, default=256, metavar="MIB", help="the size of each cache (default: 256)")
    parser.add_argument("--rate", type=int, default=1000, help="the requests per second (default: 1000)")
    parser.add_argument("--rounds", type=int, default=5, help="the number of rounds per phase (default: 5)")
    parser.add_argument("--seconds", type=int, default=4, help="the length of a server's turn in a round (default: 4)")
    parser.add_argument("--warm-up", type=int, default=120_000, metavar="REQUESTS",
                        help="the number of requests that each server receives first (default: 120000)")
    options = sites.parse_options(parser)
    sites.run_isolated(partial(run, options), [options.bin, options.before])


if __name__ == "__main__":
    main()
