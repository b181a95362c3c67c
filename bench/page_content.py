"""Creates the site that pages.py loads: a gallery of photographs, and two releases of an application."""

import filecmp
import itertools
import os
import random
import re
import shutil
import subprocess
import sys
import tarfile
import time
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path

from launcher import ROOT
from page_browser import reporting_script
from page_servers import TEXT_TYPES

LIBRARIES, FONTS = Path("/usr/share/javascript"), ROOT / "web/node_modules/@fontsource-variable"
ASSETS = {
    "bootstrap.css": LIBRARIES / "bootstrap4/css/bootstrap.min.css",
    "bootstrap.js": LIBRARIES / "bootstrap4/js/bootstrap.bundle.min.js",
    "jquery.js": LIBRARIES / "jquery/jquery.min.js",
    "text.woff2": FONTS / "geist/files/geist-latin-wght-normal.woff2",
    "title.woff2": FONTS / "geist-mono/files/geist-mono-latin-wght-normal.woff2",
}
THEME = """
    @font-face { font-family: text; src: url(text.woff2); font-display: swap }
    @font-face { font-family: title; src: url(title.woff2); font-display: swap }
    body { font-family: text } h1 { font-family: title } img { max-width: 100%; height: auto }"""
PHOTOS = Path("/usr/share/backgrounds/mate/nature")
# These are two consecutive releases of a React application that was built with Vite.
PACKAGE, VERSIONS = "@modelcontextprotocol/inspector-client", ("0.21.1", "0.21.2")
OLD_PAGE, NEW_PAGE, MAIN_IMAGE = "old", "new", "main.jpg"
# WordPress scales uploads with this JPEG quality. The AVIF copies have the quality and the colors of a node's.
JPEG_OPTIONS, AVIF_OPTIONS = "[Q=82,strip,optimize_coding]", "[Q=65,effort=3,subsample_mode=off,strip]"
# A browser guesses a file's lifetime from its age if the server states none.
FILE_AGE_SECONDS = 30 * 86400


@dataclass(frozen=True)
class Page:
    thumbnails: int = 11
    has_scripts_in_head: bool = False
    script_attribute: str = ""
    main_attribute: str = "fetchpriority=high"
    thumbnail_attribute: str = ""


PAGES = {
    "gallery": Page(),
    "blocking": Page(has_scripts_in_head=True),
    "deferred": Page(has_scripts_in_head=True, script_attribute="defer"),
    "lazy": Page(thumbnail_attribute="loading=lazy"),
    "unmarked": Page(main_attribute=""),
    "short": Page(thumbnails=4),
}


def download_releases() -> list[Path]:
    """Returns the folders of the application's two releases, which are downloaded only once."""
    folders = [ROOT / "bench/target/releases" / version for version in VERSIONS]
    for folder in folders:
        if not (folder / "package").exists():
            folder.mkdir(parents=True, exist_ok=True)
            name = subprocess.check_output(
                ["npm", "pack", "--loglevel=error", f"{PACKAGE}@{folder.name}"], cwd=folder, text=True
            )
            with tarfile.open(folder / name.strip()) as archive:
                archive.extractall(
                    folder,
                    [
                        each
                        for each in archive
                        if each.isfile() and ".." not in each.name and each.name.startswith("package/dist/")
                    ],
                )
    return [folder / "package/dist" for folder in folders]


def html(page: Page) -> str:
    words, chance = re.findall(r"\w+", (ROOT / "LICENSE").read_text()), random.Random(1)
    scripts = "".join(f"<script {page.script_attribute} src={name}.js></script>" for name in ("jquery", "bootstrap"))
    cards = "".join(
        f"<div class=col-md-6><img src={number}.jpg width=600 height=400 {page.thumbnail_attribute}>"
        f"<p>{' '.join(chance.choices(words, k=60))}</div>"
        for number in range(page.thumbnails)
    )
    return f"""<!doctype html><meta charset=utf-8><meta name=viewport content="width=device-width">
        <link rel=icon href="data:,">{reporting_script()}
        <link rel=stylesheet href=bootstrap.css><link rel=stylesheet href=theme.css>
        {scripts if page.has_scripts_in_head else ""}
        <body class=container><h1>Pictures</h1><p>This is the main image.</p>
        <img src={MAIN_IMAGE} width=1200 height=900 {page.main_attribute}><div class=row>{cards}</div>
        {"" if page.has_scripts_in_head else scripts}"""


def create_image(photo: Path, file: Path, width: int, height: int) -> None:
    subprocess.run(
        ["vips", "thumbnail", photo, f"{file}{JPEG_OPTIONS}", str(width), f"--height={height}", "--crop=centre"],
        check=True,
    )


def create_gallery(folder: Path, photos: Path) -> None:
    files = sorted(file for file in photos.glob("*") if file.suffix.lower() in (".jpg", ".jpeg", ".png"))
    if not files:
        sys.exit(f"{photos} has no JPEG or PNG files; install mate-backgrounds, or name another folder with --photos")
    main = max(files, key=lambda file: file.stat().st_size)
    create_image(main, folder / MAIN_IMAGE, 1200, 900)
    others = [file for file in files if file != main] or files
    for number, photo in zip(range(Page.thumbnails), itertools.cycle(others)):
        create_image(photo, folder / f"{number}.jpg", 600, 400)
    for name, source in ASSETS.items():
        shutil.copy(source, folder / name)
    (folder / "theme.css").write_text(THEME)
    for name, page in PAGES.items():
        (folder / f"{name}.html").write_text(html(page))


def add_release(folder: Path, release: Path, page: str) -> None:
    """Copies a release into the site, where its index.html becomes the given page."""
    index = release / "index.html"
    if not index.is_file():
        sys.exit(f"{release} has no index.html")
    (folder / f"{page}.html").write_text(index.read_text() + reporting_script())
    for file in release.rglob("*"):
        copy = folder / file.relative_to(release)
        if file.is_file() and file != index:
            if copy.exists() and not filecmp.cmp(file, copy, shallow=False):
                sys.exit(f"{file} differs from another file of that name; a file that changes needs a hash in its name")
            copy.parent.mkdir(parents=True, exist_ok=True)
            shutil.copy(file, copy)


def prepare_copy(file: Path) -> None:
    """Writes the smaller copy that an expert's build step would put beside a file."""
    if file.suffix[1:] in TEXT_TYPES:
        subprocess.run(["brotli", "--best", "--force", file], check=True)
    elif file.suffix == ".jpg":
        subprocess.run(["vips", "copy", file, f"{file}.avif{AVIF_OPTIONS}"], check=True)


def create_site(folder: Path, photos: Path, releases: list[Path]) -> None:
    create_gallery(folder, photos)
    for release, page in zip(releases, (OLD_PAGE, NEW_PAGE), strict=False):
        add_release(folder, release, page)
    with ThreadPoolExecutor(os.cpu_count()) as workers:
        list(workers.map(prepare_copy, list(folder.rglob("*"))))
    for file in folder.rglob("*"):
        os.utime(file, (time.time() - FILE_AGE_SECONDS,) * 2)
