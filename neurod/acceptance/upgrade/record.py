"""Records a data directory and a backup with a released build, as test data for FormatsIT.

    PYTHONPATH=bench python3 neurod/acceptance/upgrade/record.py CHECKOUT [--port FIRST]

CHECKOUT is a built checkout of the release. The script needs pebble and openssl, and uses four ports of 127.0.0.1. It
writes data-N.zip, backup-N.snap and contents-N.json, where N is the release's cluster version.
"""

import argparse
import json
import re
import subprocess
import tempfile
import time
import urllib.request
import zipfile
from pathlib import Path

from launcher import ROOT, Failure, Node, Program, is_listening
from release import Origin, neuroctl

TARGET = ROOT / "neurod/src/test/resources/recorded"
HOST = "shop.example"
VISITS = 7
CENTURY_SECONDS = 100 * 365 * 86400
# These files describe the process or the machine, or are empty space, and a node makes them again.
LEFT_OUT = re.compile(
    r"lock|address|bound|local-token|access\.log.*|snapshots/.*|raft/(lease|spare-.*)"
    r"|tls/(?!acme/|ca\.pem).*"
)


def run(*command: object) -> None:
    subprocess.run([str(word) for word in command], check=True, capture_output=True)


def authority(folder: Path, port: int) -> Program:
    """Returns a Pebble that validates nothing and issues certificates for a century. The file trust.p12 trusts it."""
    cert, key = folder / "cert.pem", folder / "key.pem"
    run(
        "openssl",
        "req",
        "-x509",
        "-newkey",
        "ec",
        "-pkeyopt",
        "ec_paramgen_curve:P-256",
        "-nodes",
        "-keyout",
        key,
        "-out",
        cert,
        "-subj",
        "/CN=pebble",
        "-addext",
        "subjectAltName=IP:127.0.0.1",
    )
    jdk = subprocess.check_output(ROOT / "bin/find-jdk", text=True).strip()
    run(
        f"{jdk}/bin/keytool",
        "-importcert",
        "-noprompt",
        "-file",
        cert,
        "-keystore",
        folder / "trust.p12",
        "-storepass",
        "public",
    )
    settings = {
        "listenAddress": f"127.0.0.1:{port}",
        "certificate": str(cert),
        "privateKey": str(key),
        "httpPort": port,
        "tlsPort": port,
        "certificateValidityPeriod": CENTURY_SECONDS,
    }
    (folder / "pebble.json").write_text(json.dumps({"pebble": settings}))
    return Program(
        "pebble",
        "-config",
        folder / "pebble.json",
        log=folder / "pebble.log",
        env={"PEBBLE_VA_ALWAYS_VALID": "1", "PEBBLE_VA_NOSLEEP": "1", "PEBBLE_WFE_NONCEREJECT": "0"},
    )


def configure(node: Node, checkout: Path, origin: str, directory: str) -> None:
    """Changes the configuration that the site arguments made, and adds a site with a certificate."""
    neuroctl(checkout, node, "site", "set", "default-ttl=10m")
    local = neuroctl(checkout, node, "config", "view")
    route = f'{{ path: "/recorded/**", redirect: "https://{HOST}/" }}'
    site = f'  {HOST}: {{ origin: "{origin}", preset: generic, routes: [{route}] }}\n'
    both = local.replace("sites:\n", "sites:\n" + site, 1)
    both = both.replace("listen:\n", 'listen:\n  - https: "127.0.0.1:0"\n', 1)
    acme = f'acme: {{ email: "ops@{HOST}", directory: "{directory}" }}\n'
    neuroctl(
        checkout, node, "config", "apply", node.write("new.yaml", both + acme), "--yes", tolerated="restart the node"
    )
    node.restart()
    node.wait_until((node.home / f"data/tls/acme/{HOST}.pem").exists)
    # Without the setting, a node that opens the data later does not look for the authority.
    neuroctl(checkout, node, "config", "apply", node.write("new.yaml", both), "--yes")


def visit(node: Node) -> None:
    port = re.findall(r"sites are served on .*?http://127\.0\.0\.1:(\d+)", node.output())[-1]
    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    for _ in range(VISITS):
        opener.open(f"http://127.0.0.1:{port}/page").close()


def pack(data: Path, archive: Path) -> None:
    traces = [str(data.parent), str(ROOT)]
    with zipfile.ZipFile(archive, "w", zipfile.ZIP_DEFLATED, compresslevel=9) as zipped:
        for file in sorted(each for each in data.rglob("*") if each.is_file()):
            name, content = file.relative_to(data).as_posix(), file.read_bytes()
            if LEFT_OUT.fullmatch(name):
                continue
            if found := [trace for trace in traces if trace.encode() in content]:
                raise Failure(f"{name} mentions {found[0]}")
            zipped.writestr(name, content)


def fill(node: Node, checkout: Path, backup: Path) -> dict[str, object]:
    """Stores one thing of each kind, takes the backup, and returns what a test needs to find them."""
    visit(node)
    seconds = int(time.time())
    neuroctl(checkout, node, "put", "in-snapshot", "one")
    token = (node.home / "data/token").read_text().strip()
    upload = urllib.request.Request(
        f"{node.api_url}/cache/upload", b"uploaded", {"Authorization": f"Bearer {token}"}, method="PUT"
    )
    urllib.request.build_opener(urllib.request.ProxyHandler({})).open(upload).close()
    tokens = {
        scope: neuroctl(checkout, node, "token", "create", "--scope", scope, "--name", scope).strip()
        for scope in ("read", "purge", "admin")
    }
    count = len(node.api("/admin/config/history")["versions"])
    versions = [node.request("GET", f"/admin/config?version={number}")[1] for number in range(1, count + 1)]
    neuroctl(checkout, node, "snapshot", "save", backup)
    neuroctl(checkout, node, "put", "in-log", "two")
    return {
        "seconds": seconds,
        "visits": VISITS,
        "tokens": tokens,
        "configurations": versions,
        "secret": (node.home / "data/secret").read_text(),
        "certificate": (node.home / f"data/tls/acme/{HOST}.pem").read_text(),
    }


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("checkout", type=Path)
    parser.add_argument("--port", type=int, default=9470)
    options = parser.parse_args()
    checkout, port = options.checkout.absolute(), options.port
    # With a preset, a node does not ask the origin which application it runs.
    arguments = [f"127.0.0.1:{port + 2}", "--preset", "generic", "--listen", "127.0.0.1:0"]
    with tempfile.TemporaryDirectory() as name, Origin(port + 2), authority(Path(name), port + 3) as pebble:
        pebble.launch(lambda: is_listening(port + 3))
        trust = f"-Djavax.net.ssl.trustStore={name}/trust.p12 -Djavax.net.ssl.trustStorePassword=public"
        with Node(
            *arguments,
            "--slab-size",
            "8m",
            "--drain-delay",
            "0s",
            "--log-level",
            "info",
            ports=(port, port + 1),
            neurod=checkout / "bin/neurod",
            env={"NEURO_JAVA_OPTS": trust},
        ) as node:
            node.launch()
            configure(node, checkout, arguments[0], f"https://127.0.0.1:{port + 3}/dir")
            backup = Path(name, "backup.snap")
            contents = fill(node, checkout, backup) | {"arguments": arguments}
            if node.stop() != 0:
                raise Failure(f"the node did not stop cleanly:\n{node.output()}")
            version = (node.home / "data/VERSION").read_text().split()[1]
            pack(node.home / "data", TARGET / f"data-{version}.zip")
            (TARGET / f"backup-{version}.snap").write_bytes(backup.read_bytes())
            (TARGET / f"contents-{version}.json").write_text(json.dumps(contents, indent=2) + "\n")


if __name__ == "__main__":
    main()
