"""Serves a MkDocs site and Django's files as the folder guide describes, without another web server."""

import os
import time
from pathlib import Path
from urllib.request import urlopen

from application import PASSWORD
from apps.django import Django
from browser import Browser, Image
from clients.bucket import build, check_pages, expect_page, expect_status
from guide import example
from node import ORIGIN_PORT, SITE, Node, cluster
from system import DAY, eventually, expect, install_debian_packages, install_npm_project, run

GUIDE = "folder.md"
PROMISED_SECONDS = 2
LARGE_BYTES = 128 << 20


def install():
    install_debian_packages(["chromium", "mkdocs", "rsync", *Django.debian_packages])
    install_npm_project(DAY / "recorder")


def check(directory, logs, record):
    current = directory / "current"
    release(directory, "first")
    with Node(logs / "node.log") as node:
        node.start_service(f"neurod {current}")
        record("the greeting finds the home page", lambda: node.expect_output("Served from the disk"))
        record("Chromium opens pages, folders and the 404 page", lambda: check_pages(directory))
        record("hidden files, outside links and FIFOs get 404", lambda: check_confinement(current))
        record("a switched link and rsync deploy without a purge", lambda: check_deployments(directory))
        record("a download never mixes two versions", lambda: check_downloads(current, node))
    with serve_example(logs / "node-assets.log", "app.example", "/srv/app", directory):
        record("browsers keep assets, but not their 404s", lambda: check_assets(current))

    shop = directory / "shop"
    shop.mkdir()
    with Django(shop, logs, ORIGIN_PORT, SITE) as django:
        django.start()
        run("/usr/bin/python3", "-m", "django", "collectstatic", "--no-input", env=django.variables())
        with serve_example(logs / "node-django.log", "shop.example", "/srv/shop", shop):
            record("Django's /static and /media come from the disk", lambda: check_django(directory, django))
            record("an uploaded page runs no scripts", lambda: check_hostile_upload(directory, shop))

    with cluster(2, logs, "--slab-size 64m --file-dirs /proc/self/cwd/www") as nodes:
        record("each node reads its own disk", lambda: check_cluster(nodes))


def serve_example(log, host, folder, actual_folder):
    """Starts a node with one of the guide's configurations, adapted to localhost."""
    text = example(GUIDE, host).replace(f"{host}:", "localhost:\n    http: serve").replace(folder, str(actual_folder))
    node = Node(log)
    node.write("origins.yaml", text + "listen: [{ http: '127.0.0.1:8088' }]")
    node.start_service("neurod --origins origins.yaml", ready="ready on")
    return node


def release(directory, edition):
    build(directory, edition)
    (directory / "next").symlink_to((directory / "dist").rename(directory / edition))
    (directory / "next").replace(directory / "current")


def check_confinement(site):
    (site / ".env").write_text("secret")
    (site / "outside").symlink_to("../mkdocs.yml")
    os.mkfifo(site / "pipe")
    for path in ["/.env", "/%2eenv", "/outside", "/pipe", "/%252e%252e/mkdocs.yml"]:
        expect_status(path, 404)


def check_deployments(directory):
    def expect_change(old, new):
        time.sleep(PROMISED_SECONDS)
        expect_status(f"/{old}/", 404)
        expect_status(f"/{new}/", 200)
        expect_page(directory, "/", f"The {new} edition of index")

    expect_status("/first/", 200)
    expect_status("/second/", 404)
    release(directory, "second")
    expect_change("first", "second")
    run("rsync", "--archive", "--delete", "first/", "current/", cwd=directory)
    expect_change("second", "first")


def check_downloads(site, node):
    file, draft = site / "large.bin", site / ".draft"

    def download_during(change):
        file.write_bytes(bytes(LARGE_BYTES))
        with urlopen(f"{SITE}/{file.name}") as response:
            change()
            body = response.read(LARGE_BYTES)
        expect(b"x" not in body, "the download contains parts of the new version")
        return len(body)

    def expect_closed():
        files = run("find", f"/proc/{node.process.pid}/fd", "-lname", f"*{file.name}*")
        expect(not files, f"the node has not closed {files}")

    draft.write_bytes(b"x" * LARGE_BYTES)
    expect(download_during(lambda: run("cp", draft, file)) < LARGE_BYTES, "the download was not aborted")
    expect(download_during(lambda: draft.replace(file)) == LARGE_BYTES, "the download did not finish")
    urlopen(f"{SITE}/{file.name}").close()
    eventually(expect_closed, 5)


def check_assets(site):
    (site / "assets").mkdir()
    (site / "assets/a1.js").write_text("code")
    for name, is_kept in ("a1.js", True), ("b2.js", False):
        header = Browser(SITE).get(f"/assets/{name}").headers.get("Cache-Control", "")
        expect(("immutable" in header) == is_kept and "no-cache" not in header, f"{name} has {header}")


def check_django(directory, django):
    expect_page(directory, django.login_page, "Django administration")
    editor = Browser(SITE)
    django.sign_in(editor, PASSWORD)
    editor.get("/static/admin/css/base.css").expect("DJANGO Admin styles")
    django.upload(editor, Image("photo.png", os.urandom(300_000)))
    requests = django.access_log.read_text()
    expect("/static/" not in requests and "/media/" not in requests, f"Django has served files:\n{requests}")


def check_hostile_upload(directory, shop):
    Path(shop, "media/page.html").write_text("<body>Harmless<script>document.body.textContent = 'Attack'</script>")
    expect_page(directory, "/media/page.html", "Harmless")


def check_cluster(nodes):
    """The nodes share a host, but /proc/self/cwd leads each of them to another directory."""
    def expect_own_files():
        for number in range(20):
            for node in nodes:
                Browser(node.api_url).get(f"/?{number}", {"Host": "docs.example"}).expect(node.api_url)

    for node in nodes:
        (node.home / "www").mkdir()
        (node.home / "www/index.html").write_text(node.api_url)
    config = nodes[0].write("shared.yaml", "origins: [{ host: docs.example, pattern: '**', origin: /proc/self/cwd/www }]")
    nodes[0].shell(f"neuroctl config apply {config}")
    eventually(expect_own_files, 30)
