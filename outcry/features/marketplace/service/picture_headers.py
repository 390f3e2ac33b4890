"""Tells by its header whether a browser may decode a stranger's picture."""

import struct
from contextlib import suppress
from typing import Final

SIDE_PIXELS_MAX: Final = 4_096  # a wider or higher picture is not shown
SEGMENTS_ITEMS_MAX: Final = 64  # nor one with more parts before its pixels

Size = tuple[int, ...]
_UNFIT: Final = (0, 0)


def picture_type(beginning: bytes) -> str | None:
    """The media type of a still JPEG, PNG or WebP picture within the bounds; otherwise None."""
    for media, size_of in ("image/jpeg", _jpeg), ("image/png", _png), ("image/webp", _webp):
        with suppress(struct.error):
            if all(0 < side <= SIDE_PIXELS_MAX for side in size_of(beginning)):
                return media
    return None


def _jpeg(data: bytes) -> Size:
    """Only tables, comments and metadata may precede the frame: decoders differ on the rest."""
    at = 2
    for _ in range(SEGMENTS_ITEMS_MAX if data.startswith(b"\xff\xd8") else 0):
        marker, length = struct.unpack_from(">HH", data, at)
        if marker in (0xFFC0, 0xFFC1, 0xFFC2):
            return struct.unpack_from(">HH", data, at + 5)
        if marker not in (0xFFC4, 0xFFDB, 0xFFDD, 0xFFFE) and marker >> 4 != 0xFFE:
            break
        at += 2 + length
    return _UNFIT


def _png(data: bytes) -> Size:
    """An animation has its chunk `acTL` before the pixels."""
    at = 33
    for _ in range(SEGMENTS_ITEMS_MAX if data.startswith(b"\x89PNG\r\n\x1a\n\0\0\0\rIHDR") else 0):
        length, name = struct.unpack_from(">I4s", data, at)
        if name == b"IDAT":
            return struct.unpack_from(">II", data, 16)
        if name in (b"acTL", b"IHDR"):
            break
        at += 12 + length
    return _UNFIT


def _webp(data: bytes) -> Size:
    """Decoders refuse a still picture that differs from the canvas of its extended header."""
    form, header = data[:4] + data[8:16], struct.unpack_from("10s", data, 20)[0]
    bits = int.from_bytes(header, "little")
    if form == b"RIFFWEBPVP8 ":
        return bits >> 48 & 0x3FFF, bits >> 64 & 0x3FFF
    if form == b"RIFFWEBPVP8L":
        return (bits >> 8 & 0x3FFF) + 1, (bits >> 22 & 0x3FFF) + 1
    if form == b"RIFFWEBPVP8X" and not bits & 0x02:  # the flag of an animation
        return (bits >> 32 & 0xFFFFFF) + 1, (bits >> 56) + 1
    return _UNFIT
