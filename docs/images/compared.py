#!/usr/bin/env python3
"""Draws compared.svg in its own directory, from the tables in docs/benchmarks. Run python3 docs/images/compared.py."""

from pathlib import Path

HERE = Path(__file__).resolve().parent
SERVERS = ["nginx, common setup", "nginx, expert's setup", "NeuroCache"]
WIDTH, LEFT, TOP, PANEL_WIDTH, BAR_WIDTH, LINE_HEIGHT = 820, 165, 72, 220, 150, 30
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


def row(page, *names, table=""):
    """Returns the cells of the first row that has all the names, from the table whose heading starts with `table`."""
    text = (HERE.parent / "benchmarks" / page).read_text()
    lines = [line for line in text[text.index("\n| " + table):].splitlines() if line.startswith("| ")]
    head, *rows = [[cell.strip() for cell in line.strip("|").split("|")] for line in lines]
    return next(dict(zip(head, cells)) for cells in rows if set(names) <= set(cells))


def waiting_percent(cache):
    return float(row("week.md", cache)["views that wait"].removesuffix("%"))


def paint_seconds(server):
    return int(row("pages.md", server, table="return")["largest paint, ms"].split()[0].replace(",", "")) / 1000


def failed_percent(front):
    """Adds up the cells of the form "3 of 127; 1.5 s" for all kinds of views."""
    cells = [cell for column, cell in row("flood.md", "forged", front).items() if "views" in column and " of " in cell]
    counts = [[int(number) for number in cell.partition(";")[0].split(" of ")] for cell in cells]
    return 100 * sum(failed for failed, _ in counts) / sum(views for _, views in counts)


def panels():
    """Returns the title, the subtitle, the label's format and the three values of each panel."""
    week = ["nginx, ten minutes", "nginx, purges and a warmer with the node's renders", "NeuroCache by default"]
    flood = ["nginx, common limits", "nginx, expert", "node, `max-requests: 5`"]
    return [
        ("Views that wait for the app", "in a WordPress week with edits", "{:.0f}%", [*map(waiting_percent, week)]),
        ("Largest paint", "on a phone, after a deployment", "{:.1f} s", [*map(paint_seconds, ["common, h2", "best, h2", "node, h2"])]),
        ("Views that fail", "in a flood of simple scrapers", "{:.0f}%", [*map(failed_percent, flood)]),
    ]


def text(x, y, content, style):
    return f'<text x="{x:.0f}" y="{y}" class="{style}">{content}</text>'


def draw():
    height = TOP + len(SERVERS) * LINE_HEIGHT - 8
    parts = [f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {WIDTH} {height}" width="{WIDTH}" height="{height}">',
             f"<style>{STYLE}</style>", '<rect width="100%" height="100%" rx="8" style="fill:var(--page)"/>',
             text(12, 44, "Shorter is better", "note")]
    lines = [(TOP + number * LINE_HEIGHT, "ours" if name == "NeuroCache" else "other") for number, name in enumerate(SERVERS)]
    parts += [text(12, y, name, style) for name, (y, style) in zip(SERVERS, lines)]
    for number, (title, subtitle, label, values) in enumerate(panels()):
        x = LEFT + number * PANEL_WIDTH
        parts += [text(x, 26, title, "title"), text(x, 44, subtitle, "note")]
        for value, (y, style) in zip(values, lines):
            length = max(1, BAR_WIDTH * value / max(values))
            parts += [f'<rect x="{x}" y="{y - 13}" width="{length:.1f}" height="17" class="{style}"/>',
                      text(x + length + 6, y, label.format(value), style)]
    return "\n".join([*parts, "</svg>", ""])


if __name__ == "__main__":
    (HERE / "compared.svg").write_text(draw())
