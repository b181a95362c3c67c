"""Starts the node, its origin and the suites' clients. The ports are fixed because each suite has its own network."""

import os
import subprocess
from contextlib import contextmanager
from pathlib import Path

import launcher
from system import expect, run

ORIGIN_PORT = 3000
HTTP_PORT = 4080
HTTPS_PORT = 4443
ADMIN_PORT = 4090
RAFT_PORT = 4091

# These adapters run inside the suites' own processes.
ADAPTERS = Path(__file__).resolve().parent / "adapters"


class Node(launcher.Node):
    """A node with a default site that has the given settings. It stops when the context ends."""

    def __init__(self, logs, settings=None):
        super().__init__(
            "--origins", "origins.yaml", "--access-log", logs / "access.log", "--slab-size", "64m",
            "--prefetch-time", "0",
            # Each event loop has its own origin connections, and Varnish's scripted origins accept only one at a time.
            "--limit", "io-threads=1",
            ports=(ADMIN_PORT, RAFT_PORT), log=logs / "node.log")
        self.certificate, self.key = self.home / "cert.pem", self.home / "key.pem"
        run("openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-days", "365", "-subj", "/CN=localhost",
            "-addext", "subjectAltName=DNS:localhost", "-out", self.certificate, "-keyout", self.key)
        self.configure(settings or {})

    def __enter__(self):
        self.launch(lambda: launcher.is_listening(HTTP_PORT) and self.is_ready())
        return self

    def __exit__(self, *failure):
        is_running = self.process.poll() is None
        super().__exit__(*failure)
        expect(is_running, f"the node exited during the tests; see {self.log}")

    def configure(self, settings):
        """Writes origins.yaml. The node sends no requests of its own, because the suites count origin requests."""
        site = {"origin": f"127.0.0.1:{ORIGIN_PORT}", "http": "serve", "preset": "none",
                "cert": str(self.certificate), "key": str(self.key)}
        listeners = [{"http": f"127.0.0.1:{HTTP_PORT}"}, {"https": f"127.0.0.1:{HTTPS_PORT}"}]
        self.write("origins.yaml", {"sites": {"*": site | settings}, "listen": listeners})

    def reconfigure(self, settings):
        """Replaces the site's settings on the running node."""
        self.configure(settings)
        status, text = self.request("POST", "/admin/reload", {})
        expect(status == 200, f"the node refused to reload with status {status}: {text}")


@contextmanager
def server(*command, port, log, **options):
    """Runs a server until the context ends, and fails if the server exits before then."""
    with launcher.Program(*command, log=log, **options) as program:
        program.launch(lambda: launcher.is_listening(port))
        yield
        expect(program.process.poll() is None, f"{command[0]} exited during the tests; see {log}")


def nginx(logs, directives=""):
    """Runs nginx as an origin that answers every request with the same short page."""
    (logs / "nginx.conf").write_text(f"""
        daemon off;
        master_process off;
        pid nginx.pid;
        events {{}}
        http {{
            access_log off;
            server {{ listen 127.0.0.1:{ORIGIN_PORT}; expires 1h; return 200 "Hello, world"; {directives} }}
        }}""")
    command = ["/usr/sbin/nginx", "-p", logs, "-c", "nginx.conf", "-e", "stderr"]
    return server(*command, port=ORIGIN_PORT, log=logs / "nginx.log")


def client(*command, log, cwd=None, env=None):
    """Runs a test program and returns its output. The exit status is ignored because some cases are known to fail."""
    with open(log, "w") as output:
        subprocess.call(command, cwd=cwd, env=os.environ | (env or {}), timeout=900,
                        stdin=subprocess.DEVNULL, stdout=output, stderr=output)
    return log.read_text(errors="replace")
