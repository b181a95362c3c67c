"""Downloads the suites, unless there is a local copy."""

import os
import tempfile
from pathlib import Path

from system import REPOSITORY, expect, run

DOWNLOADS = Path(os.environ.get("NEURO_CONFORMANCE_DIR", REPOSITORY / "target/conformance-suites")).resolve()


class Checkout:
    """A GitHub repository at a pinned commit."""

    def __init__(self, repository, commit):
        self.url = f"https://github.com/{repository}"
        self.commit = commit
        self.path = DOWNLOADS / repository.split("/")[1]

    def install(self):
        if not self.path.exists():
            self._download()
        found = run("git", "rev-parse", "HEAD", cwd=self.path).strip()
        expect(found == self.commit, f"{self.path} is at commit {found}; check out {self.commit} or delete it")

    def _download(self):
        print(f"downloading {self.url}")
        DOWNLOADS.mkdir(parents=True, exist_ok=True)
        with tempfile.TemporaryDirectory(dir=DOWNLOADS) as directory:
            clone = Path(directory, "clone")
            run("git", "init", clone)
            run("git", "fetch", "--depth=1", self.url, self.commit, cwd=clone)
            run("git", "checkout", self.commit, cwd=clone)
            clone.rename(self.path)
