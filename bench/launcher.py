"""Starts and stops nodes, and the servers around them, for the benchmarks and the acceptance tests.

    with Node("localhost:3000", "--slab-size", "64m", ports=(9080, 9070)) as node:
        node.launch()
        print(node.metrics()["cache"]["hits"])
        node.restart()

Each node has a temporary home directory, so it never reads or changes the state of the user's own nodes.
"""

import http.client
import json
import os
import secrets
import signal
import socket
import subprocess
import tempfile
import time
from contextlib import ExitStack, closing, suppress
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent
NEUROD = ROOT / "bin/neurod"
DEFAULT_PORTS = 8080, 7000
START_TIMEOUT_SECONDS = 300
STOP_TIMEOUT_SECONDS = 120
API_TIMEOUT_SECONDS = 60


class Failure(Exception):
    """Reports that a check, or the preparation for it, has failed."""


class Program(ExitStack):
    """A command that runs in the background. It stops when the context ends.

    Its output is appended to the file `log`, and the variables in `env` are added to its environment. The words in
    `prefix` are a command that executes it, such as `taskset -c 0`.
    """

    def __init__(self, *command, log, cwd=None, env=None, prefix=()):
        super().__init__()
        self.command, self.log, self.cwd, self.env, self.prefix = list(command), log, cwd, dict(env or {}), prefix
        self.process = None

    def launch(self, ready=None):
        """Starts the program, and waits until the function `ready`, or else `is_ready`, returns true."""
        self.spawn()
        self.wait_until(ready or self.is_ready)

    def spawn(self, terminal=None):
        """Starts the program without waiting for it. If a terminal is given, it takes the place of the log."""
        with open(self.log, "ab") as log:
            # Some servers signal their whole process group when they stop, so each one gets a new session.
            self.process = subprocess.Popen(
                [str(word) for word in (*self.prefix, *self.command)], cwd=self.cwd, env=os.environ | self.env,
                stdin=terminal or subprocess.DEVNULL, stdout=terminal or log, stderr=terminal or log,
                start_new_session=True)
        self.callback(stop, self.process)

    @property
    def pid(self):
        return self.process.pid

    def wait(self, seconds):
        """Waits until the program exits by itself, and returns its exit status."""
        return self.process.wait(seconds)

    def is_ready(self):
        """Returns whether the program can be used. Subclasses know more than that it has been started."""
        return True

    def wait_until(self, condition):
        """Waits until a function returns true. Fails with the program's output if it exits or takes too long."""
        deadline = time.monotonic() + START_TIMEOUT_SECONDS
        while not condition():
            if self.process.poll() is not None:
                raise Failure(f"{self.command[0]} exited with {self.process.returncode}:\n{self.output()}")
            if time.monotonic() > deadline:
                raise Failure(f"{self.command[0]} was not ready after {START_TIMEOUT_SECONDS} s:\n{self.output()}")
            time.sleep(0.01)

    def stop(self):
        """Stops the program gracefully, and returns its exit status."""
        return stop(self.process)

    def kill(self):
        """Ends the program and its children at once, if it is running."""
        if self.process and self.process.returncode is None:
            with suppress(ProcessLookupError):  # The program may have just exited.
                os.killpg(self.process.pid, signal.SIGKILL)
            self.process.wait()

    def restart(self, ready=None):
        """Stops the program gracefully, and launches it again."""
        self.stop()
        self.launch(ready)

    def output(self):
        return self.log.read_text(errors="replace")


class Node(Program):
    """A neurod process with the given command-line options. It keeps its data until the context ends.

    `origins` is the content of origins.yaml, and `ports` are the API port and the Raft port on `address`. A node
    without `ports` runs as it would for a new user, on the default ports and with the default data directory.
    """

    def __init__(self, *options, origins=None, ports=None, address="127.0.0.1", neurod=NEUROD, log=None, env=None,
                 prefix=()):
        home = tempfile.TemporaryDirectory()
        self.home = Path(home.name)
        state = {"XDG_STATE_HOME": f"{self.home}/state", "XDG_CONFIG_HOME": f"{self.home}/config"}
        # The node runs in its home directory, where a relative path would not lead to the program.
        super().__init__(Path(neurod).absolute(), *options, log=log or self.home / "log", cwd=self.home,
                         env=state | (env or {}), prefix=prefix)
        self.enter_context(home)
        self.address = address
        self.api_port, self.raft_port = ports or DEFAULT_PORTS
        # The node's entry in nodes.yaml, which may be changed before form_cluster is called.
        self.member = {"edge": f"{address}:{self.api_port}", "raft": f"{address}:{self.raft_port}"}
        self.api_url = f"http://{self.member['edge']}"
        if ports:
            self.command += ["--edge-listen", self.member["edge"], "--raft-listen", self.member["raft"],
                             "--data-dir", self.home / "data"]
        if origins:
            self.command += ["--origins", self.write("origins.yaml", origins)]

    def write(self, name, content):
        """Replaces a private file in the home directory in one step. Anything but text is written as JSON."""
        draft = self.home / "draft"
        draft.touch(0o600)
        draft.write_text(content if isinstance(content, str) else json.dumps(content))
        return draft.rename(self.home / name)

    def is_ready(self):
        """Returns whether the node says that it is ready for visitors."""
        try:
            return self.request("GET", "/health/ready")[0] == 200
        except (OSError, http.client.HTTPException):
            return False

    def request(self, method, path, body=None):
        """Sends a request with a JSON body to the API as the administrator, and returns the status and the text."""
        headers = {"Content-Type": "application/json"}
        with closing(http.client.HTTPConnection(self.address, self.api_port, API_TIMEOUT_SECONDS)) as connection:
            connection.connect()
            if token := next(self.home.rglob("token"), None):
                headers["Authorization"] = f"Bearer {token.read_text().strip()}"
            connection.request(method, path, None if body is None else json.dumps(body), headers)
            response = connection.getresponse()
            return response.status, response.read().decode()

    def api(self, path, body=None):
        """Calls the API, with a POST if there is a body, and returns the JSON of a successful response."""
        status, text = self.request("GET" if body is None else "POST", path, body)
        if status >= 300:
            raise Failure(f"the node responded to {path} with status {status}: {text}")
        return json.loads(text)

    def metrics(self):
        return self.api("/metrics.json")


class Clock(ExitStack):
    """A clock that can skip ahead. Programs use it if they get the variables in `env`.

    A thread that is asleep during a skip notices it only when it wakes up. This class needs libfaketime.
    """

    def __init__(self):
        super().__init__()
        library = next(Path("/usr/lib").glob("*/faketime/libfaketimeMT.so.1"), None)
        if not library:
            raise Failure("libfaketime is not installed")
        self.file = Path(self.enter_context(tempfile.TemporaryDirectory()), "clock")
        # Without the monotonic fix, the timed waits of a JVM's threads would never time out.
        self.env = {"LD_PRELOAD": str(library), "FAKETIME_TIMESTAMP_FILE": str(self.file), "FAKETIME_NO_CACHE": "1",
                    "FAKETIME_FORCE_MONOTONIC_FIX": "1", "NO_FAKE_STAT": "1"}
        self.skipped_seconds = 0
        self.skip(0)

    def seconds(self):
        return time.time() + self.skipped_seconds

    def skip(self, seconds):
        self.skipped_seconds += round(seconds)
        draft = self.file.with_suffix(".new")
        draft.write_text(f"+{self.skipped_seconds}\n")
        draft.rename(self.file)


def form_cluster(nodes):
    """Makes the nodes the members of a new cluster, with IDs from 1.

    The first election needs every node, so spawn all of them before you wait for one.
    """
    members = [{"id": number} | node.member for number, node in enumerate(nodes, 1)]
    secret = secrets.token_hex(32)
    for number, node in enumerate(nodes, 1):
        node.command += ["--id", number, "--config", node.write("nodes.yaml", {"nodes": members}),
                         "--raft-secret-file", node.write("secret", secret)]


def stop(process):
    """Asks a process to stop, kills it if that takes too long, and returns its exit status."""
    process.terminate()
    try:
        return process.wait(STOP_TIMEOUT_SECONDS)
    except subprocess.TimeoutExpired:
        process.kill()
        return process.wait()


def is_listening(port):
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) == 0
