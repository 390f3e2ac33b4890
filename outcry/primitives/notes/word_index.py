"""A sorted set of 32-byte words that only grows: a B+ tree in a buffer.

    index = WordIndex(new_buffer())
    index.add(word)
    low, place, high = index.around(another)

A page has the length of its rows, and the rows in order. A row is a word and a number: in a leaf
the word's place, elsewhere the offset of the page that begins with this word. SQLite cannot serve
here, because forked children try blocks on the set, and a connection does not survive a fork.
"""

import struct
from bisect import bisect_right
from collections.abc import Iterator
from typing import Final, TypeAlias

from outcry.primitives.runtime.buffers import Buffer

LOWEST: Final = bytes(32)
HIGHEST: Final = b"\xff" * 32

_PAGE_BYTES: Final = 4_096
_CACHED_PAGES_MAX: Final = 1_024  # then the cache begins anew
_LENGTH_BYTES: Final = 2
_ROW: Final = struct.Struct(">32sQ")
_WORDS: Final = [slice(at, at + len(LOWEST)) for at in range(0, _PAGE_BYTES, _ROW.size)]

Around: TypeAlias = tuple[bytes, int, bytes]
"""The largest word up to a given one, its place, and the next word or `HIGHEST`."""
Shape: TypeAlias = tuple[int, int, int]
"""The offset of an index's root page, its height, and its number of words."""


class WordIndex:
    """Words with their places, which count them in the order of arrival. `LOWEST` has place 0.

    Only one thread uses it at a time.
    """

    def __init__(self, pages: Buffer, shape: Shape | None = None) -> None:
        """Begin in an empty buffer, or go on with the `pages` and the `shape` of an index."""
        self.pages = pages
        self._cached: dict[int, bytes] = {}  # the rows of pages
        shape = shape or (self._write(0, _ROW.pack(LOWEST, 0)), 1, 1)
        self._root, self._height, self._count = shape

    @property
    def shape(self) -> Shape:
        """All that it knows beside its `pages`."""
        return self._root, self._height, self._count

    def __len__(self) -> int:
        return self._count

    def __contains__(self, word: bytes) -> bool:
        return self.around(word)[0] == word

    def items(self) -> Iterator[tuple[bytes, int]]:
        """Each word with its place, the smallest word first."""
        return self._below(self._root, self._height)

    def around(self, word: bytes) -> Around:
        """The neighbours of a word."""
        return self._search(word)[0]

    def add(self, word: bytes) -> Around:
        """Add a word, and return the neighbours that it had. Errors: ValueError if it is there."""
        around, path = self._search(word)
        if around[0] == word:
            raise ValueError(f"{word.hex()} was used before")
        row = _ROW.pack(word, self._count)
        self._count += 1
        for page, before, at in reversed(path):
            rows = before[:at] + row + before[at:]
            if _LENGTH_BYTES + len(rows) <= _PAGE_BYTES:
                self._write(page, rows)
                return around
            half = _WORDS[len(rows) // _ROW.size // 2]
            self._write(page, rows[: half.start])
            row = _ROW.pack(rows[half], self._write(len(self.pages), rows[half.start :]))
        self._root = self._write(len(self.pages), _ROW.pack(LOWEST, self._root) + row)
        self._height += 1
        return around

    def _search(self, word: bytes) -> tuple[Around, list[tuple[int, bytes, int]]]:
        """The neighbours, and each page on the way with its rows and where the word belongs."""
        low, number, high, path = LOWEST, self._root, HIGHEST, []
        for _ in range(self._height):
            rows = self._rows(number)
            above = bisect_right(_WORDS, word, hi=len(rows) // _ROW.size, key=rows.__getitem__)
            path.append((number, rows, above * _ROW.size))
            low, number = _ROW.unpack_from(rows, (above - 1) * _ROW.size)
            high = rows[_WORDS[above]] or high
        return (low, number, high), path

    def _below(self, page: int, height: int) -> Iterator[tuple[bytes, int]]:
        for word, number in _ROW.iter_unpack(self._rows(page)):
            yield from self._below(number, height - 1) if height > 1 else [(word, number)]

    def _rows(self, page: int) -> bytes:
        if (rows := self._cached.get(page)) is None:
            if len(self._cached) >= _CACHED_PAGES_MAX:
                self._cached = {}
            data = self.pages[page : page + _PAGE_BYTES]
            end = _LENGTH_BYTES + int.from_bytes(data[:_LENGTH_BYTES], "big")
            rows = self._cached[page] = bytes(data[_LENGTH_BYTES:end])
        return rows

    def _write(self, page: int, rows: bytes) -> int:
        data = len(rows).to_bytes(_LENGTH_BYTES, "big") + rows
        self.pages[page : page + _PAGE_BYTES] = data.ljust(_PAGE_BYTES, b"\0")
        if page in self._cached:
            self._cached[page] = rows
        return page
