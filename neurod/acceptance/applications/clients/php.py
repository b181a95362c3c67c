"""Runs the migration guide's configurations for PHP-FPM, with Debian's nginx between PHP and the node."""

import json
from collections.abc import Callable
from pathlib import Path

from browser import Browser
from guide import example
from node import ORIGIN_PORT, Node
from system import background, eventually, expect, expect_listener, install_debian_packages

GUIDE = "migrating.md"
HTTPS_SITE = "https://localhost"
VISITOR = "127.0.0.7"
UPLOAD_BYTES = 5 << 20
SCRIPT = """<?php
header('Content-Type: application/json');
header('Cache-Control: ' . (isset($_GET['cached']) ? 'public, max-age=60' : 'no-store'));
echo json_encode($_SERVER + ['uploaded' => strlen(file_get_contents('php://input'))]);
"""


def install() -> None:
    install_debian_packages(["nginx", "php-fpm"])


def check(directory: Path, logs: Path, record: Callable[[str, Callable[[], None]], None]) -> None:
    root, socket = directory / "www", directory / "php.sock"
    (root / "admin").mkdir(parents=True)
    for name in "index.php", "admin/index.php", "photo.jpg", ".env":
        (root / name).write_text(SCRIPT)
    for name in "snippets", "fastcgi.conf":
        (directory / name).symlink_to(f"/etc/nginx/{name}")
    site = example(GUIDE, "fastcgi_pass").replace("blog.example", "localhost")
    site = site.replace("/var/www/blog", str(root)).replace("/run/php/php-fpm.sock", str(socket))
    (directory / "nginx.conf").write_text(
        f"daemon off; master_process off; user root; pid nginx.pid; events {{}}\n"
        f"http {{ access_log off; client_body_temp_path {directory}/bodies;\n{site}}}"
    )
    (directory / "php.conf").write_text(
        f"error_log = {logs}/php.log\n[www]\nlisten = {socket}\npm = static\npm.max_children = 2\n"
    )
    fpm = max(Path("/usr/sbin").glob("php-fpm*"))
    with (
        background(
            fpm, "--nodaemonize", "--allow-to-run-as-root", "--fpm-config", directory / "php.conf", log=logs / "php.log"
        ),
        background("nginx", "-p", directory, "-c", "nginx.conf", "-e", "stderr", log=logs / "origin.log"),
        Node(logs / "node.log") as node,
    ):
        eventually(lambda: expect_listener(ORIGIN_PORT))
        eventually(lambda: expect(socket.exists(), "PHP-FPM has no socket"))
        origins = example(GUIDE, "max-upload").replace("blog.example", "localhost")
        node.write("origins.yaml", origins + "listen: [{ https: '127.0.0.1:443' }]\n")
        node.start_service("neurod --origins origins.yaml", ready="ready on")
        record("PHP sees the visitor's address, scheme, host and port", check_visitor)
        record("pretty URLs, folders and path info find their script", check_scripts)
        record("a page with a lifetime is cached", lambda: eventually(expect_hit, seconds=10))
        record("the node sets the limit for uploads", check_uploads)
        record("uploaded files do not run, and hidden ones get 404", check_files)


def expect_variables(target: str, **wanted: str) -> None:
    found = json.loads(Browser(HTTPS_SITE, address=VISITOR).get(target).expect().text)
    expect(wanted.items() <= found.items(), f"for {target}, PHP got {found}")


def check_visitor() -> None:
    expect_variables(
        "/", REMOTE_ADDR=VISITOR, HTTPS="on", REQUEST_SCHEME="https", SERVER_NAME="localhost", SERVER_PORT="443"
    )


def check_scripts() -> None:
    expect_variables("/2026/hello?a=b", SCRIPT_NAME="/index.php", REQUEST_URI="/2026/hello?a=b", QUERY_STRING="a=b")
    expect_variables("/admin", SCRIPT_NAME="/admin/index.php", REQUEST_URI="/admin/")
    expect_variables("/index.php/feed", SCRIPT_NAME="/index.php", PATH_INFO="/feed")


def expect_hit() -> None:
    response = Browser(HTTPS_SITE).get("/?cached").expect()
    expect(response.is_hit, f"{response} is not a hit")


def check_uploads() -> None:
    guest = Browser(HTTPS_SITE)
    guest.send("POST", "/upload", bytes(UPLOAD_BYTES)).expect(f'"uploaded":{UPLOAD_BYTES}')
    response = guest.send("POST", "/upload", headers={"Content-Length": str(65 << 20), "Expect": "100-continue"})
    expect(response.status == 413, f"{response} has accepted too large a body")


def check_files() -> None:
    Browser(HTTPS_SITE).get("/photo.jpg").expect("<?php")
    for target in "/photo.jpg/a.php", "/missing.php", "/.env":
        response = Browser(HTTPS_SITE).get(target)
        expect(response.status == 404, f"{response} was served")
