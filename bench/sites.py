#!/usr/bin/env python3
"""Compares the CPU time per request of NeuroCache, nginx, Varnish and Caddy, each serving a website.

Every server uses TLS, an access log and default settings. Up to 32 clients connect from separate
addresses and send typical browser headers. The server runs on the first core, and the clients and
the origin run on the second, all inside a dedicated network namespace. A minimal Netty server
(BareNetty.java) shows how much of NeuroCache's cost comes from its network library.

The speed of a shared machine changes from second to second, so the servers take turns every 25 ms
within each round. Each ratio is calculated from the pairs of measurements in the same round, with a
95% confidence interval. The CPU times, the ratios and the chart exclude JIT compilation, because it
happens in bursts that would hide small differences. A separate column shows NeuroCache's JIT time.
Work that a server defers until after a round is not counted, and no cache fills up (see full.py).

The results are printed as Markdown tables, along with counts per request, startup time, idle cost
and latency. Counting system calls and instructions requires perf and root privileges. A full run
takes about half an hour. A missing or outdated AOT cache is created first, unless NEURO_AOT=never.

On Debian: apt install nginx varnish hitch caddy nghttp2-client ngtcp2-client openssl iproute2 linux-perf
"""

import argparse
import contextlib
import itertools
import math
import os
import random
import re
import shutil
import signal
import socket
import statistics
import subprocess
import sys
import tempfile
import time
from dataclasses import dataclass, replace
from functools import partial
from html import escape
from pathlib import Path

sys.dont_write_bytecode = True
from launcher import NEUROD, ROOT, Node, Program, is_listening  # noqa: E402

ORIGIN_PORT = 9000
CORES = sorted(os.sched_getaffinity(0))
ALL_CORES = ",".join(map(str, CORES))
SIZES = {"1k": 1 << 10, "4k": 4 << 10, "64k": 64 << 10, "1m": 1 << 20, "10m": 10 << 20}
BROWSER = [
    ":authority: localhost",
    "user-agent: Mozilla/5.0 (X11; Linux x86_64; rv:140.0) Gecko/20100101 Firefox/140.0",
    "accept: image/avif,image/webp,image/png,image/svg+xml,image/*;q=0.8,*/*;q=0.5",
    "accept-language: en-US,en;q=0.5",
    "accept-encoding: gzip, deflate, br, zstd",
    "referer: https://localhost/",
    "sec-fetch-dest: image",
    "sec-fetch-mode: no-cors",
    "sec-fetch-site: same-origin",
]


@dataclass(frozen=True)
class Row:
    name: str
    kind: str  # hit, uncacheable, off (caching disabled) or fill (a miss that is stored)
    size: str
    requests: int  # the number of requests per client and round
    protocol: str = "h1"
    streams: int = 1
    clients: int = 32  # each client has its own address
    connections: int = 1  # the number of concurrent connections per client
    urls: int = 1  # the number of URLs, which clients pick from with a Zipf distribution
    uploads: bool = False
    reconnects: bool = False
    measures_throughput: bool = False
    batch: int | None = None  # identifies a set of initially uncached URLs so that they can be requested again


ROWS = [
    Row("hit, 1 KB", "hit", "1k", 500),
    Row("hit, 64 KB", "hit", "64k", 150),
    Row("hit, 10 MB", "hit", "10m", 5, clients=8),
    Row("hit, 4 KB, 6,600 URLs", "hit", "4k", 500, urls=100_000),
    Row("hit, 1 KB, new connection", "hit", "1k", 30, clients=16, reconnects=True),
    Row("HTTP/2 hit, 1 KB, one stream", "hit", "1k", 400, "h2"),
    Row("HTTP/2 hit, 1 KB, ten streams", "hit", "1k", 800, "h2", 10),
    Row("HTTP/2 hit, 1 KB, ten streams, one address", "hit", "1k", 25_600, "h2", 10, clients=1, connections=32),
    Row("HTTP/2 hit, 64 KB, ten streams", "hit", "64k", 100, "h2", 10),
    Row("HTTP/3 hit, 1 KB, many streams", "hit", "1k", 2000, "h3", clients=8),
    Row("HTTP/3 hit, 64 KB, many streams", "hit", "64k", 250, "h3", clients=4),
    Row("uncacheable, 4 KB", "uncacheable", "4k", 200),
    Row("cache off, 64 KB", "off", "64k", 100),
    Row("upload, 1 MB", "off", "1m", 20, clients=8, uploads=True),
    Row("miss that is stored, 4 KB", "fill", "4k", 150),
]
LATENCY = "p99 of hits at half of the peak rate"
LATENCY_SECONDS = 3
CPU = "CPU µs"
JIT = "JIT µs"
FORWARDED = "origin requests"
THROUGHPUT = "MB/s"
COUNTS = ["system calls", "wake-ups", "packets", "native calls", "bytes allocated", "instructions"]
PERF_EVENTS = {"raw_syscalls:sys_enter": "system calls", "instructions": "instructions"}
MIN_ROUNDS = 3
TURN_SECONDS = 0.025
ROUND_TIMEOUT_SECONDS = 300
SETTLED_COMPILER_SHARE = 0.03
IDLE_SECONDS = 60
URL_NUMBERS = itertools.count()


def output(*command):
    done = subprocess.run(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
    return done.stdout


def version(*command):
    return re.search(r"\d+\.\d+", output(*command))[0]


class Server:
    """A server's processes, which are pinned to a core and killed when the benchmark ends."""

    def __init__(self, cleanup, work, port, core, env=None):
        self.cleanup, self.work, self.port, self.core, self.env = cleanup, work, port, core, env or {}
        self.home = work / str(port)
        self.home.mkdir()
        self.programs = []
        self.name = ""
        self.has_cache, self.has_h3, self.has_jit = True, False, False
        self.max_rounds = math.inf
        self.agent_port = None
        self.wake_ups_by_thread = {}
        self.compiler_nanos_by_thread = {}

    def file(self, name, text):
        (self.home / name).write_text(text)
        return self.home / name

    def run(self, *command, port=None, **env):
        """Starts a program, and waits until it listens on the port, if one is given."""
        program = self.add(Program(*command, log=self.home / "output", env=self.env | env))
        program.launch(lambda: port is None or is_listening(port))

    def node(self, *options, **settings):
        """Returns a node that has not started yet. Its API port is 200 above the server's, and its Raft port 100."""
        return self.add(Node(*options, ports=(self.port + 200, self.port + 100), **settings))

    def add(self, program):
        program.prefix = ["taskset", "-c", self.core]
        self.programs.append(self.cleanup.enter_context(program))
        self.cleanup.callback(program.kill)
        return program

    def pids(self):
        pids, sessions = [], {program.process.pid for program in self.programs}
        for pid in map(int, filter(str.isdigit, os.listdir("/proc"))):
            with contextlib.suppress(ProcessLookupError):  # The process may have just exited.
                if os.getsid(pid) in sessions:
                    pids.append(pid)
        return pids

    def pin(self, cores):
        for pid in self.pids():
            for thread in os.listdir(f"/proc/{pid}/task"):
                with contextlib.suppress(ProcessLookupError):  # The thread may have just exited.
                    os.sched_setaffinity(int(thread), map(int, str(cores).split(",")))

    def read(self, pattern):
        """Yields the contents of the files that match /proc/PID/<pattern> for all of the server's processes."""
        for pid in self.pids():
            for file in Path(f"/proc/{pid}").glob(pattern):
                with contextlib.suppress(FileNotFoundError, ProcessLookupError):  # The thread may have just exited.
                    yield file.read_text()

    def cpu_seconds(self):
        # This is the clock ID that clock_getcpuclockid(3) returns. The times in /proc advance only every 10 ms.
        return sum(time.clock_gettime(~pid << 3 | 2) for pid in self.pids())

    def compiler_seconds(self):
        """Returns the CPU time of the JIT compiler threads, including those that have since exited."""
        for stat in self.read("task/*/stat"):
            if "Compiler" in stat:
                thread = stat.split()[0]
                for times in self.read(f"task/{thread}/schedstat"):
                    self.compiler_nanos_by_thread[thread] = int(times.split()[0])
        return sum(self.compiler_nanos_by_thread.values()) / 1e9

    def wake_ups(self):
        """Returns the number of voluntary context switches, including those of threads that have since exited."""
        for status in self.read("task/*/status"):
            thread, switches = re.findall(r"^(?:Pid|voluntary_ctxt_switches):\s(\d+)", status, re.MULTILINE)
            self.wake_ups_by_thread[thread] = int(switches)
        return sum(self.wake_ups_by_thread.values())

    def counters(self):
        """Returns the current values of the counters that can be read without slowing the server down."""
        compiling = self.compiler_seconds()
        counters = {CPU: (self.cpu_seconds() - compiling) * 1e6, JIT: compiling * 1e6, "wake-ups": self.wake_ups()}
        if self.agent_port:
            with socket.create_connection(("127.0.0.1", self.agent_port), timeout=60) as agent:
                counters["native calls"], counters["bytes allocated"] = map(int, agent.makefile().read().split())
        return counters

    def anonymous_mb(self):
        return sum(int(re.search(r"Pss_Anon: *(\d+)", text)[1]) for text in self.read("smaps_rollup")) * 1024 / 1e6


def jdk_tool(name):
    return f"{output(ROOT / 'bin/find-jdk').strip()}/bin/{name}"


def attach_agent(server):
    """Loads JvmCounts.java into a Java server."""
    jar, classes = server.work / "agent.jar", server.work / "agent"
    if not jar.exists():
        manifest = server.file("manifest", "Agent-Class: JvmCounts\nCan-Retransform-Classes: true\n")
        subprocess.run([jdk_tool("javac"), "-d", classes, ROOT / "bench/JvmCounts.java"], check=True)
        subprocess.run([jdk_tool("jar"), "cfm", jar, manifest, "-C", classes, "."], check=True)
    server.agent_port = server.port + 300
    [program] = server.programs
    subprocess.run([jdk_tool("jcmd"), str(program.process.pid), "JVMTI.agent_load", jar, str(server.agent_port)],
                   check=True, stdout=subprocess.DEVNULL)


def run_nginx(server, http, evicts=False, program="nginx"):
    """Starts nginx. To evict objects, it needs a master process, which starts the cache manager."""
    home = server.home
    built = output(program, "-V")
    temporary = "".join(
        f"{kind}_temp_path {home}/{kind};"
        for kind in ("client_body", "proxy", "fastcgi", "scgi", "uwsgi")
        if f"without-http_{kind}" not in built)
    user = "user root root;" if os.geteuid() == 0 else ""
    variables = "".join(f"env {name};" for name in server.env)  # nginx removes all others from its environment.
    config = server.file("nginx.conf", f"""
        daemon off; master_process {"on" if evicts else "off"}; pid {home}/pid; {user} {variables}
        events {{ worker_connections 4096; }}
        http {{
            {temporary} keepalive_requests 1000000; open_file_cache max=1000; client_max_body_size 0;
            {http}
        }}""")
    server.run(program, "-e", "stderr", "-p", home, "-c", config, port=server.port)


def nginx_cache(server, size):
    """Creates nginx's cache directories, and returns the directive that configures the cache.

    nginx would otherwise create its 4,096 directories during the measurement, which a long-running server never does.
    """
    for first, second in itertools.product(range(16), range(256)):
        (server.home / f"cache/{first:x}/{second:02x}").mkdir(parents=True)
    return (f"proxy_cache_path {server.home}/cache levels=1:2 keys_zone=all:64m max_size={size} inactive=1d"
            " use_temp_path=off;")


def origin(server):
    run_nginx(server, f"""
        default_type image/jpeg; sendfile on;
        server {{
            listen {ORIGIN_PORT}; root {server.work}/files;
            location /hit/ {{ expires 1d; }}
            location /fill/ {{ expires 1d; }}
            location /uncacheable/ {{ add_header Cache-Control private; }}
            # Proxy the upload back to this server, because nginx otherwise responds without reading the whole
            # request body.
            location = /off/1m {{
                client_body_buffer_size 2m; proxy_pass_request_body off; proxy_set_header Content-Length "";
                proxy_method GET; proxy_pass http://127.0.0.1:{ORIGIN_PORT}/received;
            }}
            location = /received {{ access_log off; empty_gif; }}
            access_log {server.home}/access.log combined buffer=64k flush=20ms;
        }}""")


def origins(server, setting=""):
    return f"""
        sites:
          - hosts: localhost
            origin: http://127.0.0.1:{ORIGIN_PORT}
            cert: {server.work}/cert.pem
            key: {server.work}/key.pem
            {setting}
            routes: [{{ path: "/off/**", cache: off }}]
        listen: [{{ https: "0.0.0.0:{server.port}" }}]"""


def neurocache(server, name="NeuroCache", neurod=NEUROD, options=(), cache_size="2g"):
    server.name, server.has_h3, server.has_jit = name, True, True
    node = server.node(*options, "--slab-size", cache_size, origins=origins(server), neurod=neurod)
    node.launch(partial(is_listening, server.port))


def nginx(server, cache_size="2g", evicts=False):
    server.name = "nginx " + version("nginx", "-v")
    server.has_h3 = "http_v3" in output("nginx", "-V")
    quic = f"listen {server.port} quic; quic_gso on;" if server.has_h3 else ""
    run_nginx(server, f"""
        access_log {server.home}/access.log combined buffer=64k flush=1s;
        {nginx_cache(server, cache_size)}
        upstream origin {{ server 127.0.0.1:{ORIGIN_PORT}; keepalive 256; keepalive_requests 1000000; }}
        server {{
            listen {server.port} ssl http2; {quic}
            ssl_certificate {server.work}/cert.pem; ssl_certificate_key {server.work}/key.pem;
            ssl_protocols TLSv1.3;
            proxy_http_version 1.1; proxy_set_header Connection ""; proxy_request_buffering off;
            proxy_set_header Host $host; proxy_set_header X-Forwarded-For $remote_addr;
            location / {{ proxy_pass http://origin; proxy_cache all; }}
            location /off/ {{ proxy_pass http://origin; }}
        }}""", evicts)


def netty(server):
    """Starts BareNetty.java with the same libraries and JVM options as neurod."""
    server.name, server.has_cache, server.has_h3, server.has_jit = "bare Netty", False, True, True
    classpath = ":".join(map(str, [server.home, *ROOT.glob("target/neurocache/lib/netty-*.jar")]))
    subprocess.run([jdk_tool("javac"), "-cp", classpath, "-d", server.home, ROOT / "bench/BareNetty.java"], check=True)
    server.run(jdk_tool("java"), f"@{ROOT}/bin/neurod.options", "-cp", classpath,
               "BareNetty", server.port, ORIGIN_PORT, server.work, port=server.port)


def varnish(server):
    """Starts Varnish, with hitch for TLS and varnishncsa for the access log. All three are measured."""
    server.name = "Varnish " + version("varnishd", "-V")
    server.max_rounds = MIN_ROUNDS
    inner, state = server.port + 100, server.home / "state"
    vcl = server.file("site.vcl", f"""vcl 4.1;
        backend default {{ .host = "127.0.0.1:{ORIGIN_PORT}"; }}
        sub vcl_recv {{ if (req.url ~ "^/off/") {{ return (pass); }} }}
        """)
    server.run("varnishd", "-F", "-j", "none", "-n", state, "-a", f"127.0.0.1:{inner},PROXY",
               "-f", vcl, "-s", "malloc,2g", "-p", "feature=+http2",
               "-p", "thread_pool_min=400", port=inner)
    server.run("varnishncsa", "-n", state, "-w", server.home / "access.log")
    pem = "".join((server.work / name).read_text() for name in ("key.pem", "cert.pem"))
    server.run("hitch", f"--frontend=[0.0.0.0]:{server.port}", f"--backend=[127.0.0.1]:{inner}",
               "--write-proxy-v2", "--alpn-protos=h2,http/1.1", "--backlog=1024",
               *(["--user=nobody"] if os.geteuid() == 0 else []),
               server.file("site.pem", pem), port=server.port)


def caddy(server):
    """Starts Caddy. It has no built-in cache, so it serves static files for the cache hit rows."""
    server.name = "Caddy " + version("caddy", "version")
    server.has_cache, server.has_h3, server.max_rounds = False, True, MIN_ROUNDS
    config = server.file("Caddyfile", f"""{{
            admin off
            auto_https off
        }}
        https://:{server.port} {{
            tls {server.work}/cert.pem {server.work}/key.pem
            log {{
                output file {server.home}/access.log
            }}
            root * {server.work}/files
            file_server /hit/*
            @others not path /hit/*
            reverse_proxy @others 127.0.0.1:{ORIGIN_PORT} {{
                transport http {{
                    keepalive_idle_conns_per_host 256
                }}
            }}
        }}""")
    home = str(server.home)
    server.run("caddy", "run", "--config", config, port=server.port,
               XDG_CONFIG_HOME=home, XDG_DATA_HOME=home)


PEERS = {each.__name__: each for each in (nginx, netty, varnish, caddy)}


def setups(options):
    """Returns the functions that start the servers. The first server is the baseline for comparisons."""
    ours = partial(neurocache, neurod=options.bin / "neurod")
    if options.loops:
        return [partial(ours, name=f"io-threads={count}", options=[f"--limit=io-threads={count}"]) for count in (1, 2)]
    before = [partial(neurocache, name="before", neurod=options.before / "neurod")] if options.before else []
    return [ours, *before, *(PEERS[name] for name in options.peers)]


def queries(row, number):
    """Returns the query strings that a client requests. For cache hits, they are the same in every round."""
    if row.batch is not None:
        return [f"?{row.batch}-{number}-{i}" for i in range(row.requests)]
    if row.kind == "fill":
        return [f"?{next(URL_NUMBERS)}" for _ in range(row.requests)]
    numbers = random.Random(number)
    return [f"?{int(row.urls ** numbers.random())}" for _ in range(row.requests)] if row.urls > 1 else [""]


def client(row, server, number):
    """Returns a client's command line. Each client connects to a different local address, which is also its source."""
    address, path = f"10.0.0.{number + 1}", f"/{row.kind}/{row.size}"
    if row.protocol == "h3":
        return ["gtlsclient", "--quiet", "--exit-on-all-streams-close", f"--nstreams={row.requests}",
                address, str(server.port), f"https://localhost{path}"]
    return ["h2load", f"-n{row.requests}", f"-m{row.streams}", "-w24", "-W24",
            "--tls13-ciphers=TLS_AES_128_GCM_SHA256", *(["--h1"] if row.protocol == "h1" else []),
            *([f"--data={server.work}/files{path}"] if row.uploads else []),
            *([f"-c{row.requests}", "--rate=1", "--rate-period=20ms"] if row.reconnects else [f"-c{row.connections}"]),
            *(["--log-file=/dev/stdout"] if row.measures_throughput else []),
            *(f"--header={field}" for field in BROWSER),
            *(f"https://{address}:{server.port}{path}{query}" for query in queries(row, number))]


class Clients:
    """The clients of one server in one round. They share a process group, and start out suspended."""

    def __init__(self, cleanup, row, server, core):
        self.row, self.server, self.processes = row, server, []
        cleanup.callback(self.kill)
        for number in range(row.clients):
            self.processes.append(subprocess.Popen(
                ["taskset", "-c", str(core), "sh", "-c", 'kill -STOP $$; exec "$@"', "sh", *client(row, server, number)],
                stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
                process_group=self.processes[0].pid if self.processes else 0))
            os.waitid(os.P_PID, self.processes[-1].pid, os.WSTOPPED)

    def are_done(self):
        return all(each.poll() is not None for each in self.processes)

    def send(self, signal_number):
        os.killpg(self.processes[0].pid, signal_number)

    def kill(self):
        for each in self.processes:
            each.kill()

    def results(self):
        """Checks that all requests succeeded, and returns the throughput if the row measures it."""
        reports = [each.communicate()[0] for each in self.processes]
        for report in reports:
            if self.row.protocol != "h3" and f" {self.row.requests} 2xx" not in report:
                sys.exit(f"{self.server.name}, {self.row.name}: requests failed\n{report}")
        if not self.row.measures_throughput:
            return {}
        # Use the clients' own times, which are in microseconds and leave out the start of their processes.
        times = re.findall(r"(\d+)\t200\t(\d+)", "".join(reports))
        micros = max(int(start) + int(duration) for start, duration in times) - min(int(start) for start, _ in times)
        return {THROUGHPUT: len(times) * SIZES[self.row.size] / micros}


def shared_counters():
    """Returns the time and the loopback traffic, which cannot be attributed to individual servers."""
    sent, packets = map(int, re.search(r"lo: *(\d+) +(\d+)", Path("/proc/net/dev").read_text()).groups())
    return {"bytes sent": sent, "packets": packets, "seconds": time.monotonic()}


def take_turns(groups):
    """Resumes each group of clients in turn until all have finished. The last group left runs without pauses."""
    deadline = time.monotonic() + ROUND_TIMEOUT_SECONDS
    while running := [group for group in groups if not group.are_done()]:
        if time.monotonic() > deadline:
            sys.exit(f"{running[0].server.name}, {running[0].row.name}: the round timed out")
        for group in running:
            group.send(signal.SIGCONT)
            time.sleep(TURN_SECONDS)
            if len(running) > 1:
                group.send(signal.SIGSTOP)


def measure_together(row, servers, source):
    """Runs one round, and returns the increase in each server's counters per request.

    The shared counters and the number of origin requests are averages over all of the servers.
    """
    def increase(before, after, requests):
        return {name: (value - before[name]) / requests for name, value in after.items()}

    log = source.home / "access.log"
    os.truncate(log, 0)
    requests = row.requests * row.clients
    with contextlib.ExitStack() as cleanup:
        groups = [Clients(cleanup, row, server, source.core) for server in servers]
        own, shared = [server.counters() for server in servers], shared_counters()
        take_turns(groups)
        shared = increase(shared, shared_counters(), requests * len(servers))
        own = [increase(before, server.counters(), requests) for before, server in zip(own, servers)]
        own = [costs | group.results() for costs, group in zip(own, groups)]
    # Check the number of bytes transferred too, because gtlsclient does not report whether its requests
    # succeeded.
    if shared["bytes sent"] < SIZES[row.size]:
        sys.exit(f"{row.name}: requests failed on {' or '.join(server.name for server in servers)}")
    time.sleep(0.05)  # Wait for the origin to flush its log.
    shared[FORWARDED] = log.read_bytes().count(b"\n") / (requests * len(servers))
    return [costs | shared for costs in own]


def measure(row, server, source):
    """Runs one round on a single server, and returns the increase in each counter per request."""
    return measure_together(row, [server], source)[0]


def count(row, server, source):
    """Runs a round under perf, and adds the event counts that are available. Tracing makes the round slower."""
    if not shutil.which("perf") or os.geteuid() != 0:
        return measure(row, server, source)
    # perf counts for as long as its command runs. This command reports that it has started, and then waits
    # for the end of its input.
    with subprocess.Popen(
            ["perf", "stat", "-x,", "-e", ",".join(PERF_EVENTS), "-p", ",".join(map(str, server.pids())),
             "sh", "-c", "echo; cat"],
            stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True) as perf:
        perf.stdout.readline()
        costs = measure(row, server, source)
        events = re.findall(r"^(\d+),,([^,]+)", perf.communicate()[1], re.MULTILINE)
    return costs | {PERF_EVENTS[event]: int(value) / (row.requests * row.clients) for value, event in events}


def warm_up(server, workload, max_rounds):
    """Repeats a workload until the server's JIT compilers have almost nothing left to do."""
    server.pin(ALL_CORES)  # Compilation finishes sooner on all cores.
    for number in range(1, max_rounds + 1):
        cpu, compiler = server.cpu_seconds(), server.compiler_seconds()
        workload()
        share = (server.compiler_seconds() - compiler) / (server.cpu_seconds() - cpu)
        print(f"{server.name}, warm-up round {number}: {share:.0%} of the CPU time spent compiling", file=sys.stderr)
        if share < SETTLED_COMPILER_SHARE:
            break
    server.pin(server.core)


@dataclass(frozen=True)
class Ratio:
    """The geometric mean of the ratios of paired measurements, with its 95% confidence interval."""
    mean: float
    low: float
    high: float

    @staticmethod
    def of(numerators, denominators):
        logs = [math.log(a / b) for a, b in zip(numerators, denominators)]
        # This approximates the 97.5th percentile of Student's t-distribution to within 1% for three or more pairs.
        t = 1.96 + 2.4 / (len(logs) - 1.975)
        mean, margin = statistics.mean(logs), t * statistics.stdev(logs) / math.sqrt(len(logs))
        return Ratio(math.exp(mean), math.exp(mean - margin), math.exp(mean + margin))

    def __str__(self):
        return f"{self.mean:.2f} ({self.low:.2f}–{self.high:.2f})"


def alternate(servers, rounds, measurement):
    """Returns each server's measurements. The order is reversed in every other round to cancel out drift."""
    results = {server.name: [] for server in servers}
    for number in range(rounds):
        for server in servers[::-1 if number % 2 else 1]:
            if number < server.max_rounds:
                results[server.name].append(measurement(server))
    return results


def takes_part(row, server):
    needs_cache = row.kind == "fill" or row.urls > 1
    return (server.has_h3 or row.protocol != "h3") and (server.has_cache or not needs_cache)


def compare(row, servers, source, rounds):
    """Returns each server's CPU time per request in each round, and the first server's mean JIT time."""
    for server in servers:  # Fill the caches.
        measure(row if row.urls > 1 else replace(row, clients=1), server, source)
    results = {server.name: [] for server in servers}
    for number in range(rounds):
        order = [server for server in servers if number < server.max_rounds]
        random.Random(number).shuffle(order)
        for server, costs in zip(order, measure_together(row, order, source)):
            if abs(costs[FORWARDED] - (row.kind != "hit")) > 0.01 / len(order):
                sys.exit(f"{row.name}: an unexpected {costs[FORWARDED]:.1%} of requests reached the origin")
            results[server.name].append(costs)
    return ({name: [costs[CPU] for costs in each] for name, each in results.items()},
            statistics.mean(costs[JIT] for costs in results[servers[0].name]))


def idle_percents(servers):
    time.sleep(IDLE_SECONDS)  # Let the startup work finish.
    before = [server.cpu_seconds() for server in servers]
    time.sleep(IDLE_SECONDS)
    return [(server.cpu_seconds() - cpu) * 100 / IDLE_SECONDS for server, cpu in zip(servers, before)]


def p99_micros(server, source, per_second):
    """Returns the p99 latency of small cache hits at a fixed rate, with one request in flight per client."""
    row = replace(ROWS[0], requests=round(per_second * LATENCY_SECONDS / ROWS[0].clients))
    skipped = row.requests // 3
    logs = [source.home / f"times-{i}" for i in range(row.clients)]
    clients = []
    for i, log in enumerate(logs):
        log.unlink(missing_ok=True)
        clients.append(subprocess.Popen(
            ["timeout", "120", "taskset", "-c", str(source.core), *client(row, server, i),
             f"--rps={per_second / row.clients}", f"--log-file={log}"], stdout=subprocess.DEVNULL))
    for each in clients:
        each.wait()
    # Discard the first third of each client's requests, which are sent while other clients are still
    # starting.
    lines = [line.split() for log in logs for line in log.read_text().splitlines()[skipped:]]
    if len(lines) != row.clients * (row.requests - skipped) or any(line[1] != "200" for line in lines):
        sys.exit(f"{server.name}, {LATENCY}: requests failed")
    return statistics.quantiles([int(line[2]) for line in lines], n=100)[-1]


def print_head(title, names):
    print(f"\n| {title} |", " | ".join(names), "|")
    print("|---" * (len(names) + 1) + "|")


def print_row(*cells):
    print("|", " | ".join(cells), "|", flush=True)


def print_comparison(title, names, results, compiling=""):
    """Prints the first server's median, followed by its ratio to each of the other servers."""
    ours = results[names[0]]
    print_row(title, f"{statistics.median(ours):,.0f}", compiling,
              *(str(Ratio.of(ours, results[name])) if name in results else "" for name in names[1:]))


def print_counts(rows, servers, source):
    print_head("per request: " + " / ".join(server.name for server in servers), COUNTS)
    for row in rows:
        counts = [count(row, server, source) if takes_part(row, server) else {} for server in servers]
        print_row(row.name, *(" / ".join(format_count(each.get(name)) for each in counts) for name in COUNTS))


def format_count(value):
    return "–" if value is None else f"{value:,.{2 if value < 10 else 0}f}"


def chart(results, names):
    """Returns an SVG with a group of bars for each row. Each group is scaled to its longest bar."""
    parts, y = [], 52
    for row, cells in results.items():
        parts.append(f'<text x="16" y="{y + 11}">{escape(row)}</text>')
        ratios = {name: Ratio.of(cells[name], cells[names[0]]).mean for name in names if name in cells}
        longest = max(ratios.values())
        for name, ratio in ratios.items():
            width = 300 * ratio / longest
            parts.append(f'<rect x="300" y="{y}" width="{width:.0f}" height="12" class="c{names.index(name)}"/>')
            parts.append(f'<text x="{306 + width:.0f}" y="{y + 11}" class="soft">{ratio:.2g} {escape(name)}</text>')
            y += 15
        y += 11
    parts.append(f'<text x="16" y="{y + 4}" class="soft">The times exclude JIT compilation.</text>')
    y += 18
    title = "CPU time per request with TLS, relative to NeuroCache; shorter is better"
    return "\n".join([
        f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 760 {y}" width="760" height="{y}" role="img">',
        f"<title>{title}</title>",
        "<style>",
        "svg { --page: #ffffff; --text: #1f2328; --soft: #57606a; }",
        "@media (prefers-color-scheme: dark) { svg { --page: #0d1117; --text: #e6edf3; --soft: #a5adb8; } }",
        "text { font: 13px system-ui, sans-serif; fill: var(--text); }",
        ".soft { font-size: 12px; fill: var(--soft); } .title { font-size: 15px; font-weight: 600; }",
        ".c0 { fill: #1f87d0; } .c1 { fill: #6e7681; } .c2 { fill: #8c959f; } .c3, .c4 { fill: #afb8c1; }",
        "</style>",
        '<rect width="100%" height="100%" rx="8" style="fill: var(--page)"/>',
        f'<text x="16" y="28" class="title">{title}</text>',
        *parts, "</svg>\n"])


def prepare(work, host="localhost"):
    # Lower the loopback MTU to 1500, because some servers would otherwise send QUIC packets too large for a
    # real network.
    subprocess.run(["ip", "link", "set", "lo", "up", "mtu", "1500"], check=True)
    subprocess.run(["ip", "route", "add", "local", "10.0.0.0/24", "dev", "lo"], check=True)
    subprocess.run(
        ["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes",
         "-subj", f"/CN={host}", "-addext", f"subjectAltName=DNS:{host}", "-days", "90",
         "-keyout", work / "key.pem", "-out", work / "cert.pem"], check=True, capture_output=True)
    for row in ROWS:
        file = work / "files" / row.kind / row.size
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_bytes(os.urandom(SIZES[row.size]))


def run(options, cleanup):
    work = Path(cleanup.enter_context(tempfile.TemporaryDirectory()))
    prepare(work)
    first, second, *_ = CORES
    source = Server(cleanup, work, ORIGIN_PORT, second)
    origin(source)
    servers, starts = [], []
    for port, setup in enumerate(setups(options), 8443):
        servers.append(Server(cleanup, work, port, f"{first},{second}" if options.loops else first))
        began = time.monotonic()
        setup(servers[-1])
        starts.append(time.monotonic() - began)
    others = {"first start until it listens, s": starts}
    if re.search(options.rows, "idle"):
        others["idle in its second minute, % of a core"] = idle_percents(servers)
        others["anonymous memory then, MB"] = [server.anonymous_mb() for server in servers]
    rows = [row for row in ROWS if re.search(options.rows, row.name)]
    # Warm up with every kind of request, so that the JIT compiler sees a mixed workload as it would on a real
    # site.
    for server in [each for each in servers if each.has_jit]:
        attach_agent(server)
        mix = [row for row in rows or ROWS[:1] if takes_part(row, server)]
        warm_up(server, lambda: [measure(row, server, source) for row in mix], options.warm_up)

    names, results = [server.name for server in servers], {}
    print_head("", [f"{names[0]}, µs", "plus JIT, µs", *(f"÷ {name}" for name in names[1:])])
    for row in rows:
        participants = [each for each in servers if takes_part(row, each)]
        results[row.name], compiling = compare(row, participants, source, options.rounds)
        print_comparison(row.name, names, results[row.name], f"{compiling:.1f}")
    if options.chart:
        options.chart.write_text(chart(results, [name for name in names if name not in ("before", "bare Netty")]))
    rivals = [server for server in servers if server.max_rounds > MIN_ROUNDS]
    if re.search(options.rows, LATENCY):
        rate = 0.5 / statistics.median(measure(ROWS[0], servers[0], source)["seconds"] for _ in range(MIN_ROUNDS))
        latencies = alternate(rivals, options.rounds, lambda server: p99_micros(server, source, rate))
        print_comparison(f"{LATENCY} ({rate:,.0f} a second)", names, latencies)
    print_counts(rows, rivals, source)
    print_head("", names)
    for name, values in others.items():
        print_row(name, *(f"{value:.1f}" for value in values))


def build(directory, program="neurod"):
    """Builds a program if necessary, and gives it a current AOT cache if it has one in the packages."""
    launcher, *words = program.split()
    command = [f"{directory}/{launcher}", *words, "--help"]
    subprocess.run(command, check=True, stdout=subprocess.DEVNULL, env=os.environ | {"NEURO_AOT": "never"})
    if os.environ.get("NEURO_AOT") == "never" or words:
        return
    # The launcher passes the cache to the JVM only if it is current.
    if "-XX:AOTCache=" not in output("env", "NEURO_JAVA_OPTS=-XX:+PrintCommandLineFlags", *command):
        subprocess.run([f"{directory}/make-aot-cache", program], check=True)


def run_isolated(benchmark, bin_directories=(), programs=("neurod",)):
    """Restarts the script in a new network namespace, and runs the benchmark there."""
    if "NEURO_BENCH_NAMESPACE" not in os.environ:
        for directory, program in itertools.product(filter(None, bin_directories), programs):
            build(directory, program)  # A build needs the network, which the namespace does not have.
        as_user = ["--map-current-user", "--keep-caps"] if os.geteuid() != 0 else []
        os.execvpe("unshare", ["unshare", "--net", *as_user, sys.executable, *sys.argv],
                   os.environ | {"NEURO_BENCH_NAMESPACE": "1"})
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))
    with contextlib.ExitStack() as cleanup:
        benchmark(cleanup)


def parse_options(parser, min_rounds=MIN_ROUNDS):
    """Adds the options that select the builds, parses the command line, and puts the servers on the PATH."""
    parser.add_argument("--bin", type=Path, default=ROOT / "bin",
                        help="the directory that contains neurod (default: this clone's bin)")
    parser.add_argument("--before", type=Path, metavar="BIN", help="the bin directory of another build to compare with")
    options = parser.parse_args()
    if "rounds" in options and options.rounds < min_rounds:
        parser.error(f"--rounds must be at least {min_rounds}")
    if len(CORES) < 2:
        sys.exit("this benchmark requires at least two CPU cores")
    os.environ["PATH"] += ":/usr/sbin"
    return options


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
    peers = list(PEERS)
    parser.add_argument("--rows", default="", metavar="REGEX", help="run only the matching rows (default: all)")
    parser.add_argument("--peers", nargs="*", default=peers, choices=peers, help="the servers to compare with (default: all)")
    parser.add_argument("--rounds", type=int, default=10,
                        help=f"the number of rounds per row (default: 10); Varnish and Caddy run only {MIN_ROUNDS}")
    parser.add_argument("--warm-up", type=int, default=10, metavar="ROUNDS",
                        help="the maximum number of warm-up rounds for a Java server (default: 10)")
    parser.add_argument("--chart", type=Path, metavar="FILE", help="write an SVG chart to FILE, such as docs/images/cpu.svg")
    parser.add_argument("--loops", action="store_true", help="compare one event loop with two, using both cores")
    options = parse_options(parser)
    programs = {"varnish": ["varnishd", "varnishncsa", "hitch"], "caddy": ["caddy"]}
    for program in ["unshare", "taskset", "ip", "openssl", "nginx", "h2load", "gtlsclient",
                    *(each for peer in options.peers for each in programs.get(peer, []))]:
        if not shutil.which(program):
            sys.exit(f"{program} is not installed; run with --help to see the required packages")
    run_isolated(partial(run, options), [options.bin, options.before])


if __name__ == "__main__":
    main()
