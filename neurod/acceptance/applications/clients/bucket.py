"""Publishes a site as the bucket guide describes, with MkDocs, the AWS CLI, SeaweedFS and Chromium."""

import json
import secrets
import shutil
from contextlib import contextmanager
from pathlib import Path

from browser import Browser
from node import SITE, Node, cluster
from system import (
    DAY, INSTALLS, background, eventually, expect, install_conda_package, install_debian_packages,
    install_npm_project, run)

ORIGIN = "s3://sites/docs"
SECRET = secrets.token_hex(20)
AWS = {
    "AWS_ENDPOINT_URL": "http://localhost:8333",
    "AWS_REGION": "eu-central-1",
    "AWS_ACCESS_KEY_ID": "publisher",
    "AWS_SECRET_ACCESS_KEY": SECRET,
}
# The text appears only if Chromium has accepted both the script and the style sheet.
SCRIPT = "document.body.append(`At ${location.pathname} with order ${getComputedStyle(document.body).order}`);"


def install():
    install_debian_packages(["awscli", "chromium", "mkdocs"])
    install_conda_package("seaweedfs")
    install_npm_project(DAY / "recorder")


def check(directory, logs, record):
    with seaweedfs(directory, logs):
        publish(directory, "first")
        with serve(logs / "node.log") as node:
            record("Chromium opens pages, folders and the 404 page", lambda: check_pages(directory))
            record("files come from the cache", check_files)
            record("visitors cannot list, leave or write", check_confinement)
            record("a purge confirms a deployment", lambda: check_deployment(directory, node))
        with serve(logs / "node-application.log", "--not-found '/index.html 200'"):
            record("a single-page application loads", lambda: expect_page(directory, "/17", "At /17 with order 7"))
        with serve(logs / "node-wrong-key.log", AWS_SECRET_ACCESS_KEY="wrong") as node:
            record("a wrong key is reported", lambda: node.expect_output("SignatureDoesNotMatch"))
        with serve(logs / "node-no-key.log", AWS_ACCESS_KEY_ID="", AWS_SECRET_ACCESS_KEY="") as node:
            record("a missing key is reported", lambda: node.expect_output("AWS_ACCESS_KEY_ID is not set"))
        with cluster(2, logs, "--slab-size 64m", AWS) as nodes:
            record("a cluster shares the site but not the key", lambda: check_cluster(directory, nodes))


@contextmanager
def seaweedfs(directory, logs):
    keys = {"accessKey": AWS["AWS_ACCESS_KEY_ID"], "secretKey": SECRET}
    config = directory / "s3.json"
    config.write_text(json.dumps({"identities": [{"name": "publisher", "credentials": [keys], "actions": ["Admin"]}]}))
    # SeaweedFS names its sockets in /tmp after its ports, so runs in different network namespaces could collide.
    port = 10000 + secrets.randbelow(8000)
    with background(
            INSTALLS / "seaweedfs/bin/weed", "server", f"-dir={directory}", "-ip=127.0.0.1",
            f"-master.port={port}", f"-volume.port={port + 1}", f"-filer.port={port + 2}",
            "-volume.max=100", "-volume.preStopSeconds=0", "-master.volumeSizeLimitMB=16", "-s3",
            f"-s3.config={config}", log=logs / "seaweedfs.log", cwd=directory):
        eventually(lambda: run("curl", "--silent", AWS["AWS_ENDPOINT_URL"]))
        run("aws", "s3", "mb", "s3://sites", env=AWS)
        run("aws", "s3", "cp", config, "s3://sites/private.json", env=AWS)
        yield


@contextmanager
def serve(log, options="", **variables):
    with Node(log) as node:
        node.env |= AWS | variables
        node.start_service(f"neurod {ORIGIN} {options}")
        yield node


def publish(directory, edition):
    build(directory, edition)
    run("aws", "s3", "sync", "--delete", "dist", ORIGIN, cwd=directory, env=AWS)


def build(directory, edition):
    """Builds the site in `dist`. Each edition has one page that the others lack."""
    source = directory / "docs"
    shutil.rmtree(source, ignore_errors=True)
    source.mkdir()
    pages = {f"{name}.md": f"The {edition} edition of {name}" for name in ["index", "guide", "café + tea", edition]}
    for name, text in (pages | {"app.js": SCRIPT, "app.css": "body { order: 7 }", "empty.txt": ""}).items():
        (source / name).write_text(text)
    settings = {"site_name": "Manual", "site_dir": "dist", "extra_css": ["app.css"], "extra_javascript": ["app.js"]}
    (directory / "mkdocs.yml").write_text(json.dumps(settings))
    run("mkdocs", "build", cwd=directory)


def expect_page(directory, path, *texts):
    """Opens a page in Chromium, which keeps its cache between calls."""
    page = run("node", INSTALLS / "recorder/read.js", shutil.which("chromium"), directory / "profile", SITE + path)
    for text in texts:
        expect(text in page, f"Chromium does not show {text!r} at {path}:\n{page[-1000:]}")


def expect_status(path, status, method="GET", body=None):
    response = Browser(SITE).send(method, SITE + path, body)
    expect(response.status == status, f"expected status {status} for {method} {response}")


def check_pages(directory):
    expect_page(directory, "/", "The first edition of index", "At / with order 7")
    expect_page(directory, "/guide", "The first edition of guide", "At /guide/ with order 7")
    expect_page(directory, "/no/such/page", "Page not found", "with order 7")
    expect_status("/caf%C3%A9%20+%20tea", 301)
    for path in ["/nothing", "/css", "/css/", "/app.js/", "/app.js/more"]:
        expect_status(path, 404)


def check_files():
    for path in ["/", "/app.js", "/empty.txt", "/caf%C3%A9%20+%20tea/"]:
        Browser(SITE).get(path).expect()
        response = Browser(SITE, {"session": "1"}).get(path).expect()
        expect(response.is_hit, f"{response} is not a hit")


def check_confinement():
    for path in ["/?list-type=2", "/index.html?acl", "/index.html?versionId=1"]:
        Browser(SITE).get(path).expect("edition of index")
    for parent in ["../", "%2e%2e/", "..%2f", "%252e%252e/", "..%5c", "/../"]:
        text = run("curl", "--silent", "--path-as-is", f"{SITE}/{parent}private.json")
        expect(SECRET not in text, f"{parent} leaves the folder")
    for method in ["PUT", "POST", "DELETE"]:
        expect_status("/index.html", 405, method, "defaced")


def check_deployment(directory, node):
    expect_status("/first", 301)
    expect_status("/second", 404)
    publish(directory, "second")
    output = node.shell(f"neuroctl cache purge --pages {SITE}/")
    expect("purged on all" in output, output)
    expect_status("/first", 404)
    expect_status("/second", 301)
    expect_page(directory, "/", "The second edition of index")


def check_cluster(directory, nodes):
    def expect_edition(edition):
        for node in nodes:
            for path in ["/", "/guide/", "/users/17"]:
                Browser(node.api_url).get(path, {"Host": "docs.example"}).expect(f"The {edition} edition")

    config = directory / "origins.yaml"
    config.write_text(f"origins: [{{ host: docs.example, pattern: '**', origin: '{ORIGIN}', not-found: /index.html 200 }}]")
    nodes[0].shell(f"neuroctl config apply {config}")
    eventually(lambda: expect_edition("second"), 30)
    publish(directory, "third")
    nodes[0].shell("neuroctl cache purge http://docs.example/index.html http://docs.example/guide/index.html")
    expect_edition("third")
    for node in nodes:
        for file in [node.log, *Path(node.home).rglob("*")]:
            expect(not file.is_file() or SECRET.encode() not in file.read_bytes(), f"{file} contains the key")
