"""Unsigned LEB128: the numbers in CIDs, protobuf and CAR files, seven bits a byte, lowest first.

value, end = varint.decode(data, 0)
"""

from typing import Final

VARINT_BYTES_MAX: Final = 10  # 64 bits; longer: ValueError


def encode(value: int) -> bytes:
    """The bytes of an unsigned number."""
    out = bytearray()
    while value >= 0x80:
        out.append(value & 0x7F | 0x80)
        value >>= 7
    out.append(value)
    return bytes(out)


def decode(data: bytes, at: int) -> tuple[int, int]:
    """The number that begins at `at`, and where it ends.

    Errors: ValueError when it has no end, more than 64 bits, or a longer form than needed.
    """
    value = 0
    for position, byte in enumerate(data[at : at + VARINT_BYTES_MAX]):
        value |= (byte & 0x7F) << (7 * position)
        if byte < 0x80:
            if value >> 64 or (byte == 0 and position > 0):
                break
            return value, at + position + 1
    raise ValueError("a number without an end, too large, or in a longer form than needed")
