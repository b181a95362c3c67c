"""Updates a file with zsync, which requests many ranges at once and gives up if it gets the whole file."""

import random

from node import ORIGIN_PORT, SITE, Node
from system import background, eventually, expect, expect_listener, install_debian_packages, run

CHANGES = 60


def install():
    install_debian_packages(["nginx", "zsync"])


def check(directory, logs, record):
    files, sent = directory / "files", directory / "sent.log"
    files.mkdir()
    (directory / "nginx.conf").write_text(f"""
        daemon off; master_process off; pid pid; events {{}}
        http {{
            log_format sizes '$uri $body_bytes_sent'; access_log {sent} sizes;
            default_type application/octet-stream;
            server {{ listen {ORIGIN_PORT}; root {files}; expires 1h; }}
        }}""")

    def update(name):
        """Updates the old file, and returns how many bytes of the new one the origin has sent so far."""
        result = directory / "result"
        run("zsync", "-i", "old", "-o", result, f"{SITE}/{name}.zsync", cwd=directory)
        expect(result.read_bytes() == (files / name).read_bytes(), "the updated file differs from the origin's")
        result.unlink()
        return sum(int(size) for path, size in map(str.split, sent.read_text().splitlines()) if path == f"/{name}")

    def update_twice(mebibytes):
        name, numbers = f"app-{mebibytes}.AppImage", random.Random(mebibytes)
        content = bytearray(numbers.randbytes(mebibytes << 20))
        (directory / "old").write_bytes(content)
        for offset in numbers.sample(range(len(content)), CHANGES):
            content[offset] ^= 0xFF
        (files / name).write_bytes(content)
        run("zsyncmake", "-u", name, name, cwd=files)
        cost = update(name)
        expect(cost < CHANGES * 100_000, f"the origin sent {cost} bytes")
        expect(update(name) == cost, "the second update reached the origin")
        return f"{cost / 2**20:.1f} MiB from the origin, then nothing"

    origin = background("nginx", "-e", "stderr", "-p", directory, "-c", "nginx.conf", log=logs / "origin.log")
    with origin, Node(logs / "node.log") as node:
        eventually(lambda: expect_listener(ORIGIN_PORT))
        node.start_service(f"neurod localhost:{ORIGIN_PORT}")
        for size in 1, 30:
            record(f"zsync applies {CHANGES} changes to {size} MiB twice", lambda: update_twice(size))
