#!/usr/bin/env python3
"""Draws the plots of the article into docs/blog/images: python3 docs/blog/plots.py

All values come from tables in the documentation. If a table is missing, the script stops and prints its heading.
"""

import re
from html import escape
from pathlib import Path

DOCS = Path(__file__).resolve().parent.parent
IMAGES = Path(__file__).resolve().parent / "images"

# The color-blind-safe palette of Okabe and Ito, darker in light mode and lighter in dark mode.
STYLE = """
svg { --page: #ffffff; --text: #1f2328; --soft: #57606a; --grid: #d8dee4;
      --ours: #0072b2; --first: #d55e00; --second: #8a8f98; --best: #b07a00; }
@media (prefers-color-scheme: dark) {
svg { --page: #0d1117; --text: #e6edf3; --soft: #a5adb8; --grid: #30363d;
      --ours: #56b4e9; --first: #f0883e; --second: #8b949e; --best: #e6c84f; } }
text { font-family: system-ui, -apple-system, 'Segoe UI', Roboto, 'Helvetica Neue', Arial, 'DejaVu Sans', sans-serif;
       fill: var(--text); font-size: 13px; }
.soft { fill: var(--soft); }
.name { font-weight: 600; font-size: 15px; }
.grid { stroke: var(--grid); }
.ours { fill: var(--ours); stroke: var(--ours); }
.first { fill: var(--first); stroke: var(--first); }
.second { fill: var(--second); stroke: var(--second); }
.best { fill: var(--best); stroke: var(--best); }
.hollow { fill: var(--page); stroke: var(--soft); stroke-width: 1.5; }
"""


def tables(document, heading):
    """The tables below a heading, each a list of rows, each row a list of cells without bold face."""
    text = (DOCS / document).read_text(encoding="utf-8")
    found = re.search(rf"^#+ {re.escape(heading)}.*$", text, re.MULTILINE)
    if not found:
        raise SystemExit(f"{document} has no heading '{heading}' any more")
    section = re.split(r"^#+ ", text[found.end():], maxsplit=1, flags=re.MULTILINE)[0]
    result, rows = [], []
    for line in section.splitlines() + [""]:
        if line.startswith("|"):
            rows.append([cell.strip().replace("**", "") for cell in line.strip("|").split("|")])
        elif rows:
            result.append(rows[2:])
            rows = []
    if not result:
        raise SystemExit(f"{document} has no table below '{heading}' any more")
    return result


def numbers(cell):
    return [float(word.replace(",", "")) for word in re.findall(r"[-+]?\d[\d,]*\.?\d*|\.\d+", cell)]


class Plot:
    def __init__(self, name, width, height, title, description):
        self.name, self.width, self.height = name, width, height
        self.parts = [
            f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {width} {height}" width="{width}" height="{height}" '
            'role="img" aria-labelledby="title desc">',
            f'<title id="title">{escape(title)}</title>', f'<desc id="desc">{escape(description)}</desc>',
            f"<style>{STYLE}</style>", f'<rect width="{width}" height="{height}" rx="8" style="fill:var(--page)"/>']

    def text(self, x, y, words, css="", anchor="start"):
        self.parts.append(f'<text x="{x:.1f}" y="{y:.1f}" class="{css}" text-anchor="{anchor}">{escape(words)}</text>')

    def line(self, x1, y1, x2, y2, css="grid", width=1.0, dash=""):
        dashes = f' stroke-dasharray="{dash}"' if dash else ""
        self.parts.append(f'<line x1="{x1:.1f}" y1="{y1:.1f}" x2="{x2:.1f}" y2="{y2:.1f}" class="{css}" '
                          f'stroke-width="{width}"{dashes}/>')

    def dot(self, x, y, css, radius=5.0, words=""):
        tip = f"<title>{escape(words)}</title>" if words else ""
        self.parts.append(f'<circle cx="{x:.1f}" cy="{y:.1f}" r="{radius}" class="{css}">{tip}</circle>')

    def bar(self, x, y, width, height, css):
        self.parts.append(f'<rect x="{x:.1f}" y="{y:.1f}" width="{width:.1f}" height="{height}" rx="2" class="{css}"/>')

    def key(self, x, y, entries):
        for css, words, step in entries:
            self.dot(x, y - 4.5, css)
            self.text(x + 11, y, words)
            x += step

    def save(self):
        IMAGES.mkdir(exist_ok=True)
        (IMAGES / self.name).write_text("\n".join(self.parts + ["</svg>", ""]), encoding="utf-8")


def eviction():
    rows = tables("benchmarks/README.md", "Cost saved")[0]
    traces = list(dict.fromkeys(row[0] for row in rows))
    plot = Plot("eviction.svg", 840, 530, "Origin cost saved by the learned policy, the best fixed policy, LRU and Belady",
                "Sixteen cases: four traces at four cache sizes. The learned policy is ahead of the best of ten fixed policies in 14 of "
                "them and ahead of LRU in all; Belady, which knows the future, is ahead of everything.")
    left, right, top, step, gap = 214, 806, 76, 22, 14

    def at(ratio):
        return left + (right - left) * ratio

    plot.text(20, 30, "Origin cost saved", "name")
    plot.key(190, 30, (("second", "LRU", 62), ("best", "best of ten fixed policies", 184), ("ours", "ppo", 84),
                       ("hollow", "Belady, who knows the future", 0)))
    bottom = top + len(rows) * step + (len(traces) - 1) * gap - 8
    for tick in range(0, 11, 2):
        plot.line(at(tick / 10), top - 18, at(tick / 10), bottom)
        plot.text(at(tick / 10), bottom + 20, f"{tick / 10:.1f}", "soft", "middle")
    for number, row in enumerate(rows):
        trace, size = row[0], row[1]
        group = traces.index(trace)
        y = top + number * step + group * gap
        if number == 0 or rows[number - 1][0] != trace:
            plot.text(20, y + 5, trace)
        plot.text(left - 14, y + 5, size, "soft", "end")
        learned, lru, best, belady = (numbers(row[i])[0] for i in (2, 3, 4, 5))
        plot.line(at(lru), y, at(belady), y, "second", 1.5)
        for css, value, words in (("hollow", belady, "Belady"), ("second", lru, "LRU"), ("best", best, "best policy"),
                                  ("ours", learned, "ppo")):
            plot.dot(at(value), y, css, 5, f"{trace} {size}, {words}: {value:.4f}")
    plot.text(left, bottom + 44, "Cache sizes are percentages of the total size of a trace's objects.", "soft")
    plot.save()


if __name__ == "__main__":
    eviction()
