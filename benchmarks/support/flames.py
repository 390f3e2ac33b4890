"""Flame graphs: an SVG picture of where a program's time goes, from samples of its stacks."""

from collections import Counter
from dataclasses import dataclass, field
from html import escape
from zlib import crc32

WIDTH = 1_600  # pixels, as all that follows
ROW = 17
NARROWEST = 1.0  # less is not drawn
CHARACTER = 6.6
COLOURS = ("#f4a259", "#f7c36b", "#e98a5b", "#f2b880", "#dd7f4e", "#f5d08a")


@dataclass
class _Box:
    """A function that was called from one place: samples in it, and what it called."""

    samples: int = 0
    called: dict[str, "_Box"] = field(default_factory=dict)


def draw(stacks: Counter[tuple[str, ...]]) -> str:
    """The picture of stacks and how often each was seen; callers are above what they call."""
    top = _Box(stacks.total())
    for stack, count in stacks.items():
        box = top
        for function in stack:
            box = box.called.setdefault(function, _Box())
            box.samples += count
    boxes: list[str] = []
    rows = _draw(top, "all", 0.0, 0, WIDTH / max(1, top.samples), top.samples, boxes)
    return (
        f'<svg xmlns="http://www.w3.org/2000/svg" width="{WIDTH}" height="{rows * ROW}" '
        f'font-family="monospace" font-size="11">\n{"".join(boxes)}</svg>\n'
    )


def _draw(
    box: _Box, name: str, left: float, row: int, scale: float, total: int, boxes: list[str]
) -> int:
    """Add a box and those below it; the number of rows down to the lowest."""
    width = box.samples * scale
    colour = COLOURS[crc32(name.split(":")[0].encode()) % len(COLOURS)]
    shown = escape(name[: int((width - 4) / CHARACTER)]) if width > 3 * CHARACTER else ""
    share = f"{box.samples / max(1, total):.1%}"
    boxes.append(
        f'<g><title>{escape(name)}: {share}</title><rect x="{left:.1f}" y="{row * ROW}" '
        f'width="{width:.1f}" height="{ROW - 1}" fill="{colour}"/>'
        f'<text x="{left + 2:.1f}" y="{row * ROW + 12}">{shown}</text></g>\n'
    )
    rows = row + 1
    for function, part in sorted(box.called.items()):
        if part.samples * scale >= NARROWEST:
            rows = max(rows, _draw(part, function, left, row + 1, scale, total, boxes))
        left += part.samples * scale
    return rows
