"""Helpers for installing packages, running processes and waiting for results."""

import hashlib
import os
import shlex
import shutil
import subprocess
import tempfile
import time
from contextlib import contextmanager
from pathlib import Path

from launcher import Failure, Program, is_listening

SUITE = Path(__file__).resolve().parent
REPOSITORY = SUITE.parents[2]
DAY = REPOSITORY / "bench/day"
BUILD = Path(os.environ.get("NEURO_APPLICATIONS_BUILD", REPOSITORY)).resolve()
INSTALLS = Path(os.environ.get("NEURO_APPLICATIONS_DIR", REPOSITORY / "target/application-installs")).resolve()


def expect(condition, problem):
    if not condition:
        raise Failure(problem)


def eventually(check, seconds=180):
    """Repeats a check until it passes and returns its result. Raises its last failure if time runs out."""
    deadline = time.monotonic() + seconds
    while True:
        try:
            return check()
        except Failure as failure:
            expect(time.monotonic() < deadline, f"after {seconds} s, {failure}")
            time.sleep(0.25)


def run(*command, cwd=None, env=None):
    """Runs a command and returns its output. The variables in `env` are added to the environment."""
    done = subprocess.run(
        command, cwd=cwd, env=os.environ | (env or {}), text=True, timeout=1800,
        stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
    expect(done.returncode == 0, f"{shlex.join(map(str, command))} exited with {done.returncode}:\n{done.stdout}")
    return done.stdout


@contextmanager
def background(*command, log, cwd=None, env=None):
    """Runs a command until the context ends, and appends its output to a log file."""
    with Program(*command, log=log, cwd=cwd, env=env) as program:
        program.spawn()
        yield program.process


def expect_listener(port):
    expect(is_listening(port), f"nothing is listening on port {port}")


def expect_clean_logs(*logs):
    """Checks that no node has logged an error or a violated invariant."""
    run(REPOSITORY / ".ci/check-logs", *logs)


def install_debian_packages(packages):
    states = run("dpkg-query", "--show", "--showformat=${Package} ${db:Status-Status}\n").splitlines()
    missing = [package for package in packages if f"{package} installed" not in states]
    if missing:
        print("== installing", *missing)
        run("apt-get", "update")
        run("apt-get", "install", "-y", "--no-install-recommends", *missing, env={"DEBIAN_FRONTEND": "noninteractive"})


def install_conda_package(name, version="*"):
    """Installs a program that Debian lacks from conda-forge, so that its commands are in INSTALLS/name/bin."""
    stamp = INSTALLS / name / "installed"
    if stamp.exists():
        return
    expect(shutil.which("micromamba"), f"installing {name} requires micromamba; see https://mamba.readthedocs.io")
    print(f"== installing {name}")
    run("micromamba", "create", "--yes", "--prefix", stamp.parent, "--channel", "conda-forge", f"{name}={version}")
    stamp.touch()


def install_npm_project(source, releases=()):
    """Copies a project to INSTALLS, installs its packages and builds its releases, unless the copy is up to date."""
    target = INSTALLS / source.name
    files = sorted(path for path in source.rglob("*") if path.is_file())
    digest = hashlib.sha256(b"".join(bytes(path.relative_to(source)) + path.read_bytes() for path in files))
    stamp = target / f"built-{digest.hexdigest()}"
    if stamp.exists():
        return
    print(f"== installing {source.name}")
    if target.exists():
        shutil.rmtree(target)
    shutil.copytree(source, target)
    run("npm", "install", "--ignore-scripts", "--no-audit", "--no-fund", cwd=target)
    for release in releases:
        run("npm", "run", "build", cwd=target, env={"RELEASE": release})
    stamp.touch()


def install_chromium():
    """Installs Chromium, and the script through which the checks use it."""
    install_debian_packages(["chromium"])
    install_npm_project(SUITE / "sites/chromium")


@contextmanager
def download_directory(name):
    """Yields a temporary directory in INSTALLS, so that an interrupted download is not mistaken for a complete one."""
    print(f"== downloading {name}")
    INSTALLS.mkdir(parents=True, exist_ok=True)
    with tempfile.TemporaryDirectory(dir=INSTALLS) as directory:
        yield Path(directory)
