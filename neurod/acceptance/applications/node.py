"""Runs neurod and neuroctl as a new user would, with no saved data and on the default ports."""

import json
import os
import pty
import secrets
import shlex
import shutil
import subprocess
import tempfile
import threading
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, contextmanager, suppress
from pathlib import Path
from urllib.request import Request, urlopen

from system import BUILD, background, eventually, expect, run, stop

SITE = "http://localhost:8088"
ORIGIN_PORT = 3000


class Node(ExitStack):
    """A node with its own home directory. It stops when the context ends."""

    def __init__(self, log, api_port=8080):
        super().__init__()
        self.log = log
        self.api_url = f"http://127.0.0.1:{api_port}"
        self.home = self.enter_context(tempfile.TemporaryDirectory())
        self.env = {
            "PATH": f"{BUILD}/bin:{os.environ['PATH']}",
            "XDG_STATE_HOME": f"{self.home}/state",
            "XDG_CONFIG_HOME": f"{self.home}/config",
        }

    def start(self, command):
        """Runs the command in a pseudo-terminal, and waits for the node to print its startup summary."""
        screen, terminal = pty.openpty()
        self.log.touch()
        threading.Thread(target=self._record, args=[screen], daemon=True).start()
        process = subprocess.Popen(
            shlex.split(command), cwd=self.home, env=os.environ | self.env,
            stdin=terminal, stdout=terminal, stderr=terminal)
        self.callback(stop, process)
        os.close(terminal)
        eventually(lambda: process.poll() is not None or self.expect_output("Home page"))
        expect(process.poll() is None, f"{command} exited:\n{self.output()}")

    def start_service(self, command, ready="Home page"):
        """Runs the command without a terminal, and returns its process once the node is ready."""
        self.log.touch()
        earlier_starts = self.output().count(ready)
        process = self.enter_context(background(*shlex.split(command), log=self.log, cwd=self.home, env=self.env))

        def expect_ready():
            expect(self.output().count(ready) > earlier_starts, f"the node is not ready:\n{self.output()}")

        eventually(lambda: process.poll() is not None or expect_ready())
        expect(process.poll() is None, f"{command} exited:\n{self.output()}")
        return process

    def _record(self, screen):
        # Linux reports the end of a terminal's output as an I/O error.
        with open(screen, "rb", buffering=0) as source, open(self.log, "wb", buffering=0) as log, suppress(OSError):
            shutil.copyfileobj(source, log)

    def output(self):
        return self.log.read_text()

    def expect_output(self, text):
        expect(text in self.output(), f"the node has not printed {text!r}:\n{self.output()}")

    def shell(self, command):
        """Runs a command as the user who started the node, and returns its output."""
        return run("sh", "-c", command, cwd=self.home, env=self.env)

    def api(self, path, body=None):
        """Calls the node's API with the admin token. A request with a body is sent as a POST."""
        token = next(Path(self.home).rglob("token")).read_text().strip()
        data = body and json.dumps(body).encode()
        request = Request(f"{self.api_url}{path}", data, {"Authorization": f"Bearer {token}"})
        with urlopen(request, timeout=60) as response:
            return json.load(response)


@contextmanager
def cluster(size, logs, options="", env=None):
    """Yields the running nodes of a new cluster. The options are added to each node's command line."""
    members = [{"id": i + 1, "raft": f"127.0.0.1:{7000 + i}", "edge": f"127.0.0.1:{8080 + i}"} for i in range(size)]
    secret = secrets.token_hex(32)

    def start(node, member):
        node.env |= env or {}
        home = Path(node.home)
        (home / "nodes.yaml").write_text(json.dumps({"nodes": members}))
        (home / "secret").touch(0o600)
        (home / "secret").write_text(secret)
        node.start_service(
            f"neurod --id {member['id']} --config nodes.yaml --raft-secret-file secret {options}", ready="ready on")
        eventually(lambda: node.shell(f"curl --fail --silent {node.api_url}/health"))

    with ExitStack() as stack:
        nodes = [stack.enter_context(Node(logs / f"node{i + 1}.log", 8080 + i)) for i in range(size)]
        # The first election needs every node, so they have to start together.
        with ThreadPoolExecutor(size) as threads:
            list(threads.map(start, nodes, members))
        yield nodes
