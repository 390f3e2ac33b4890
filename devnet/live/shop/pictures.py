"""Draws the pictures of the sample listings from a few flat shapes on a grid of 100 by 100."""

from collections.abc import Sequence
from io import BytesIO
from typing import Final, Literal

from PIL import Image, ImageDraw

SCALE: Final = 12  # pixels for a step of the grid; halved afterwards, which smooths the edges
INK, PAPER, GOLD, LEAF, WOOD = "#2f3542", "#fffaf0", "#f2b84b", "#4c9a6a", "#b07d52"
MAIN, DARK, LIGHT = "hsl({}, 52%, 54%)", "hsl({}, 46%, 38%)", "hsl({}, 60%, 74%)"
WALL, TABLE, SHADOW = "hsl({}, 48%, 91%)", "hsl({}, 36%, 84%)", "hsl({}, 26%, 75%)"

Shape = tuple[Literal["box", "oval", "ring", "polygon"], str, Sequence[float]]
"""A form, its colour with a place for the hue, and its bounding box or its corners."""

_STAGE: Final[list[Shape]] = [
    ("box", TABLE, (-5, 70, 105, 105)),
    ("oval", SHADOW, (24, 75, 76, 82)),
]
MOTIFS: Final[dict[str, list[Shape]]] = {
    "mug": [
        ("ring", DARK, (54, 42, 79, 68)),
        ("box", MAIN, (29, 34, 65, 79)),
        ("box", PAPER, (29, 52, 65, 58)),
        ("oval", LIGHT, (29, 30, 65, 40)),
        ("oval", "#5b3a29", (32, 32, 62, 38)),
    ],
    "lamp": [
        ("box", WOOD, (48, 48, 52, 77)),
        ("oval", GOLD, (44, 43, 56, 55)),
        ("polygon", MAIN, (39, 20, 61, 20, 72, 48, 28, 48)),
        ("box", INK, (36, 74, 64, 79)),
    ],
    "cactus": [
        ("oval", LEAF, (41, 24, 59, 66)),
        ("oval", LEAF, (33, 30, 44, 47)),
        ("oval", LEAF, (57, 35, 67, 51)),
        ("oval", GOLD, (47, 20, 53, 26)),
        ("polygon", MAIN, (36, 60, 64, 60, 60, 79, 40, 79)),
        ("box", DARK, (34, 56, 66, 62)),
    ],
    "notebook": [
        ("box", PAPER, (32, 23, 72, 78)),
        ("box", MAIN, (29, 21, 69, 79)),
        ("box", DARK, (29, 21, 35, 79)),
        ("box", PAPER, (41, 33, 59, 44)),
        ("box", GOLD, (63, 21, 65, 79)),
    ],
    "headphones": [
        ("ring", INK, (27, 22, 73, 68)),
        ("box", WALL, (30, 55, 70, 69)),
        ("box", MAIN, (23, 46, 35, 70)),
        ("box", MAIN, (65, 46, 77, 70)),
        ("box", DARK, (33, 44, 39, 72)),
        ("box", DARK, (61, 44, 67, 72)),
    ],
    "camera": [
        ("box", GOLD, (27, 37, 35, 44)),
        ("box", INK, (41, 34, 59, 46)),
        ("box", MAIN, (21, 41, 79, 78)),
        ("oval", PAPER, (35, 45, 65, 75)),
        ("oval", INK, (38, 48, 62, 72)),
        ("oval", LIGHT, (44, 53, 50, 59)),
    ],
    "shirt": [
        ("polygon", MAIN, (35, 24, 65, 24, 81, 39, 73, 48, 66, 42, 34, 42, 27, 48, 19, 39)),
        ("box", MAIN, (34, 30, 66, 78)),
        ("oval", WALL, (42, 17, 58, 30)),
        ("ring", GOLD, (42, 40, 58, 56)),
    ],
    "honey": [
        ("box", GOLD, (36, 30, 64, 42)),
        ("box", GOLD, (31, 37, 69, 79)),
        ("box", DARK, (33, 26, 67, 34)),
        ("box", PAPER, (36, 47, 64, 70)),
        ("polygon", MAIN, (50, 51, 56.5, 55, 56.5, 62, 50, 66, 43.5, 62, 43.5, 55)),
    ],
    "boat": [
        ("box", WOOD, (49, 19, 51, 70)),
        ("polygon", PAPER, (53, 22, 76, 62, 53, 62)),
        ("polygon", GOLD, (47, 31, 47, 62, 28, 62)),
        ("polygon", MAIN, (22, 66, 78, 66, 68, 79, 32, 79)),
    ],
    "print": [
        ("box", WOOD, (26, 20, 74, 79)),
        ("box", PAPER, (28, 22, 72, 77)),
        ("oval", GOLD, (52, 30, 64, 42)),
        ("polygon", LIGHT, (44, 71, 58, 50, 68, 71)),
        ("polygon", DARK, (32, 71, 45, 41, 59, 71)),
    ],
    "bicycle": [
        ("ring", INK, (15, 50, 44, 79)),
        ("ring", INK, (56, 50, 85, 79)),
        ("polygon", MAIN, (28, 66, 41, 43, 66, 43, 51, 66)),
        ("polygon", WALL, (44, 46, 60, 46, 50, 62)),
        ("polygon", WALL, (33, 63, 42, 48, 47, 63)),
        ("polygon", MAIN, (61, 35, 64, 35, 72, 65, 69, 65)),
        ("box", WOOD, (35, 39, 47, 43)),
        ("box", INK, (57, 33, 68, 36)),
    ],
    "hills": [
        ("oval", GOLD, (54, 24, 76, 46)),
        ("oval", LIGHT, (-40, 42, 70, 130)),
        ("oval", MAIN, (25, 52, 150, 140)),
        ("oval", DARK, (-50, 68, 95, 160)),
    ],
}


def draw(motif: str, hue: int) -> bytes:
    """A JPEG of one of the `MOTIFS`, in a hue from 0 to 359."""
    image = Image.new("RGB", (100 * SCALE, 100 * SCALE), WALL.format(hue))
    pen = ImageDraw.Draw(image)
    for form, tone, steps in (*_STAGE, *MOTIFS[motif]):
        colour, points = tone.format(hue), [step * SCALE for step in steps]
        match form:
            case "box":
                pen.rounded_rectangle(points, 2 * SCALE, colour)
            case "oval":
                pen.ellipse(points, colour)
            case "ring":
                pen.ellipse(points, outline=colour, width=3 * SCALE)
            case "polygon":
                pen.polygon(points, colour)
    file = BytesIO()
    image.reduce(2).save(file, "JPEG", quality=92)
    return file.getvalue()
