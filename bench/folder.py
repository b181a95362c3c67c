#!/usr/bin/env python3
"""Compares a node with nginx when both serve the same folder.

    bench/folder.py [--rounds N] [--bin DIRECTORY] [--before DIRECTORY]

Each server runs on one core, and h2load runs on another. The files are in the page cache. The script needs nginx,
h2load, openssl, ip, and 2 GiB of temporary disk space.
"""

import argparse
import os
import statistics
import sys
import tempfile
import time
from dataclasses import dataclass
from functools import partial
from pathlib import Path

sys.dont_write_bytecode = True
import sites  # noqa: E402
from launcher import is_listening  # noqa: E402

SMALL_FILES = 10_000
LARGE_BYTES = 2 << 30
PORT_OFFSETS = {"https": 0, "http": 10}
# A node looks at a file again if its copy is older than this.
EXPIRY_SECONDS = 1


@dataclass(frozen=True)
class Row:
    name: str
    scheme: str
    files: list
    requests: int
    connections: int = 1


ROWS = [
    Row("One popular file of 4 KB, HTTPS, CPU µs", "https", ["0.jpg"], 50_000, 32),
    Row("10,000 rarely requested files of 4 KB, HTTPS, CPU µs", "https",
        [f"{number}.jpg" for number in range(SMALL_FILES)], SMALL_FILES),
    Row("A file of 2 GiB, HTTPS, MB/s", "https", ["large.bin"], 1),
    Row("A file of 2 GiB, HTTP, MB/s", "http", ["large.bin"], 1),
]


def create_files(folder):
    for number in range(SMALL_FILES):
        (folder / f"{number}.jpg").write_bytes(os.urandom(4 << 10))
    block = os.urandom(1 << 20)
    with open(folder / "large.bin", "wb") as file:
        file.writelines([block] * (LARGE_BYTES // len(block)))
    os.sync()


def neurocache(server, name, directory):
    server.name = name
    site = {"origin": f"{server.work}/files", "http": "serve",
            "cert": f"{server.work}/cert.pem", "key": f"{server.work}/key.pem"}
    listeners = [{scheme: f"127.0.0.1:{server.port + offset}"} for scheme, offset in PORT_OFFSETS.items()]
    node = server.node("--slab-size", "1g", origins={"sites": {"localhost": site}, "listen": listeners},
                       neurod=directory / "neurod")
    node.launch(partial(is_listening, server.port))
    sites.warm_up(server, lambda: [measure(row, server) for row in ROWS], 15)


def nginx(server):
    server.name = "nginx"
    sites.run_nginx(server, f"""
        access_log off; sendfile on; tcp_nopush on; output_buffers 2 256k;
        server {{
            listen {server.port} ssl; listen {server.port + PORT_OFFSETS["http"]}; root {server.work}/files;
            ssl_protocols TLSv1.3; ssl_certificate {server.work}/cert.pem; ssl_certificate_key {server.work}/key.pem;
        }}""")


def measure(row, server):
    """Returns the throughput of a single download, or else the CPU time per request."""
    site = f"{row.scheme}://127.0.0.1:{server.port + PORT_OFFSETS[row.scheme]}"
    urls = server.file("urls", "".join(f"{site}/{name}\n" for name in row.files))
    if len(row.files) > 1:
        time.sleep(EXPIRY_SECONDS)
    cpu, start = server.counters()[sites.CPU], time.monotonic()
    report = sites.output(
        "taskset", "-c", str(sites.CORES[1]), "h2load", "--h1", f"-n{row.requests}", f"-c{row.connections}", f"-i{urls}",
        "--tls13-ciphers=TLS_AES_128_GCM_SHA256", *(f"--header={field}" for field in sites.BROWSER))
    seconds = time.monotonic() - start
    if f" {row.requests} succeeded" not in report or f" {row.requests} 2xx" not in report:
        sys.exit(f"{server.name}, {row.name}: requests failed\n{report}")
    return LARGE_BYTES / seconds / 1e6 if row.requests == 1 else (server.counters()[sites.CPU] - cpu) / row.requests


def run(options, cleanup):
    work = Path(cleanup.enter_context(tempfile.TemporaryDirectory()))
    sites.prepare(work)
    create_files(work / "files")
    builds = {"NeuroCache": options.bin, "before": options.before}
    setups = [partial(neurocache, name=name, directory=path) for name, path in builds.items() if path]
    servers = []
    for port, setup in enumerate([*setups, nginx], 8443):
        servers.append(sites.Server(cleanup, work, port, sites.CORES[0]))
        setup(servers[-1])
    sites.print_head("Median", [*(server.name for server in servers), "Ratio to nginx"])
    for row in ROWS:
        results = sites.alternate(servers, options.rounds, partial(measure, row))
        sites.print_row(row.name, *(f"{statistics.median(each):,.1f}" for each in results.values()),
                        str(sites.Ratio.of(results["NeuroCache"], results["nginx"])))


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--rounds", type=int, default=8, help="the number of measurements per row (default: 8)")
    options = sites.parse_options(parser)
    sites.run_isolated(partial(run, options), [options.bin, options.before])


if __name__ == "__main__":
    main()
