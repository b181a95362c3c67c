"""Plays HLS and DASH streams with ffmpeg, through links that are signed with the guide's recipe."""

import re
import secrets
import subprocess
import sys
from collections import Counter
from functools import partial

from guide import example
from node import ORIGIN_PORT, cluster
from system import background, eventually, expect, expect_listener, install_debian_packages, run

HOST = "files.example"
FFMPEG = ["ffmpeg", "-nostdin", "-loglevel", "error"]
SOURCE = "-f lavfi -i testsrc=duration=12:size=160x120:rate=10 -c:v libx264 -b:v 100k -g 10 -pix_fmt yuv420p -map 0"
HLS = "-f hls -hls_time 1 -hls_playlist_type vod"
# Each folder has the file that a player opens, and the options that produce the stream.
STREAMS = {
    "hls": ("index.m3u8", f"{HLS} -master_pl_name index.m3u8 -var_stream_map v:0 v%v/list.m3u8"),
    "hls-ranges": ("index.m3u8", f"{HLS} -hls_segment_type fmp4 -hls_flags single_file index.m3u8"),
    "dash": ("index.mpd", "-f dash -seg_duration 1 index.mpd"),
}


def install():
    install_debian_packages(["ffmpeg"])


def check(directory, logs, record):
    for name, (_, options) in STREAMS.items():
        (directory / name).mkdir()
        run(*FFMPEG, *SOURCE.split(), *options.split(), cwd=directory / name)
    keys = [secrets.token_hex(32), secrets.token_hex(32)]
    config = directory / "origins.yaml"
    config.write_text(f"""
listen: []
sites:
  - hosts: {HOST}
    origin: http://127.0.0.1:{ORIGIN_PORT}
    http: serve
    ttl: 1h
    signed-urls: {keys}
""")
    origin_log = logs / "origin.log"
    with (background(sys.executable, "-m", "http.server", str(ORIGIN_PORT), log=origin_log, cwd=directory),
          cluster(2, logs, f"--origins {config}") as nodes):
        eventually(partial(expect_listener, ORIGIN_PORT))

        def two_viewers(name, file):
            expected = run(*FFMPEG, "-i", directory / name / file, "-f", "md5", "-")
            for node, key in zip(nodes, keys):
                played = play(node, link(key, name, file, 600))
                expect(expected in played, f"the frames differ from those on disk:\n{played}")
            fetches = Counter(re.findall(rf'"GET (/{name}/\S+) \S+ 200', origin_log.read_text()))
            expect(set(fetches.values()) == {1}, f"the viewers did not share one copy: {fetches}")
            return f"{len(fetches)} files, each fetched once"

        def strangers():
            valid = link(keys[0], "hls", "index.m3u8", 600)
            for url in (f"https://{HOST}/hls/index.m3u8", link(keys[0], "hls", "index.m3u8", -1),
                        valid.replace("/hls/", "/hls-ranges/")):
                expect("403" in play(nodes[0], url), f"{url} was not rejected")

        def explain():
            text = nodes[0].shell(f"neuroctl explain '{link(keys[0], 'hls', 'index.m3u8', 600)}'")
            expect(f"{HOST}/hls/index.m3u8" in text, f"the report is about another URL:\n{text}")

        for name, (file, _) in STREAMS.items():
            record(f"two viewers play {name} through two nodes", partial(two_viewers, name, file))
        record("unsigned, expired and altered links are rejected", strangers)
        record("explain accepts a signed link", explain)


def link(key, folder, file, seconds):
    recipe = {}
    exec(example("recipes.md", "def folder_link"), recipe)
    return recipe["folder_link"](key, f"{HOST}/{folder}", file, seconds)


def play(node, url):
    """Returns the checksum of the decoded frames, along with any error messages."""
    at_node = url.replace(f"https://{HOST}", node.api_url)
    return subprocess.run(
        [*FFMPEG, "-headers", f"Host: {HOST}\r\n", "-i", at_node, "-f", "md5", "-"],
        text=True, timeout=300, stdout=subprocess.PIPE, stderr=subprocess.STDOUT).stdout
