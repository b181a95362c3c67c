#!/usr/bin/env python3
"""Times curl and ffmpeg on numbered URLs, through a cold nginx and through `prefetch: read-ahead`.

The origin takes 100 ms for each request and counts them, except those for the live playlist, whose number
depends on how a cache rounds its lifetime of one second. The results are printed as a Markdown table.
Build the project first, and use an idle machine.

On Debian: apt install nginx curl ffmpeg
"""

import argparse
import contextlib
import http.server
import itertools
import re
import string
import subprocess
import sys
import tempfile
import threading
import time
from pathlib import Path

sys.dont_write_bytecode = True
from launcher import NEUROD, Node, Program, is_listening  # noqa: E402

ORIGIN_SECONDS = 0.1
CURL = "curl --silent --fail"
FFMPEG = "ffmpeg -nostdin -loglevel error"
COPY = "-map 0 -c copy -f null -"
CLIENTS = {
    "curl, 30 files": f"{CURL} @/files/[001-030].bin",
    "curl, 60 files": f"{CURL} @/files/[001-060].bin",
    "curl, 100 files": f"{CURL} @/files/[001-100].bin",
    "curl, every third of 180 pages": f"{CURL} @/files/list?page=[1-180:3]&size=20",
    "curl, 10 x 3 x 4 chunks": f"{CURL} @/files/[0-9].[0-2].[0-3]",
    "curl, 200 files, four at a time": f"{CURL} -Z --parallel-immediate --parallel-max 4 --no-progress-meter @/files/[1-200].bin",
    "ffmpeg, 40 images": f"{FFMPEG} -i @/few-%04d.png {COPY}",
    "ffmpeg, 100 images": f"{FFMPEG} -i @/frame-%04d.png {COPY}",
    "ffmpeg, 200 images": f"{FFMPEG} -i @/many-%04d.png {COPY}",
    "ffmpeg, 30 HLS segments": f"{FFMPEG} -i @/short.m3u8 {COPY}",
    "ffmpeg, 60 HLS segments": f"{FFMPEG} -i @/medium.m3u8 {COPY}",
    "ffmpeg, 100 HLS segments": f"{FFMPEG} -i @/film.m3u8 {COPY}",
    "ffmpeg, 2 x 50 DASH segments": f"{FFMPEG} -i @/film.mpd {COPY}",
    "ffmpeg, 30 s of live HLS": f"{FFMPEG} -i @/live.m3u8 {COPY}",
}


class Origin(http.server.BaseHTTPRequestHandler):
    """Serves the media files, ignoring the first path segment. Every URL under files/ exists."""

    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def do_GET(self):
        self.server.paths.append(self.path)
        time.sleep(ORIGIN_SECONDS)
        name = self.path.split("/", 2)[-1]
        file = self.server.media / name
        body = bytes(20_000) if name.startswith("files/") else file.read_bytes() if file.is_file() else b""
        self.send_response(200 if body else 404)
        self.send_header("Cache-Control", "max-age=1" if name == "live.m3u8" else "max-age=3600")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def handle(self):
        # A cache may close the connection instead of reading a response that it cannot store.
        with contextlib.suppress(ConnectionError):
            super().handle()

    def log_message(self, *_):
        pass


def run(command, **options):
    subprocess.run(command.split(), check=True, timeout=300, stdout=subprocess.DEVNULL, **options)


def make_media(media):
    source = f"{FFMPEG} -f lavfi -i testsrc=size=160x90:rate=5"
    run(f"{source} -frames:v 40 few-%04d.png", cwd=media)
    run(f"{source} -frames:v 100 frame-%04d.png", cwd=media)
    run(f"{source} -frames:v 200 many-%04d.png", cwd=media)
    run(f"{source} -f lavfi -i sine=r=8000 -t 100 -g 5 -preset ultrafast film.mp4", cwd=media)
    for name, seconds in ("short", 30), ("medium", 60), ("film", 100):
        run(f"{FFMPEG} -i film.mp4 -t {seconds} -c copy -hls_time 1 -hls_list_size 0 {name}.m3u8", cwd=media)
    run(f"{FFMPEG} -i film.mp4 -t 50 -c copy -seg_duration 1 film.mpd", cwd=media)


def start(cleanup, command, is_ready, work):
    cleanup.enter_context(Program(*command.split(), log=work / "output", cwd=work)).launch(is_ready)


def start_nginx(cleanup, work, port, origin):
    temporary = "".join(f"{kind}_temp_path {kind};" for kind in ("client_body", "proxy", "fastcgi", "scgi", "uwsgi"))
    (work / "nginx.conf").write_text(f"""
        daemon off; master_process off; pid pid; events {{}}
        http {{
            {temporary} access_log off; proxy_cache_path cache keys_zone=all:8m;
            upstream origin {{ server 127.0.0.1:{origin}; keepalive 16; }}
            server {{
                listen 127.0.0.1:{port};
                proxy_cache all; proxy_http_version 1.1; proxy_set_header Connection "";
                location / {{ proxy_pass http://origin; }}
            }}
        }}""")
    start(cleanup, f"nginx -e stderr -p {work} -c nginx.conf", lambda: is_listening(port), work)


def start_node(cleanup, port, options):
    route = {"pattern": "**", "origin": f"http://127.0.0.1:{options.port}", "prefetch": options.prefetch}
    node = Node("--slab-size", "256m", origins={"origins": [route]}, ports=(port, port + 1), neurod=options.neurod)
    cleanup.enter_context(node).launch()
    run(f"{CURL} -Z --no-progress-meter --parallel-max 16 http://127.0.0.1:{port}/warm-up/files/[1-600]")


def measure(origin, command, port, prefix):
    """Returns the client's time in seconds, and the number of requests that the origin received."""
    with contextlib.ExitStack() as cleanup:
        if "live" in command:
            for file in origin.media.glob("live*"):
                file.unlink()
            start(cleanup, f"{FFMPEG} -re -i film.mp4 -t 30 -c copy -hls_time 1 -hls_flags temp_file live.m3u8",
                  (origin.media / "live2.ts").exists, origin.media)
        began = time.monotonic()
        run(command.replace("@", f"http://127.0.0.1:{port}/{prefix}"))
        seconds = time.monotonic() - began
    time.sleep(5 * ORIGIN_SECONDS)
    return seconds, sum(path.startswith(f"/{prefix}/") and "live.m3u8" not in path for path in origin.paths)


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--neurod", default=NEUROD)
    parser.add_argument("--prefetch", default="read-ahead", help="the value of the route's prefetch setting")
    parser.add_argument("--port", type=int, default=9000, help="the first of four free ports")
    parser.add_argument("--only", default="", help="a regular expression that selects clients by name")
    options = parser.parse_args()
    with contextlib.ExitStack() as cleanup:
        work = Path(cleanup.enter_context(tempfile.TemporaryDirectory()))
        make_media(work)
        http.server.ThreadingHTTPServer.request_queue_size = 128
        origin = http.server.ThreadingHTTPServer(("127.0.0.1", options.port), Origin)
        origin.media, origin.paths = work, []
        threading.Thread(target=origin.serve_forever, daemon=True).start()
        start_nginx(cleanup, work, options.port + 1, options.port)
        start_node(cleanup, options.port + 2, options)
        prefixes = map("".join, itertools.product(string.ascii_lowercase, repeat=2))
        print("| Client | nginx | NeuroCache | Speedup | Origin requests, nginx | NeuroCache | Extra |")
        print("|---|--:|--:|--:|--:|--:|--:|")
        for name, command in CLIENTS.items():
            if re.search(options.only, name):
                slow, needed = measure(origin, command, options.port + 1, next(prefixes))
                fast, sent = measure(origin, command, options.port + 2, next(prefixes))
                print(f"| {name} | {slow:.1f} s | {fast:.1f} s | {slow / fast:.1f} | {needed} | {sent}"
                      f" | {sent / needed - 1:.0%} |", flush=True)


if __name__ == "__main__":
    main()
