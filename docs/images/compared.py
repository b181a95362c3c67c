#!/usr/bin/env python3
"""Draws compared.svg in its own directory, from the tables in docs/benchmarks. Run python3 docs/images/compared.py.

With --check, the script changes nothing, and fails if the chart does not show the tables' figures.
"""

import argparse
import re
from pathlib import Path
from typing import NamedTuple

HERE = Path(__file__).resolve().parent
SERVERS = ["nginx, common setup", "nginx, expert's setup", "NeuroCache"]
WIDTH, LEFT, TOP, PANEL_WIDTH, PANEL_HEIGHT, BAR_WIDTH, LINE_HEIGHT = 820, 165, 72, 220, 154, 145, 30
STYLE = """
svg { --page: #ffffff; --text: #1f2328; --soft: #57606a; --ours: #0072b2; --other: #a5adb8; }
@media (prefers-color-scheme: dark) {
svg { --page: #0d1117; --text: #e6edf3; --soft: #a5adb8; --ours: #56b4e9; --other: #57606a; } }
text { font: 13px system-ui, sans-serif; fill: var(--text); }
.title { font-weight: 600; }
.note { fill: var(--soft); }
.ours { font-weight: 600; fill: var(--ours); }
rect.other { fill: var(--other); }
"""


class Panel(NamedTuple):
    title: str
    subtitle: str
    label: str
    values: list[float]


def row(table: str, *names: str) -> dict[str, str]:
    """Returns the cells of the one row that has all the names, among the tables whose heading starts with `table`."""
    found = []
    for page in (HERE.parent / "benchmarks").glob("*.md"):
        for lines in re.findall(r"(?m)(?:^\|.*\n)+", page.read_text(encoding="utf-8")):
            head, *rows = [[cell.strip() for cell in line.strip("|").split("|")] for line in lines.splitlines()]
            if head[0].startswith(table):
                found += [dict(zip(head, cells, strict=True)) for cells in rows if set(names) <= set(cells)]
    if len(found) != 1:
        raise SystemExit(f"docs/benchmarks has {len(found)} rows with {names} in tables that start with {table!r}")
    return found[0]


def column(table: str, heading: str, names: list[str]) -> list[float]:
    """Returns the number at the start of each named row's cell, which may look like "78.1%" or "4,516 (4,400–4,552)"."""
    return [float(row(table, name)[heading].split()[0].replace(",", "").removesuffix("%")) for name in names]


def failed_percent(proxy: str) -> float:
    """Adds up the cells of the form "3 of 127; 1.5 s" for all kinds of views."""
    cells = [cell for heading, cell in row("scrapers", "forged", proxy).items() if "views" in heading and " of " in cell]
    counts = [[int(number.replace(",", "")) for number in cell.partition(";")[0].split(" of ")] for cell in cells]
    return 100 * sum(failed for failed, _ in counts) / sum(views for _, views in counts)


def panels() -> list[list[Panel]]:
    """Returns the rows of panels. Each panel has one value for each of the servers."""
    deployment, first_visit = "return after a deployment", "gallery, first visit"
    plain = ["common, h2", "best, h2", "node, h2"]
    avif = ["common, h2", "avif, h2", "images, h2"]
    week = ["nginx, ten minutes", "nginx, purges and a warmer with the node's renders", "NeuroCache by default"]
    flood = ["nginx, common limits", "nginx, expert", "node, `max-requests: 5`"]
    seconds = [millis / 1000 for millis in column(deployment, "largest paint, ms", plain)]
    return [
        [
            Panel("Bytes after a deployment", "for a return in Chromium", "{:.0f} KB", column(deployment, "KB", plain)),
            Panel("Bytes of a first visit", "with the original images", "{:.0f} KB", column(first_visit, "KB", plain)),
            Panel("Views that wait for the app", "in a WordPress week with edits", "{:.0f}%", column("cache", "views that wait", week)),
        ],
        [
            Panel("Largest paint of that return", "on a slow phone link", "{:.1f} s", seconds),
            Panel("Bytes of that first visit", "if the last two turn on AVIF", "{:.0f} KB", column(first_visit, "KB", avif)),
            Panel("Views that fail", "in a flood of simple scrapers", "{:.0f}%", [*map(failed_percent, flood)]),
        ],
    ]


def text(x: float, y: int, content: str, style: str) -> str:
    return f'<text x="{x:.0f}" y="{y}" class="{style}">{content}</text>'


def draw_row(top: int, row_of_panels: list[Panel]) -> list[str]:
    lines = [(top + TOP + number * LINE_HEIGHT, "ours" if name == "NeuroCache" else "other") for number, name in enumerate(SERVERS)]
    parts = [text(12, y, name, style) for name, (y, style) in zip(SERVERS, lines, strict=True)]
    for number, panel in enumerate(row_of_panels):
        x = LEFT + number * PANEL_WIDTH
        parts += [text(x, top + 26, panel.title, "title"), text(x, top + 44, panel.subtitle, "note")]
        for value, (y, style) in zip(panel.values, lines, strict=True):
            length = max(1, BAR_WIDTH * value / max(panel.values))
            parts += [f'<rect x="{x}" y="{y - 13}" width="{length:.1f}" height="17" class="{style}"/>',
                      text(x + length + 6, y, panel.label.format(value), style)]
    return parts


def draw() -> str:
    rows = panels()
    height = len(rows) * PANEL_HEIGHT
    parts = [f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {WIDTH} {height}" width="{WIDTH}" height="{height}">',
             f"<style>{STYLE}</style>", '<rect width="100%" height="100%" rx="8" style="fill:var(--page)"/>',
             text(12, 44, "Shorter is better", "note")]
    for number, row_of_panels in enumerate(rows):
        parts += draw_row(number * PANEL_HEIGHT, row_of_panels)
    return "\n".join([*parts, "</svg>", ""])


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--check", action="store_true")
    chart = HERE / "compared.svg"
    if not parser.parse_args().check:
        chart.write_text(draw(), encoding="utf-8")
    elif chart.read_text(encoding="utf-8") != draw():
        raise SystemExit("the README's chart differs from the benchmarks; run python3 docs/images/compared.py")


if __name__ == "__main__":
    main()
