"""Draws the tables of the ordinary day as one SVG chart."""

import re
from html import escape

# Each panel shows one row of the tables. Its values are the panel's title and which direction is better.
PANELS = {
    "time until an edit appears": ("Until an edit appears", "less is better"),
    "errors during the outage": ("Errors in an outage", "fewer is better"),
    "pages served from the cache": ("Pages from cache", "more is better"),
    "after a start: time per page view, p50": ("Page view after a start", "median, less is better"),
    "warm: time per page view, p50": ("Page view when warm", "median, less is better"),
}
LEFT, TOP, PANEL_WIDTH, BAR_WIDTH, LINE_HEIGHT, SITE_HEIGHT = 190, 84, 160, 92, 15, 57
STYLE = """
svg { --page: #ffffff; --text: #1f2328; --soft: #57606a; --grid: #d8dee4; --ours: #0072b2; --other: #a5adb8; }
@media (prefers-color-scheme: dark) {
svg { --page: #0d1117; --text: #e6edf3; --soft: #a5adb8; --grid: #30363d; --ours: #56b4e9; --other: #57606a; } }
text { font: 12px system-ui, sans-serif; fill: var(--soft); }
.title { font-size: 13px; font-weight: 600; fill: var(--text); }
.ours { font-weight: 600; fill: var(--ours); }
rect.other { fill: var(--other); }
"""


def draw(tables, heading, date):
    """Returns a chart with a group of bars for each site's table. All bars in a panel have the same scale."""
    width, height = LEFT + len(PANELS) * PANEL_WIDTH, TOP + len(tables) * SITE_HEIGHT
    parts = [
        f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {width} {height}" width="{width}" height="{height}">',
        f"<style>{STYLE}</style>", '<rect width="100%" height="100%" rx="8" style="fill:var(--page)"/>',
        _text(12, 22, f"{heading}: visitors, a crawler, a scanner, edits, an outage and a restart", "title"),
        _text(12, 70, f"measured on {date}")]
    lines = []
    for number, table in enumerate(tables):
        top = TOP + number * SITE_HEIGHT
        parts.append(f'<path d="M12 {top - 6}H{width - 12}" style="stroke:var(--grid)"/>')
        parts.append(_text(12, top + 11, table.heading.split()[0], "title"))
        for line, (cache, column) in enumerate(table.columns.items()):
            y, style = top + 11 + line * LINE_HEIGHT, "other" if line else "ours"
            parts.append(_text(100, y, cache, style))
            lines.append((y, style, column))
    for number, (row, (title, direction)) in enumerate(PANELS.items()):
        x = LEFT + number * PANEL_WIDTH
        parts += [_text(x, 54, title, "title"), _text(x, 70, direction)]
        largest = max(_figure(column[row])[0] for _, _, column in lines) or 1
        for y, style, column in lines:
            value, label = _figure(column[row])
            length = BAR_WIDTH * value / largest
            parts.append(f'<rect x="{x}" y="{y - 10}" width="{length:.1f}" height="11" class="{style}"/>')
            parts.append(_text(x + length + 4, y, label, style))
    return "\n".join([*parts, "</svg>", ""])


def _figure(cell):
    """Returns the last number in a cell such as "8 of 49 (16.3%)", and a label that includes its unit."""
    number, unit = re.findall(r"([\d.]+)(%| ms)?", cell)[-1]
    return float(number), number + unit


def _text(x, y, words, style=""):
    return f'<text x="{x:.0f}" y="{y}" class="{style}">{escape(words)}</text>'
