#!/usr/bin/env python3
"""Tables and pictures for docs/benchmarks.md. `report.py NAME FILE` puts the table of a test into that page."""

import html
import math
import os
import platform
import re
import subprocess
import sys
import textwrap
from collections.abc import Mapping, Sequence
from pathlib import Path

from clusters import ROOT
from direct import jdk_tool

LINE_MAX = 120
# People with a colour deficiency can tell these apart. They are from the palette of Okabe and Ito.
COLOURS = ["#0072b2", "#56b4e9", "#009e73", "#e69f00", "#cc79a7"]
PANEL_WIDTH, LABEL_WIDTH, LEGEND_WIDTH, BAR_LENGTH_MAX, BAR_HEIGHT, TOP = 420, 110, 150, 260, 15, 62


def number(value: float, places: int = 0, unit: str = "") -> str:
    return f"{value:,.{places}f}{unit}" if math.isfinite(value) else "–"


def table(rows: Sequence[Sequence[str]]) -> str:
    """A Markdown table whose first row is its head. It lines up as plain text too."""
    first, *widths = (max(map(len, column)) for column in zip(*rows, strict=True))
    lines = ["| " + " | ".join([row[0].ljust(first), *map(str.rjust, row[1:], widths)]) + " |" for row in rows]
    lines.insert(1, "|:" + "-" * (first + 1) + "|" + "".join("-" * (width + 1) + ":|" for width in widths))
    return "\n".join(lines) + "\n"


def rows_of(text: str) -> list[list[str]]:
    lines = (line for line in text.splitlines() if line.startswith("| "))
    return [[cell.strip() for cell in line.split("|")[1:-1]] for line in lines]


def output(*command: str) -> str:
    return subprocess.run(command, cwd=ROOT, capture_output=True, text=True).stdout.split("\n")[0] or "unknown"


def origin(data: Path, *programs: str) -> str:
    """The commit and the machine, on which a figure depends."""
    memory_mib = os.sysconf("SC_PHYS_PAGES") * os.sysconf("SC_PAGE_SIZE") / 2**20
    facts = ["Commit " + output("git", "rev-parse", "--short", "HEAD"), *programs]
    facts += [f"{os.cpu_count()} cores", f"{memory_mib:,.0f} MiB of memory", "Linux " + platform.release()]
    facts += [output("findmnt", "-no", "FSTYPE", "-T", str(data.resolve())), output(jdk_tool("java"), "--full-version")]
    return ", ".join(facts).replace("openjdk", "Java") + "."


def marked(name: str) -> re.Pattern[str]:
    return re.compile(f"<!-- bench:{name}:begin -->.*<!-- bench:{name}:end -->", re.DOTALL)


def fitted(line: str) -> str:
    """Wraps text. A row of a table that is too wide only loses its padding."""
    if not line.startswith("|"):
        return textwrap.fill(line, LINE_MAX, break_on_hyphens=False)
    return line if len(line) <= LINE_MAX else re.sub("-{3,}", "--", re.sub(" {2,}", " ", line))


def publish(page: str, name: str, text: str) -> None:
    """Prints the text, and puts it between its markers in the page, or else at the page's end."""
    print(text, flush=True)
    if page == "none":
        return
    file, lines = Path(page), map(fitted, text.strip().splitlines())
    part = "\n".join([f"<!-- bench:{name}:begin -->", *lines, f"<!-- bench:{name}:end -->"])
    old = file.read_text() if file.exists() else "# Benchmarks\n"
    new, found = marked(name).subn(lambda _: part, old)
    file.write_text(new if found else f"{old.rstrip()}\n\n{part}\n")


def chart(series: Sequence[str], panels: Mapping[str, Mapping[str, Sequence[float]]]) -> str:
    """An SVG of horizontal bars. Each panel has its own scale, and groups of one bar a series. The last one is grey."""
    shapes: list[str] = []

    def text(left: int, top: int, words: str, style: str = "") -> None:
        shapes.append(f'<text x="{left}" y="{top + BAR_HEIGHT - 4}"{style}>{html.escape(words)}</text>\n')

    def bar(left: int, top: int, length: int, index: int, label: str) -> None:
        colour = "#999999" if index == len(series) - 1 else COLOURS[index % len(COLOURS)]
        shapes.append(f'<rect x="{left}" y="{top}" width="{length}" height="{BAR_HEIGHT - 2}" fill="{colour}"/>')
        text(left + length + 5, top, label)

    for index, name in enumerate(series):
        bar(10 + index * LEGEND_WIDTH, 10, BAR_HEIGHT, index, name)
    for position, (title, groups) in enumerate(panels.items()):
        left, top, most = 10 + position * PANEL_WIDTH, TOP, max(map(max, groups.values()))
        text(left, TOP - 22, title, ' font-weight="bold"')
        for label, values in groups.items():
            text(left, top, label)
            for index, value in enumerate(values):
                bar(left + LABEL_WIDTH, top, math.ceil(value / most * BAR_LENGTH_MAX), index, number(value))
                top += BAR_HEIGHT
            top += BAR_HEIGHT
    width = max(len(panels) * PANEL_WIDTH, len(series) * LEGEND_WIDTH) + 10
    head = f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {width} {top}" width="{width}"'
    head += f' font-family="sans-serif" font-size="12">\n<rect width="{width}" height="{top}" fill="#fff"/>\n'
    return head + "".join(shapes) + "</svg>\n"


if __name__ == "__main__":
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    publish(str(ROOT / "docs/benchmarks.md"), sys.argv[1], f"{origin(ROOT)}\n{Path(sys.argv[2]).read_text()}")
