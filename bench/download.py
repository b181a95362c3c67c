#!/usr/bin/env python3
"""Measures the speed of one large download over a fast, long link, from a node and from nginx.

All servers serve the same folder, and take turns in each round. pages.py describes their settings.
The script raises the socket buffers, because Linux's defaults would hold all servers to the same low speed.

On Debian: apt install nginx nghttp2-client ngtcp2-client openssl iproute2
"""

import argparse
import ctypes
import os
import socket
import sys
import tempfile
import time
from contextlib import ExitStack
from functools import partial
from pathlib import Path

sys.dont_write_bytecode = True
import page_servers  # noqa: E402
import sites  # noqa: E402
from launcher import Program  # noqa: E402
from link import FAR, Link, Shape  # noqa: E402
from page_servers import QUEUE_MS, WARM_UP_LINK, Target, measure, ratio, summary, sysctl  # noqa: E402

SERVERS = ["debian", "best", "node"]
BUFFER_BYTES = 64 << 20
# Python has no names for this system call, which copies another process's file descriptor, and this socket option.
PIDFD_GETFD, SO_RCVBUFFORCE = 438, 33
TIMEOUT_SECONDS = 180


def enlarge_receive_buffer(client: Program) -> None:
    """Enlarges the receive buffer of a running gtlsclient, which has no option for it.

    The default buffer overflows at a few MB/s, which the server takes for congestion.
    """

    def sockets() -> list[int]:
        table = Path("/proc/net/udp").read_text().splitlines()[1:]
        names = {f"socket:[{line.split()[9]}]" for line in table}
        try:
            return [int(file.name) for file in Path(f"/proc/{client.pid}/fd").iterdir() if os.readlink(file) in names]
        except FileNotFoundError:  # The client is still starting, and has just closed a file.
            return []

    client.wait_until(sockets)
    process = os.pidfd_open(client.pid)
    with socket.socket(fileno=ctypes.CDLL(None).syscall(PIDFD_GETFD, process, sockets()[0], 0)) as copy:
        try:
            copy.setsockopt(socket.SOL_SOCKET, SO_RCVBUFFORCE, BUFFER_BYTES)
        except PermissionError:  # Only root may exceed net.core.rmem_max.
            copy.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, BUFFER_BYTES)
    os.close(process)


def udp_overflows() -> int:
    names, values = (
        line.split() for line in Path("/proc/net/snmp").read_text().splitlines() if line.startswith("Udp:")
    )
    return int(values[names.index("RcvbufErrors")])


def download_over_quic(file: Path, target: Target) -> None:
    overflows = udp_overflows()
    with (
        tempfile.TemporaryDirectory(dir="/dev/shm") as copies,
        Program(
            "gtlsclient",
            "--quiet",
            "--exit-on-all-streams-close",
            "--max-data=1G",
            "--max-stream-data-bidi-local=1G",
            f"--download={copies}",
            FAR,
            target.server.port,
            f"https://localhost/{file.name}",
            log=target.server.home / "client",
        ) as client,
    ):
        client.spawn()
        enlarge_receive_buffer(client)
        client.wait(TIMEOUT_SECONDS)
        if [copy.stat().st_size for copy in Path(copies).iterdir()] != [file.stat().st_size]:
            sys.exit(f"{target}: the download is incomplete\n{client.output()}")
    if lost := udp_overflows() - overflows:
        print(f"{target}: full socket buffers dropped {lost} packets, so the speed is too low", file=sys.stderr)


def download_over_tcp(file: Path, target: Target) -> None:
    report = sites.output(
        "timeout",
        str(TIMEOUT_SECONDS),
        "h2load",
        "-n1",
        "--tls13-ciphers=TLS_AES_128_GCM_SHA256",
        *(["--h1"] if target.protocol == "http/1.1" else []),
        f"--connect-to={FAR}:{target.server.port}",
        f"https://localhost/{file.name}",
    )
    if f"({file.stat().st_size}) data" not in report:
        sys.exit(f"{target}: the download is incomplete\n{report}")


def download(file: Path, target: Target) -> float:
    """Returns the speed of a download in MB/s, including the handshake."""
    target.set_up_host()
    began = time.monotonic()
    (download_over_quic if target.protocol == "h3" else download_over_tcp)(file, target)
    return file.stat().st_size / (time.monotonic() - began) / 1e6


def print_speeds(title: str, speeds: dict[Target, list[float]]) -> None:
    """Prints each target's speed, and compares it with the best nginx and the other build over the same protocol."""
    names = [name for name in ("best", "before") if any(each.server.name == name for each in speeds)]
    sites.print_head(title, ["MB/s", *(f"÷ {name}" for name in names)])
    for target, own in speeds.items():
        rivals = [each for each in speeds if each.protocol == target.protocol]
        sites.print_row(
            str(target),
            summary(own),
            *(ratio(own, [speeds[each] for each in rivals if each.server.name == name]) for name in names),
        )


def compare_downloads(options: argparse.Namespace, cleanup: ExitStack) -> None:
    folder = page_servers.create_folder(cleanup)
    file = folder / "large.bin"
    with open(file, "wb") as output:
        output.writelines([os.urandom(1_000_000)] * options.megabytes)
    os.sync()
    # Linux's default of 4 MiB would hold every server to the same low speed, and hide their differences.
    for buffer in "tcp_wmem", "tcp_rmem":
        sysctl(buffer, f"4096 131072 {BUFFER_BYTES}")
    targets = page_servers.start(options, cleanup, folder, origin=str(folder))
    with Link(WARM_UP_LINK, QUEUE_MS):
        for target in [each for each in targets if each.server.has_jit]:
            download(file, target)
    for shape in options.links:
        print_speeds(f"{options.megabytes:,} MB, {shape}", measure(options, shape, targets, partial(download, file)))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.set_defaults(rounds=5, links=[Shape(1000, 100)], servers=[*SERVERS], protocols=["http/1.1", "h2", "h3"])
    parser.add_argument("--megabytes", type=int, default=500, help="the size of the download (default: 500)")
    options = page_servers.parse_options(parser, SERVERS)
    page_servers.require(options, "gtlsclient")
    sites.run_isolated(partial(compare_downloads, options), [options.bin, options.before])


if __name__ == "__main__":
    main()
