"""Runs neurod and neuroctl as a new user would, with no saved data and on the default ports."""

import os
import pty
import shlex
import shutil
import threading
from contextlib import ExitStack, contextmanager, suppress

import launcher
from system import BUILD, expect, run

SITE = "http://localhost:8088"
ORIGIN_PORT = 3000


class Node(launcher.Node):
    """A node that is started with a command as the documentation shows it. It stops when the context ends."""

    def __init__(self, log, ports=None):
        path = f"{BUILD}/bin:{os.environ['PATH']}"
        super().__init__(ports=ports, neurod=BUILD / "bin/neurod", log=log, env={"PATH": path})

    def start(self, command):
        """Runs the command in a pseudo-terminal, and waits for the node to print its startup summary."""
        screen, terminal = pty.openpty()
        threading.Thread(target=self._record, args=[screen], daemon=True).start()
        self.command = shlex.split(command)
        self.spawn(terminal)
        os.close(terminal)
        self.wait_until(lambda: "Home page" in self.output())

    def start_service(self, command, ready="Home page"):
        """Runs the command without a terminal, and returns its process once the node has printed the text `ready`."""
        self.log.touch()
        earlier_starts = self.output().count(ready)
        self.command = shlex.split(command)
        self.launch(lambda: self.output().count(ready) > earlier_starts)
        return self.process

    def _record(self, screen):
        # Linux reports the end of a terminal's output as an I/O error.
        with open(screen, "rb", buffering=0) as source, open(self.log, "wb", buffering=0) as log, suppress(OSError):
            shutil.copyfileobj(source, log)

    def expect_output(self, text):
        expect(text in self.output(), f"the node has not printed {text!r}:\n{self.output()}")

    def shell(self, command):
        """Runs a command as the user who started the node, and returns its output."""
        return run("sh", "-c", command, cwd=self.home, env=self.env)


@contextmanager
def cluster(size, logs, options="", env=None):
    """Yields the running nodes of a new cluster. The options are added to each node's command line."""
    with ExitStack() as stack:
        nodes = [stack.enter_context(Node(logs / f"node{i + 1}.log", (8080 + i, 7000 + i))) for i in range(size)]
        launcher.form_cluster(nodes)
        for node in nodes:
            node.command += shlex.split(options)
            node.env |= env or {}
            node.spawn()
        for node in nodes:
            node.wait_until(lambda: "ready on" in node.output() and node.request("GET", "/health")[0] == 200)
        yield nodes
