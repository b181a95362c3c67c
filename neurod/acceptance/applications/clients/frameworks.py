"""Builds a SvelteKit and a React Router application with the code from the applications guide, and changes a page."""

import shutil
from collections.abc import Callable
from dataclasses import dataclass
from functools import partial
from pathlib import Path

from browser import Browser, Response
from guide import example
from node import ORIGIN_PORT, SITE, Node
from system import INSTALLS, SUITE, background, eventually, expect, expect_listener, install_npm_project, run

FETCH = {"Accept": "*/*", "Sec-Fetch-Dest": "empty", "Sec-Fetch-Mode": "cors", "Sec-Fetch-Site": "same-origin"}


@dataclass
class Framework:
    """In `data` and `action`, which are the URLs that the framework's client requests, {} stands for a page's path."""

    name: str
    recipe_file: str
    build: str
    serve: str
    data: str
    action: str


FRAMEWORKS = [
    Framework(
        "sveltekit",
        "src/hooks.server.js",
        "vite build",
        "node build",
        "{}/__data.json?x-sveltekit-invalidated=01",
        "{}?/like",
    ),
    Framework(
        "react-router",
        "app/root.jsx",
        "react-router build",
        "node_modules/.bin/react-router-serve build/server/index.js",
        "{}.data",
        "{}.data",
    ),
]


def install() -> None:
    for framework in FRAMEWORKS:
        install_npm_project(SUITE / "sites" / framework.name)


def check(directory: Path, logs: Path, record: Callable[[str, Callable[[], None]], None]) -> None:
    for framework in FRAMEWORKS:
        project, name = directory / framework.name, framework.name
        shutil.copytree(SUITE / "sites" / name, project)
        (project / "node_modules").symlink_to(INSTALLS / name / "node_modules")
        with open(project / framework.recipe_file, "a") as file:
            file.write(example("applications.md", framework.recipe_file))
        run("npm", "exec", "--call", framework.build, cwd=project)
        server = background(
            *framework.serve.split(), log=logs / f"{name}.log", cwd=project, env={"PORT": str(ORIGIN_PORT)}
        )
        with server, Node(logs / f"node-{name}.log") as node:
            eventually(lambda: expect_listener(ORIGIN_PORT))
            node.start_service(f"neurod localhost:{ORIGIN_PORT}")
            record(f"{name}: a guest's action renews the page and its data", partial(check_action, framework))
            record(f"{name}: a purge by prefix covers both", partial(check_purge, framework, node))


def page_and_data(framework: Framework, path: str) -> list[Response]:
    guest = Browser(SITE)
    return [
        guest.get(path).expect("likes"),
        guest.fetch("GET", framework.data.format(path), None, FETCH).expect("likes"),
    ]


def expect_hits(framework: Framework, path: str) -> None:
    for response in page_and_data(framework, path):
        expect(response.is_hit, f"{response} is not a hit")


def check_action(framework: Framework) -> None:
    for path in "/liked", "/other":
        eventually(partial(expect_hits, framework, path), seconds=10)
    headers = FETCH | {"Content-Type": "application/x-www-form-urlencoded"}
    Browser(SITE).fetch("POST", framework.action.format("/liked"), "like=1", headers).expect()
    for response in page_and_data(framework, "/liked"):
        response.expect("1 likes")
    expect_hits(framework, "/other")


def check_purge(framework: Framework, node: Node) -> None:
    eventually(partial(expect_hits, framework, "/post"), seconds=10)
    node.shell(example("applications.md", "cache purge --prefix").replace("https://app.example", SITE))
    for response in page_and_data(framework, "/post"):
        expect(not response.is_hit, f"{response} is still cached")
