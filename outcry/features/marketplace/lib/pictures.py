"""Prepares pictures for publication: upright, reduced, and with nothing but their pixels."""

import warnings
from io import BytesIO
from pathlib import Path
from typing import Final

from outcry.features.marketplace.lib.faults import PictureInvalid

PIXELS_ITEMS_MAX: Final = 80_000_000  # more: refused with E375 before anything is decoded
PICTURE_PIXELS: Final = 1_600  # of the longer side; these three are reduced to it
THUMBNAIL_PIXELS: Final = 400
AVATAR_PIXELS: Final = 160
FORMATS: Final = ("PNG", "JPEG", "GIF", "WEBP")  # the decoders of others are tested less
_QUALITY: Final = 85


def clean_picture(source: Path | bytes, side: int = PICTURE_PIXELS) -> bytes:
    """A JPEG of at most `side` pixels each way, on white. Errors: `PictureInvalid`, OSError."""
    from PIL import Image, ImageOps  # most programs need no decoders

    name = source.name if isinstance(source, Path) else "the picture"
    file = source.open("rb") if isinstance(source, Path) else BytesIO(source)
    try:
        with file, warnings.catch_warnings(action="ignore"):
            found: Image.Image = Image.open(file, formats=FORMATS)
            if found.width * found.height > PIXELS_ITEMS_MAX:
                raise Image.DecompressionBombError
            found.draft("RGB", (side, side))  # JPEGs are decoded small
            ImageOps.exif_transpose(found, in_place=True)
            if found.mode == "I;16":  # a conversion would clip it to white
                found = found.point(lambda grey: grey / 256)
            upright = found.convert("RGBA")
    except Image.DecompressionBombError:
        raise PictureInvalid(f"{name} has more than {PIXELS_ITEMS_MAX:,} pixels") from None
    except Exception as error:  # guard: a broken file can make decoders raise any exception
        raise PictureInvalid(f"{name} is damaged, or not one of {', '.join(FORMATS)}") from error
    upright.thumbnail((side, side))
    bare, result = Image.new("RGB", upright.size, "white"), BytesIO()
    bare.paste(upright, mask=upright)
    bare.save(result, "JPEG", quality=_QUALITY, optimize=True)
    return result.getvalue()
