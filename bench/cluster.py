#!/usr/bin/env python3
"""Compares the cost of misses and peer hits in NeuroCache and nginx clusters.

Each nginx node accepts TLS connections and uses consistent hashing to forward every request to the
node that caches its URL. NeuroCache runs one cluster for each peer transport. Clients request new
objects of 4 KB and 1 MB from the first node, and then request the same objects three times from
the last node. NeuroCache keeps a peer's object on the second of these requests, so the third is a
local hit. The traffic column shows this: it is about 1 if a body crosses the network only once.

All nodes share one core, and their CPU times are added up. JIT compilation time is subtracted,
because several JVMs on one core take a long time to warm up. Unlike in sites.py, the clusters
alternate in whole rounds. Work between the steps is not counted, and no cache fills up.

The clients, the origin and the required packages are the same as for sites.py. A run takes about
five minutes, and --before adds about three.
"""

import argparse
import contextlib
import http.client
import os
import ssl
import statistics
import sys
import tempfile
import time
from dataclasses import replace
from functools import partial
from pathlib import Path

sys.dont_write_bytecode = True
import sites  # noqa: E402
from launcher import NEUROD, form_cluster, is_listening  # noqa: E402
from sites import CPU, FORWARDED, JIT, ORIGIN_PORT, THROUGHPUT, URL_NUMBERS, Ratio, Row, Server  # noqa: E402

SMALL = Row("4 KB", "fill", "4k", 100, clients=16)
LARGE = Row("1 MB", "fill", "1m", 12, clients=4, measures_throughput=True)
CACHE_MEBIBYTES_PER_ROUND = 100
TIMED_REQUESTS = 50
FIRST_BYTE = "first byte, µs"
TRANSPORTS = {"http3": "HTTP/3", "tcp": "TCP"}
# The name of each step, and the index of the node that receives its requests.
STEPS = {"miss": 0, "first at another node": -1, "second": -1, "third": -1}


def neurocache(servers, name="NeuroCache", neurod=NEUROD, options=(), cache_size="1g", setting=""):
    nodes = [server.node(*options, "--slab-size", cache_size, "--limit=io-threads=1",
                         origins=sites.origins(server, setting), neurod=neurod) for server in servers]
    form_cluster(nodes)
    for server, node in zip(servers, nodes):
        server.name = name
        node.spawn()
    time.sleep(0.5)  # Let each JVM count its cores first.
    servers[0].pin(sites.ALL_CORES)  # The warm-up moves the nodes back to one core.
    wait_until_ready(servers, nodes)


def wait_until_ready(servers, nodes):
    """Waits until every node serves the site, which it does only after all nodes have started."""
    for server, node in zip(servers, nodes):
        node.wait_until(lambda: is_listening(server.port) and node.is_ready())


def nginx(nodes, cache_size):
    caches = "".join(f"server 127.0.0.1:{node.port + 100};" for node in nodes)
    for node in nodes:
        node.name = "nginx " + sites.version("nginx", "-v")
        sites.run_nginx(node, f"""
            access_log {node.home}/access.log combined buffer=64k flush=1s;
            {sites.nginx_cache(node, cache_size)}
            proxy_http_version 1.1; proxy_set_header Connection ""; proxy_set_header Host $host;
            proxy_set_header X-Forwarded-For $proxy_add_x_forwarded_for;
            upstream origin {{ server 127.0.0.1:{ORIGIN_PORT}; keepalive 256; keepalive_requests 1000000; }}
            upstream caches {{ hash $request_uri consistent; {caches} keepalive 256; keepalive_requests 1000000; }}
            ssl_certificate {node.work}/cert.pem; ssl_certificate_key {node.work}/key.pem;
            ssl_protocols TLSv1.3; proxy_ssl_protocols TLSv1.3;
            server {{ listen {node.port} ssl; location / {{ proxy_pass https://caches; }} }}
            server {{ listen {node.port + 100} ssl; location / {{ proxy_pass http://origin; proxy_cache all; }} }}""")


def start(setup, cleanup, work, ports, core):
    nodes = [Server(cleanup, work, port, core) for port in ports]
    for node in nodes:
        node.programs = nodes[0].programs  # Every node then reports the CPU time of the whole cluster.
    setup(nodes)
    return nodes


def first_byte_micros(node, numbers):
    """Returns the median time to the response headers for a single client on an open connection."""
    tls = ssl.create_default_context(cafile=node.work / "cert.pem")
    times = []
    with contextlib.closing(http.client.HTTPSConnection("localhost", node.port, timeout=30, context=tls)) as client:
        client.connect()
        for number in numbers:
            began = time.perf_counter()
            client.request("GET", f"/fill/4k?{number}", headers={"Host": "localhost"})
            response = client.getresponse()
            times.append((time.perf_counter() - began) * 1e6)
            if response.status != 200 or len(response.read()) != sites.SIZES[SMALL.size]:
                sys.exit(f"{node.name}: a request failed with status {response.status}")
    return statistics.median(times)


def measure(nodes, source, loads):
    """Runs all steps with new objects, and returns the costs for each load and step."""
    results = {}
    for load in loads:
        batch = replace(load, batch=next(URL_NUMBERS))
        timed = [next(URL_NUMBERS) for _ in range(TIMED_REQUESTS)]
        for step, index in STEPS.items():
            results[load, step] = sites.measure(batch, nodes[index], source)
            if not load.measures_throughput:
                results[load, step][FIRST_BYTE] = first_byte_micros(nodes[index], timed)
                time.sleep(0.05)  # Let the origin log these requests, so that they do not count toward the next step.
    return results


def print_table(load, results, subjects):
    """Prints the costs of each cluster, and the ratios of the subjects' CPU times to those of the others."""
    def values(name, step, figure):
        return [each[load, step][figure] for each in results[name]]

    def medians(step, figure):
        return " / ".join(f"{statistics.median(values(name, step, figure)):,.0f}" for name in results)

    def means(step, figure, unit=1):
        return " / ".join(f"{statistics.mean(values(name, step, figure)) / unit:.2f}" for name in results)

    pairs = [(ours, theirs) for theirs in results if theirs not in subjects for ours in subjects]
    speed = THROUGHPUT if load.measures_throughput else FIRST_BYTE
    sites.print_head(f"{load.name}: {' / '.join(results)}",
                     [CPU, *map(" ÷ ".join, pairs), "plus JIT, µs", speed, "traffic ÷ body", FORWARDED])
    for step in STEPS:
        ratios = [str(Ratio.of(values(ours, step, CPU), values(theirs, step, CPU))) for ours, theirs in pairs]
        sites.print_row(step, medians(step, CPU), *ratios, medians(step, JIT), medians(step, speed),
                        means(step, "bytes sent", sites.SIZES[load.size]), means(step, FORWARDED))


def setups(options):
    """Returns the functions that start the clusters."""
    size = f"{(options.warm_up + options.rounds) * CACHE_MEBIBYTES_PER_ROUND}m"
    clusters = [partial(neurocache, name=TRANSPORTS[each], neurod=options.bin / "neurod",
                        options=["--peer-transport", each]) for each in options.transports]
    if options.before:
        clusters.append(partial(neurocache, name="before", neurod=options.before / "neurod"))
    return [partial(setup, cache_size=size) for setup in (*clusters, nginx)]


def run(options, cleanup):
    work = Path(cleanup.enter_context(tempfile.TemporaryDirectory()))
    sites.prepare(work)
    (work / "files" / LARGE.kind / LARGE.size).write_bytes(os.urandom(sites.SIZES[LARGE.size]))
    first, second, *_ = sites.CORES
    os.sched_setaffinity(0, {second})
    source = Server(cleanup, work, ORIGIN_PORT, second)
    sites.origin(source)
    ports, clusters = iter(range(8400, 8500)), {}
    # The code for large objects runs many times per request, so a few of them are enough to warm it up.
    warm_up = [SMALL, replace(LARGE, requests=3)]
    for setup in setups(options):
        nodes = start(setup, cleanup, work, [next(ports) for _ in range(options.nodes)], first)
        clusters[nodes[0]] = nodes
        sites.warm_up(nodes[0], partial(measure, nodes, source, warm_up), options.warm_up)
    results = sites.alternate(list(clusters), options.rounds,
                              lambda node: measure(clusters[node], source, [SMALL, LARGE]))
    for load in SMALL, LARGE:
        print_table(load, results, [TRANSPORTS[each] for each in options.transports])


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("--nodes", type=int, default=3, help="the number of nodes in each cluster (default: 3)")
    parser.add_argument("--transports", nargs="+", default=list(TRANSPORTS), choices=TRANSPORTS,
                        help="the peer transports to measure (default: both)")
    parser.add_argument("--rounds", type=int, default=5, help="the number of rounds (default: 5)")
    parser.add_argument("--warm-up", type=int, default=12, metavar="ROUNDS",
                        help="the maximum number of warm-up rounds for each cluster (default: 12)")
    options = sites.parse_options(parser)
    if options.nodes < 2:
        parser.error("--nodes must be at least 2; sites.py measures a single node")
    sites.run_isolated(partial(run, options), [options.bin, options.before])


if __name__ == "__main__":
    main()
