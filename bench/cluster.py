#!/usr/bin/env python3
"""Compares the cost of misses and peer hits in NeuroCache and nginx clusters.

Each nginx node accepts TLS connections and uses consistent hashing to forward every request to the
node that caches its URL. Clients request new 4 KB objects from the first node, and then request the
same objects twice from the last node. All nodes share one core, and their CPU times are added up.
JIT compilation time is subtracted, because several JVMs on one core take a long time to warm up.
Unlike in sites.py, the clusters alternate in whole rounds. Work between the steps is not counted.
The clients, the origin and the required packages are the same as for sites.py. Build the project
first. A full run takes about half an hour.
"""

import argparse
import contextlib
import http.client
import json
import os
import socket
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
from sites import CPU, FORWARDED, ORIGIN_PORT, ROOT, URL_NUMBERS, Ratio, Row, Server  # noqa: E402

LOAD = Row("cluster", "fill", "4k", 250, clients=16)
TIMED_REQUESTS = 50
# The name of each step, and the index of the node that receives its requests.
STEPS = [("miss", 0), ("first hit", -1), ("second hit", -1)]


def neurocache(nodes):
    members = [{"id": number, "raft": f"127.0.0.1:{node.port + 100}", "edge": f"127.0.0.1:{node.port + 200}"}
               for number, node in enumerate(nodes, 1)]
    for number, node in enumerate(nodes, 1):
        node.name = "NeuroCache"
        node.run(ROOT / "bin/neurod", "--id", number, "--data-dir", node.home / "data", "--slab-size", "1g",
                 "--config", node.file("nodes.yaml", json.dumps({"nodes": members})),
                 "--origins", sites.origins_file(node), "--limit=io-threads=1")
    deadline = time.monotonic() + 120
    while not all(map(is_ready, nodes)):
        if time.monotonic() > deadline:
            sys.exit(f"the cluster did not become ready:\n{(nodes[0].home / 'output').read_text()}")
        time.sleep(0.5)
        nodes[0].pin(sites.ALL_CORES)  # The warm-up moves the nodes back to one core.


def is_ready(node):
    """Returns whether a node serves the site, which it does only after all nodes have started."""
    with socket.socket() as probe:
        if probe.connect_ex(("127.0.0.1", node.port)) != 0:
            return False
    with contextlib.closing(http.client.HTTPConnection("127.0.0.1", node.port + 200, timeout=30)) as connection:
        connection.request("GET", "/health/ready")
        return connection.getresponse().status == 200


def nginx(nodes):
    if len(nodes) == 1:
        sites.nginx(nodes[0])
        return
    caches = "".join(f"server 127.0.0.1:{node.port + 100};" for node in nodes)
    for node in nodes:
        node.name = "nginx " + sites.version("nginx", "-v")
        sites.run_nginx(node, f"""
            access_log {node.home}/access.log combined buffer=64k flush=1s;
            {sites.nginx_cache(node, "1g")}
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
        node.groups = nodes[0].groups  # Every node then reports the CPU time of the whole cluster.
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
            if response.status != 200 or len(response.read()) != sites.SIZES[LOAD.size]:
                sys.exit(f"{node.name}: a request failed with status {response.status}")
    return statistics.median(times)


def measure(nodes, source):
    """Runs all steps with new objects. Returns the CPU time, time to first byte and origin requests of each step."""
    load = replace(LOAD, batch=next(URL_NUMBERS))
    timed = [next(URL_NUMBERS) for _ in range(TIMED_REQUESTS)]
    results = []
    for _, index in STEPS:
        costs = sites.measure(load, nodes[index], source)
        results.append((costs[CPU], first_byte_micros(nodes[index], timed), costs[FORWARDED]))
        time.sleep(0.05)  # Let the origin log the timed requests, so that they do not count toward the next step.
    return results


def comparison(ours, theirs):
    return f"{statistics.median(ours):,.0f} / {statistics.median(theirs):,.0f}", str(Ratio.of(ours, theirs))


def run(options, cleanup):
    work = Path(cleanup.enter_context(tempfile.TemporaryDirectory()))
    sites.prepare(work)
    first, second, *_ = sites.CORES
    os.sched_setaffinity(0, {second})
    source = Server(cleanup, work, ORIGIN_PORT, second)
    sites.origin(source)
    sites.print_head("nodes", ["request", "CPU µs, NeuroCache / nginx", "ratio", "first byte, µs", "ratio",
                               "origin requests"])
    ports = iter(range(8400, 8500))
    for size in options.nodes:
        with contextlib.ExitStack() as running:
            clusters = [start(setup, running, work, [next(ports) for _ in range(size)], first)
                        for setup in (neurocache, nginx)]
            sites.warm_up(clusters[0][0], partial(measure, clusters[0], source), options.warm_up)
            by_first_node = {nodes[0]: nodes for nodes in clusters}
            results = sites.alternate(list(by_first_node), options.rounds,
                                      lambda node: measure(by_first_node[node], source))
        for step, (name, _) in enumerate(STEPS):
            ours, theirs = (zip(*(each[step] for each in rounds)) for rounds in results.values())
            cpu, first_byte, forwarded = zip(ours, theirs)
            sites.print_row(str(size), name, *comparison(*cpu), *comparison(*first_byte),
                            " / ".join(f"{statistics.mean(each):.2f}" for each in forwarded))


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("--nodes", type=int, nargs="+", default=[1, 3, 5], help="the cluster sizes (default: 1 3 5)")
    parser.add_argument("--rounds", type=int, default=6, help="the number of rounds (default: 6)")
    parser.add_argument("--warm-up", type=int, default=30, metavar="ROUNDS",
                        help="the maximum number of warm-up rounds for NeuroCache (default: 30)")
    options = parser.parse_args()
    if options.rounds < sites.MIN_ROUNDS:
        parser.error(f"--rounds must be at least {sites.MIN_ROUNDS}")
    os.environ["PATH"] += ":/usr/sbin"
    sites.run_isolated(partial(run, options))


if __name__ == "__main__":
    main()
