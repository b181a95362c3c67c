#!/usr/bin/env python3
"""Measures how long a healthy three-node cluster takes to confirm a purge.

Before each purge, the script caches an object on every node. The nodes take turns receiving the
purges, and the script checks that the next request for the object reaches the origin. Finally, it
fills the cache and purges all of those objects by their tag.

The nodes, the origin and the client share the machine's cores and one disk. The required packages
are the same as for sites.py. Build the project first. A run takes a few minutes.
"""

import argparse
import contextlib
import http.client
import json
import os
import ssl
import statistics
import sys
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from pathlib import Path

sys.dont_write_bytecode = True
import cluster  # noqa: E402
import sites  # noqa: E402

FILL_CLIENTS = 8


def visitor(node):
    tls = ssl.create_default_context(cafile=node.work / "cert.pem")
    return contextlib.closing(http.client.HTTPSConnection("localhost", node.port, timeout=30, context=tls))


def read_body(connection):
    response = connection.getresponse()
    body = response.read()
    if response.status != 200:
        sys.exit(f"a request failed with status {response.status}: {body.decode()}")
    return body


def get(connection, path):
    """Returns an object's body, which the origin changes every time that it is fetched."""
    connection.request("GET", path, headers={"Host": "localhost"})
    return read_body(connection)


def purge_millis(node, selector, visitors, path):
    """Returns the time until a purge is confirmed. The purge must match the given path."""
    cached = {get(each, path) for each in visitors}
    with contextlib.closing(http.client.HTTPConnection("127.0.0.1", node.port + 200, timeout=30)) as api:
        api.connect()
        began = time.perf_counter()
        api.request("POST", "/purge", json.dumps(selector))
        read_body(api)
        millis = (time.perf_counter() - began) * 1000
    if len(cached) != 1:
        sys.exit(f"{path} was not cached")
    if any(get(each, path) in cached for each in visitors):
        sys.exit(f"{path} was still served after its purge")
    return millis


def fill(node, numbers):
    with visitor(node) as connection:
        for number in numbers:
            get(connection, f"/{number}?tag=many")


def run(options, cleanup):
    work = Path(cleanup.enter_context(tempfile.TemporaryDirectory()))
    sites.prepare(work)
    sites.run_nginx(sites.Server(cleanup, work, sites.ORIGIN_PORT, sites.ALL_CORES), f"""
        access_log off; default_type image/jpeg;
        server {{ listen {sites.ORIGIN_PORT}; expires 1d; add_header Cache-Tag $arg_tag; return 200 $request_id; }}""")
    # A checked hit would get a new body from the origin, and look like a miss.
    setup = partial(cluster.neurocache, setting="check-hits: off")
    nodes = cluster.start(setup, cleanup, work, range(8400, 8403), sites.ALL_CORES)
    visitors = [cleanup.enter_context(visitor(node)) for node in nodes]
    sites.print_head("purge", ["time until it is confirmed"])
    for kind in ("key", "tag"):
        times = []
        for number in range(2 * options.purges):
            path = f"/{kind}?tag={number}"
            selector = {"keys": ["https://localhost" + path]} if kind == "key" else {"tags": [str(number)]}
            times.append(purge_millis(nodes[number % len(nodes)], selector, visitors, path))
        percentiles = statistics.quantiles(times[options.purges:], n=100)
        sites.print_row(f"one {kind}", f"p50 {percentiles[49]:.1f} ms, p99 {percentiles[98]:.1f} ms")

    for connection in visitors:
        connection.close()  # The connection would time out during the fill. It reopens when it is used again.
    with ThreadPoolExecutor(FILL_CLIENTS) as clients:
        shares = [range(first, options.objects, FILL_CLIENTS) for first in range(FILL_CLIENTS)]
        list(clients.map(partial(fill, nodes[0]), shares))
    millis = purge_millis(nodes[0], {"tags": ["many"]}, visitors, "/0?tag=many")
    sites.print_row(f"a tag that matches {options.objects:,} objects", f"{millis:.1f} ms")


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("--purges", type=int, default=1000,
                        help="the number of timed purges of each kind, after as many for warm-up (default: 1000)")
    parser.add_argument("--objects", type=int, default=100_000,
                        help="the number of objects that the last purge matches (default: 100000)")
    options = parser.parse_args()
    os.environ["PATH"] += ":/usr/sbin"
    sites.run_isolated(partial(run, options))


if __name__ == "__main__":
    main()
