"""Lets Chromium read a large file from another site, whose origin sends CORS headers only on request and no Vary."""

from functools import partial

from browser import Browser
from node import ORIGIN_PORT, SITE, Node
from system import background, eventually, expect, expect_listener, install_debian_packages, run

PAGES = f"http://127.0.0.1:{ORIGIN_PORT}"
NGINX = f"""
daemon off; master_process off; pid nginx.pid;
events {{}}
http {{
  access_log off;
  map $http_origin $allowed {{ {PAGES} $http_origin; }}
  server {{
    listen {ORIGIN_PORT};
    root .;
    expires 1h;
    add_header Access-Control-Allow-Origin $allowed;
    add_header Access-Control-Allow-Headers *;
    add_header Access-Control-Expose-Headers *;
    if ($request_method = OPTIONS) {{ return 204; }}
  }}
}}
"""
# The player's header causes a preflight. The requests are synchronous, so that they end before the page has loaded.
PAGE = f"""<script>
for (const range of ["0-99", "100-199", "99999999-"]) {{
  const request = new XMLHttpRequest();
  request.open("GET", "{SITE}/film", false);
  request.setRequestHeader("Range", "bytes=" + range);
  request.setRequestHeader("CMCD-Session", `sid="${{crypto.randomUUID()}}"`);
  request.send();
  document.write(request.status, request.getResponseHeader("Cache-Status")?.includes("; hit") ? " hit, " : " miss, ");
}}
</script>"""


def install():
    install_debian_packages(["chromium", "nginx"])


def check(directory, logs, record):
    (directory / "nginx.conf").write_text(NGINX)
    (directory / "index.html").write_text(PAGE)
    (directory / "film").write_bytes(bytes(12 << 20))
    with background("nginx", "-p", directory, "-c", "nginx.conf", "-e", "stderr", log=logs / "origin.log"), \
            Node(logs / "node.log") as node:
        eventually(lambda: expect_listener(ORIGIN_PORT))
        node.start_service(f"neurod localhost:{ORIGIN_PORT}")
        record("CORS works after a request without Origin", partial(read_ranges, directory))


def read_ranges(directory):
    Browser(SITE).get("/film").expect()
    page = run("chromium", "--headless", "--no-sandbox", f"--user-data-dir={directory}/profile", "--dump-dom", PAGES)
    expect("206 miss, 206 hit, 416" in page, f"the page shows {page.partition('</script>')[2]}")
