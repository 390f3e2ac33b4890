"""Shared pictures in a terminal, with two pixels in each character.

    screen.show(await sketched(viewer, cid, key))

Nothing is downloaded or decoded before the user asks for it, because strangers share files.
"""

import tempfile
from pathlib import Path
from shutil import get_terminal_size
from typing import TYPE_CHECKING, Final

import trio

from outcry.cli.output import size_text

if TYPE_CHECKING:
    from outcry.cli.chat.terminal.conversation import Text
    from outcry.client import Viewer

PICTURE_BYTES_MAX: Final = 10_000_000  # a longer file: PictureRefused
FETCH_S_MAX: Final = 30.0  # a file that takes longer: PictureRefused
PIXELS_MAX: Final = 16_000_000  # before scaling; more: PictureRefused; so many take 200 MB
COLUMNS_MAX: Final = 60  # of the terminal
ROWS_MAX: Final = 24
FORMATS: Final = ("PNG", "JPEG", "GIF", "WEBP")  # the decoders of others are tested less
_SMALLER: Final = 4  # times the size on screen: a picture is scaled to this before it is rotated
_HALF: Final = "▀"  # the upper pixel is its foreground, the lower one its background


class PictureRefused(Exception):
    """The reason why a file is not shown."""


async def sketched(viewer: "Viewer", cid: str, key: bytes = b"") -> "Text":
    """A shared picture, small enough for this terminal; `key` opens one of a private room.

    Errors: `PictureRefused`, and those of `Viewer.get_file`.
    """

    def check(done: int, total: int) -> None:
        if max(done, total) > PICTURE_BYTES_MAX:
            raise PictureRefused(
                f"it has {size_text(max(done, total))}; to download it: outcry file get"
            )

    with tempfile.TemporaryDirectory(prefix="outcry-") as folder:
        path = Path(folder) / "picture"
        with trio.move_on_after(FETCH_S_MAX):
            await viewer.get_file(cid, path, key=key, progress=check)
            return await trio.to_thread.run_sync(sketch, path, get_terminal_size().columns)
    raise PictureRefused(
        f"it did not arrive within {FETCH_S_MAX:g} s; try again, or use outcry file get"
    )


def sketch(path: Path, columns: int = COLUMNS_MAX) -> "Text":
    """The picture in a file, at most `columns` wide. Errors: `PictureRefused`."""
    # Imported here: most sessions need no decoders.
    from PIL import Image, ImageOps

    size = min(columns, COLUMNS_MAX), 2 * ROWS_MAX
    reduced = _SMALLER * max(size)
    try:
        with Image.open(path, formats=FORMATS) as found:
            found.draft("RGB", (reduced, reduced))  # JPEGs are decoded small
            if found.width * found.height > PIXELS_MAX:
                raise PictureRefused(
                    f"it has {found.width} x {found.height} pixels; use outcry file get"
                )
            found.thumbnail((reduced, reduced))
            upright = ImageOps.exif_transpose(found).convert("RGBA")
            upright.thumbnail(size)
    except PictureRefused:
        raise
    except Exception as error:  # guard: a broken file can make decoders raise any exception
        raise PictureRefused(f"it is damaged, or not one of {', '.join(FORMATS)}") from error
    picture = Image.new("RGB", (upright.width, upright.height + upright.height % 2))
    picture.paste(upright, mask=upright)
    pixel = picture.load()
    assert pixel is not None
    text: Text = []
    for row in range(0, picture.height, 2):
        for column in range(picture.width):
            above, below = (_colour(pixel[column, row + line]) for line in (0, 1))
            text.append((f"fg:{above} bg:{below}", _HALF))
        text.append(("", "\n" if row + 2 < picture.height else ""))
    return text


def _colour(pixel: object) -> str:
    """A colour in the notation of the terminal's styles."""
    assert isinstance(pixel, tuple)
    return "#" + bytes(pixel).hex()
