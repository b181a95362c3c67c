#!/usr/bin/env python3
"""Measures what a single node costs when it is idle, when it restarts, when it is fully loaded, and afterward.

  idle      CPU time and wakeups of each thread in the node's second minute, and its memory
  restart   the time from launching neurod to the first cache hit over TLS
  load      throughput, latency and memory of the key-value store with 10,000 connected clients
  burst     the node's memory before a heavy load, and in each of the ten minutes after it

The node serves one site with TLS and an access log, unless --no-site is given. It caches one object and
is then restarted before each measurement. The results are printed as Markdown tables.

The script requires Linux and openssl, and h2load for the burst. The load measurement also needs a hard
limit of 20,000 open files. It lowers max-connections to 400, which frees enough file descriptors for
the key-value clients.
Clients that fall behind schedule skip puts during the warm-up, but never during the measurement.

To measure a node as the packages run it, build it and create its AOT cache first:

  ./mvnw -pl neurod,bench -am -DskipTests package && bin/make-aot-cache
"""

import argparse
import collections
import contextlib
import http.client
import http.server
import os
import re
import signal
import ssl
import statistics
import subprocess
import sys
import threading
import time
from pathlib import Path

sys.dont_write_bytecode = True
import launcher  # noqa: E402
from launcher import ROOT  # noqa: E402

IDLE_SECONDS = 60
CLIENTS = 10_000
LARGE_BYTES = 1 << 20


class Origin(http.server.BaseHTTPRequestHandler):
    """Responds to every request with an image that may be cached for a day."""

    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def do_GET(self):
        size = LARGE_BYTES if self.path.startswith("/large") else 1024
        self.send_response(200)
        self.send_header("Cache-Control", "max-age=86400")
        self.send_header("Content-Type", "image/png")
        self.send_header("Content-Length", str(size))
        self.end_headers()
        self.wfile.write(bytes(size))

    def log_message(self, *_):
        """Keeps the access log out of the results."""


class Node(launcher.Node):
    """A node that serves one site with TLS, and keeps its data directory between runs."""

    def __init__(self, options, origin_port):
        super().__init__("--slab-size", "1g", "--drain-delay", "0s", *["--origins", "origins.yaml"] * options.has_site,
                         ports=(options.port + 1, options.port + 2), neurod=options.bin / "neurod")
        self.site_port, self.common_command, work = options.port, self.command, self.home
        self.has_site = options.has_site
        subprocess.run(
            ["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes",
             "-subj", "/CN=localhost", "-addext", "subjectAltName=DNS:localhost", "-days", "90",
             "-keyout", work / "key.pem", "-out", work / "cert.pem"], check=True, capture_output=True)
        self.tls = ssl.create_default_context(cafile=work / "cert.pem")
        self.write("origins.yaml", f"""
            sites:
              - hosts: localhost
                origin: http://127.0.0.1:{origin_port}
                cert: {work}/cert.pem
                key: {work}/key.pem
            listen: [{{ https: "127.0.0.1:{self.site_port}" }}]""")

    @contextlib.contextmanager
    def running(self, *arguments, java_options=""):
        """Starts the node, waits for its first cache hit if it has a site, and stops it gracefully afterward."""
        self.command = [*self.common_command, *arguments]
        self.env["NEURO_JAVA_OPTS"] = f"{os.environ.get('NEURO_JAVA_OPTS', '')} {java_options}"
        self.launch(self.serves_hit if self.has_site else None)
        yield
        self.stop()

    def serves_hit(self):
        client = http.client.HTTPSConnection("localhost", self.site_port, context=self.tls, timeout=120)
        with contextlib.closing(client):
            try:
                client.request("GET", "/image.png")
            except ConnectionRefusedError:
                return False
            response = client.getresponse()
            return len(response.read()) == 1024 and "; hit" in response.getheader("Cache-Status", "")

    def cpu_seconds(self):
        """Returns the process's CPU time, including that of threads that have ended."""
        clock = (~self.process.pid << 3) | 2  # This is the ID that clock_getcpuclockid(3) returns on Linux.
        return time.clock_gettime(clock)

    def threads(self):
        """Returns the CPU seconds and the number of wakeups so far, both keyed by thread name and ID."""
        seconds, wakeups = collections.Counter(), collections.Counter()
        for task in Path(f"/proc/{self.process.pid}/task").iterdir():
            with contextlib.suppress(FileNotFoundError, ProcessLookupError):  # The thread may have just ended.
                key = (task / "comm").read_text().strip(), task.name
                seconds[key] = int((task / "schedstat").read_text().split()[0]) / 1e9
                wakeups[key] = status_field(task, "voluntary_ctxt_switches")
        return seconds, wakeups

    def anonymous_mb(self):
        return status_field(Path(f"/proc/{self.process.pid}"), "RssAnon") * 1024 / 1e6


def status_field(process, name):
    return int(re.search(rf"^{name}:\s*(\d+)", (process / "status").read_text(), re.MULTILINE)[1])


def jdk_tool(name):
    return Path(subprocess.check_output([ROOT / "bin/find-jdk"], text=True).strip(), "bin", name)


def print_table(head, rows):
    print()
    for row in [head, ["---"] * len(head), *rows]:
        print("|", " | ".join(row), "|", flush=True)


def idle(node, _):
    with node.running():
        time.sleep(IDLE_SECONDS)
        before, cpu = node.threads(), node.cpu_seconds()
        time.sleep(IDLE_SECONDS)
        cpu, after, memory = node.cpu_seconds() - cpu, node.threads(), node.anonymous_mb()
    seconds, wakeups = after[0] - before[0], after[1] - before[1]
    rows = [("all", cpu, wakeups.total()), *((key[0], used, wakeups[key]) for key, used in seconds.most_common())]
    print_table(["thread", "% of a core", "wakeups per second"],
                [[name, f"{used * 100 / IDLE_SECONDS:.3f}", f"{count / IDLE_SECONDS:.1f}"] for name, used, count in rows])
    print(f"\nThe idle node uses {memory:.0f} MB of anonymous memory.")


def restart(node, options):
    rounds = []
    for _ in range(options.rounds):
        began = time.monotonic()
        with node.running():
            rounds.append((time.monotonic() - began, node.cpu_seconds()))
            time.sleep(1)  # Let the node finish starting, so that it stops gracefully.
    print_table(["time to first hit, s", "min", "median", "max"],
                [[name, *(f"{pick(values):.2f}" for pick in (min, statistics.median, max))]
                 for name, values in zip(["elapsed time", "CPU time"], zip(*rounds))])


def load_generator(node, **settings):
    # Give the load generator a large young generation, because its GC pauses count as server latency.
    return [jdk_tool("java"), "-XX:+UseSerialGC", "-Xms1g", "-Xmx1g", "-Xmn900m", "-XX:+AlwaysPreTouch",
            "--enable-native-access=ALL-UNNAMED", "-cp", ROOT / "bench/target/bench/lib/*",
            "io.neurocache.bench.LoadGenerator", "target=neuro", f"server=127.0.0.1:{node.raft_port}", "op=put",
            "keys=20000", f"pids={node.process.pid}", *(f"{name}={value}" for name, value in settings.items())]


def load(node, options):
    with node.running("--limit", "max-connections=400",
                      java_options="-XX:NativeMemoryTracking=summary" if options.owners else ""):
        pace = {"inflight": options.in_flight} if options.in_flight else {"rate": options.rate}
        command = load_generator(node, connections=options.writers, silent=CLIENTS - options.writers,
                                 warmup=options.warm_up, seconds=options.seconds, **pace)
        memory, owners = [], ""
        with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as clients:
            while clients.poll() is None:
                memory.append(node.anonymous_mb())
                if options.owners and len(memory) == options.warm_up + options.seconds:
                    jcmd = [jdk_tool("jcmd"), str(node.process.pid), "VM.native_memory"]
                    owners = subprocess.check_output(jcmd, text=True)
                time.sleep(1)
            result = dict(field.split("=") for field in clients.stdout.read().split())
    if clients.returncode != 0:
        sys.exit(f"the load generator failed; {CLIENTS} clients need a limit on open files (ulimit -Hn) of 20000")
    measured = memory[-options.seconds - 1:-1]
    print_table(["clients", "writing", "puts per second", "errors", "p50, ms", "p99, ms", "CPU per put, µs",
                 "anonymous MB, median", "anonymous MB, most"],
                [[str(CLIENTS), str(options.writers), *(result[name] for name in ("ops_s", "errors", "p50_ms", "p99_ms", "cpu_us")),
                  f"{statistics.median(measured):.0f}", f"{max(measured):.0f}"]])
    if owners:
        sizes = collections.Counter({name: int(kib) * 1024 / 1e6 for name, kib in
                                     re.findall(r"^- *(.+) \(reserved=\d+KB, committed=(\d+)KB", owners, re.MULTILINE)})
        print_table(["owner", "committed MB"], [[name, f"{size:.1f}"] for name, size in sizes.most_common() if size >= 0.5])


def visitors(node: Node, name: str, paths: list[str], *options: str) -> launcher.Program:
    """Returns a program that keeps requesting the paths from the node's site in turn."""
    urls = node.write(name, "".join(f"https://localhost:{node.site_port}{path}\n" for path in paths))
    # With a duration instead of a number of requests, h2load may never end if a connection is slow to open.
    return launcher.Program("h2load", f"--connect-to=127.0.0.1:{node.site_port}", f"-i{urls}", "-n100000000", *options,
                            log=node.home / f"{name}.log")


def burst(node: Node, options: argparse.Namespace) -> None:
    loads = {"hits on 1,000 connections": (["/image.png"], "-c1000", "-m10"),
             "hits of 1 MiB": (["/large.png"], "-c200", "-m4"),
             "misses": ([f"/{number}.png" for number in range(100_000)], "-m32")}

    def note(moment: str) -> None:
        print(f"| {moment} | {node.anonymous_mb():.0f} |", flush=True)

    print_table(["moment", "anonymous MB"], [])
    with node.running(), visitors(node, "steady", ["/image.png"], f"--rps={options.steady}", "-m100") as steady:
        if options.steady:
            steady.spawn()
        time.sleep(IDLE_SECONDS)
        note("before")
        for name, (paths, *settings) in loads.items():
            with visitors(node, "burst", paths, *settings) as clients:
                clients.spawn()
                time.sleep(options.burst_seconds)
                if clients.process.poll() is not None:
                    sys.exit(f"h2load has ended early:\n{clients.output()}")
            note(f"after {name}")
        subprocess.run(load_generator(node, connections=100, silent=1000, warmup=0, seconds=options.burst_seconds),
                       check=True, stdout=subprocess.DEVNULL)
        note("after puts")
        for minute in range(1, 11):
            time.sleep(60)
            note(f"minute {minute}")


def main():
    measurements = {each.__name__: each for each in (idle, restart, load, burst)}
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("names", nargs="+", choices=measurements, help="the measurements to run")
    parser.add_argument("--bin", type=Path, default=ROOT / "bin", help="the directory that contains neurod (default: this clone's bin)")
    parser.add_argument("--port", type=int, default=22100, help="the first of the node's three ports (default: 22100)")
    parser.add_argument("--rounds", type=int, default=9, help="restart: the number of restarts (default: 9)")
    parser.add_argument("--rate", type=int, default=101_000, help="load: puts per second (default: 101000)")
    parser.add_argument("--in-flight", type=int, metavar="PUTS", help="load: instead of a fixed rate, each writer keeps this many puts in flight")
    parser.add_argument("--writers", type=int, default=100, help="load: how many of the clients send puts (default: 100)")
    parser.add_argument("--warm-up", type=int, default=40, metavar="SECONDS", help="load: the length of the warm-up (default: 40)")
    parser.add_argument("--seconds", type=int, default=30, help="load: how many seconds to measure for (default: 30)")
    parser.add_argument("--owners", action="store_true", help="load: break memory usage down by component, which adds some overhead")
    parser.add_argument("--no-site", action="store_false", dest="has_site", help="idle, load: run the node without a site")
    parser.add_argument("--burst-seconds", type=int, default=10, metavar="SECONDS", help="burst: the length of each of the four loads (default: 10)")
    parser.add_argument("--steady", type=int, default=300, metavar="RATE", help="burst: hits per second before and after the load (default: 300)")
    options = parser.parse_args()
    if not options.has_site and {"restart", "burst"} & set(options.names):
        parser.error("restart and burst need a site")
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))
    origin = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Origin)
    threading.Thread(target=origin.serve_forever, daemon=True).start()
    for name in options.names:
        with Node(options, origin.server_port) as node:
            with node.running():
                time.sleep(1)  # The first run only creates the data directory and caches the object.
            measurements[name](node, options)


if __name__ == "__main__":
    main()
