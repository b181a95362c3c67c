"""Runs neurod and neuroctl as a new user would, with no saved data and on the default ports."""

import json
import os
import pty
import shlex
import shutil
import subprocess
import tempfile
import threading
from contextlib import ExitStack, suppress
from pathlib import Path
from urllib.request import Request, urlopen

from system import REPOSITORY, background, eventually, expect, run, stop

SITE = "http://localhost:8088"
ORIGIN_PORT = 3000


class Node(ExitStack):
    """A node with its own home directory. It stops when the context ends."""

    def __init__(self, log):
        super().__init__()
        self.log = log
        self.home = self.enter_context(tempfile.TemporaryDirectory())
        self.env = {
            "PATH": f"{REPOSITORY}/bin:{os.environ['PATH']}",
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

    def start_service(self, command):
        """Runs the command without a terminal, and returns its process once the node is ready."""
        self.log.touch()
        earlier_starts = self.output().count("Home page")
        process = self.enter_context(background(*shlex.split(command), log=self.log, cwd=self.home, env=self.env))

        def expect_ready():
            expect(self.output().count("Home page") > earlier_starts, f"the node is not ready:\n{self.output()}")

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
        request = Request(f"http://127.0.0.1:8080{path}", data, {"Authorization": f"Bearer {token}"})
        with urlopen(request, timeout=60) as response:
            return json.load(response)
