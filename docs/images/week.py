#!/usr/bin/env python3
"""Draws week.svg in its own directory, from the table in docs/benchmarks/week.md. Run python3 docs/images/week.py."""

from pathlib import Path

HERE = Path(__file__).resolve().parent
# The rows of the table that the chart shows, each with a name and a note.
ROWS = {
    "NeuroCache by default": ("NeuroCache", "default settings"),
    "NeuroCache, generic preset kept warm": ("NeuroCache", "generic preset, kept warm"),
    "nginx, purges and a warmer with the node's renders": ("nginx", "plugin and warmer"),
    "Varnish, purges and a warmer with the node's renders": ("Varnish", "plugin and warmer"),
    "nginx, purges and a warmer for 150 pages": ("nginx", "plugin, smaller warmer"),
    "nginx, purges and refreshes": ("nginx", "plugin, no warmer"),
    "nginx, ten minutes": ("nginx", "ten minutes"),
}
PANELS = {"views that wait": "Page views that wait", "renders": "Pages that the application renders"}
WIDTH, LEFT, TOP, PANEL_WIDTH, BAR_WIDTH, LINE_HEIGHT = 820, 280, 66, 270, 195, 28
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


def read_table():
    """Returns the cells of each row by column, keyed by the row's first cell."""
    lines = [line for line in (HERE.parent / "benchmarks/week.md").read_text().splitlines() if line.startswith("| ")]
    head, *rows = [[cell.strip() for cell in line.strip("|").split("|")] for line in lines]
    return {row[0]: dict(zip(head, row)) for row in rows}


def text(x, y, content, style):
    return f'<text x="{x:.0f}" y="{y}" class="{style}">{content}</text>'


def draw(table):
    height = TOP + len(ROWS) * LINE_HEIGHT
    parts = [f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {WIDTH} {height}" width="{WIDTH}" height="{height}">',
             f"<style>{STYLE}</style>", '<rect width="100%" height="100%" rx="8" style="fill:var(--page)"/>',
             text(12, 26, "A week of a WordPress blog, replayed", "title"), text(12, 44, "Shorter bars are better", "note")]
    lines = [(row, TOP + 12 + number * LINE_HEIGHT, "ours" if row.startswith("NeuroCache") else "other")
             for number, row in enumerate(ROWS)]
    for row, y, style in lines:
        name, note = ROWS[row]
        parts += [text(12, y, name, style), text(104, y, note, "note")]
    for number, (column, title) in enumerate(PANELS.items()):
        x = LEFT + number * PANEL_WIDTH
        parts.append(text(x, 44, title, "title"))
        values = {row: float(table[row][column].strip("%").replace(",", "")) for row in ROWS}
        for row, y, style in lines:
            length = BAR_WIDTH * values[row] / max(values.values())
            label = f"{values[row]:.0f}%" if table[row][column].endswith("%") else table[row][column]
            parts += [f'<rect x="{x}" y="{y - 13}" width="{length:.1f}" height="17" class="{style}"/>',
                      text(x + length + 6, y, label, style)]
    return "\n".join([*parts, "</svg>", ""])


if __name__ == "__main__":
    (HERE / "week.svg").write_text(draw(read_table()))
