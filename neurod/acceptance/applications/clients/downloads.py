"""Downloads large compressible files with curl and Chromium, and measures what that costs the node."""

import filecmp
import os
import random
import re
from functools import partial
from pathlib import Path

from node import ORIGIN_PORT, SITE, Node
from system import background, eventually, expect, expect_listener, install_debian_packages, run

MEGABYTES = {"5.csv": 5, "200.csv": 200, "no-ranges/100.csv": 100}
NGINX = f"""
daemon off; master_process off; pid nginx.pid; error_log stderr; events {{}}
http {{
    access_log off;
    types {{ text/csv csv; text/html html; }}
    server {{ listen {ORIGIN_PORT}; root .; expires 1h; location /no-ranges/ {{ max_ranges 0; }} }}
}}
"""
PAGE = """<script>
const request = new XMLHttpRequest();
request.open("GET", "200.csv", false);
request.send();
document.write(request.getResponseHeader("Content-Encoding") + " " + request.responseText.length);
</script>"""


def install():
    install_debian_packages(["chromium", "curl", "nginx"])


def check(directory, logs, record):
    (directory / "nginx.conf").write_text(NGINX)
    (directory / "index.html").write_text(PAGE)
    for name, megabytes in MEGABYTES.items():
        write_table(directory / name, megabytes)
    with (background("nginx", "-p", directory, "-c", "nginx.conf", log=logs / "origin.log"),
          Node(logs / "node.log") as node):
        eventually(partial(expect_listener, ORIGIN_PORT))
        # Only the largest file exceeds max-body, and is stored in slices.
        process = node.start_service(f"neurod localhost:{ORIGIN_PORT} --slab-size 1g --limit max-body=128MiB")
        for name in MEGABYTES:
            record(f"curl downloads and resumes {name}", partial(measure, directory, name, process.pid))
        record("Chromium decodes joined slices", partial(open_in_chromium, directory))


def write_table(path, megabytes):
    numbers = random.Random(1)
    rows = "".join(f"{row},sensor-{numbers.randrange(50)},{numbers.gauss(20, 5):.2f},ok\n" for row in range(500_000))
    path.parent.mkdir(exist_ok=True)
    with open(path, "w") as table:
        while table.tell() < megabytes * 10**6:
            table.write(rows)
        table.truncate(megabytes * 10**6)


def measure(directory, name, pid):
    saved = directory / "saved"
    length = MEGABYTES[name] * 10**6

    def download(*options):
        received = run("curl", "-fsS", "--compressed", "-o", saved, "-w", "%{size_download}", *options, f"{SITE}/{name}")
        filecmp.clear_cache()
        expect(filecmp.cmp(saved, directory / name, shallow=False), f"{name} arrived damaged")
        return int(received)

    def expect_compressed():
        size = run("curl", "-fsSH", "Accept-Encoding: gzip", "-o", os.devnull, "-w", "%{size_download}", f"{SITE}/{name}")
        expect(int(size) < length * 0.27, f"{name} still takes {size} bytes")

    download()
    # This download overtakes the compression, so only some slices of a sliced file are compressed.
    download()
    eventually(expect_compressed)
    before = cpu_seconds(pid)
    sizes = [download() for _ in range(5)]
    millis = (cpu_seconds(pid) - before) * 1000 / len(sizes)
    os.truncate(saved, length // 2)
    expect(download("--continue-at", "-") == length // 2, "the download was not resumed in the middle")
    memory = int(re.search(r"RssAnon:\s*(\d+)", Path(f"/proc/{pid}/status").read_text())[1]) // 1024
    return f"{sizes[-1] / 10**6:.1f} MB sent, {millis:.0f} ms of CPU, {memory} MiB of memory"


def cpu_seconds(pid):
    user, system = Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()[11:13]
    return (int(user) + int(system)) / os.sysconf("SC_CLK_TCK")


def open_in_chromium(directory):
    page = run("chromium", "--headless", "--no-sandbox", f"--user-data-dir={directory}/profile", "--dump-dom", SITE)
    expect("gzip 200000000" in page, f"the page did not get the whole file in gzip:\n{page}")
