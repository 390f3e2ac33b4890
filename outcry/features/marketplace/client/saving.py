"""Writes the files of a stranger's bundle into a folder, beside what is there."""

import re
from collections.abc import Iterator
from contextlib import ExitStack, suppress
from functools import partial
from itertools import count
from pathlib import Path
from typing import BinaryIO, Final

from msgspec import json

from outcry.client.files import PIECE_BYTES
from outcry.features.marketplace.lib import bundles
from outcry.features.marketplace.lib.faults import BundleUnreadable
from outcry.features.marketplace.types.documents import ListingDocument
from outcry.primitives.text.human_text import composed, escaped, harmless

NAME_BYTES_MAX: Final = 200  # a longer name loses its beginning
_UNSAFE: Final = re.compile(r"""[\s<>:"'`$;&/\\|?*]+""")
_DEVICE: Final = re.compile(r"(?i)(con|prn|aux|nul|(com|lpt)[\d¹²³])(\.|$)")


def file_parts(path: Path) -> Iterator[bytes]:
    """The bytes of a file, a part at a time."""
    with path.open("rb") as file:
        yield from iter(partial(file.read, PIECE_BYTES), b"")


def safe_name(name: str) -> str:
    """A name that is no path, option, hidden file or device on any system."""
    name = _UNSAFE.sub("_", composed(harmless(name)))
    name = name.encode()[-NAME_BYTES_MAX:].decode(errors="ignore").lstrip("._-~").rstrip(".")
    return f"_{name}" if _DEVICE.match(name) else name or "file"


def create_file(folder: Path, name: str) -> BinaryIO:
    """Open a new file. If its safe name is taken, it gets a number. Errors: OSError."""
    folder.mkdir(parents=True, exist_ok=True)
    first = path = folder / safe_name(name)
    numbers = count(2)
    while True:
        with suppress(FileExistsError):
            return path.open("xb")
        path = first.with_stem(f"{first.stem}-{next(numbers)}")


def save_bundle(
    parts: Iterator[bytes], kind: type[bundles.Document], folder: Path
) -> tuple[bundles.Document, list[Path]]:
    """Save all files of a bundle, or none. Its first part has the document. Blocks.

    Errors: `BundleUnreadable`, OSError.
    """
    held = next(parts, b"")
    document, paths = bundles.read_document(held, kind), []
    held = held.removeprefix(bundles.first_line(held))
    with ExitStack() as unfinished:
        for file in document.files:
            with create_file(folder, file.name) as target:
                paths.append(Path(target.name))
                unfinished.callback(paths[-1].unlink)
                while missing := file.size - target.tell():
                    if not (held := held or next(parts, b"")):
                        raise BundleUnreadable("the document lists files that are not there")
                    held = held[target.write(held[:missing]) :]
        unfinished.pop_all()
    return document, paths


def save_listing(bundle: Path, folder: Path) -> list[Path]:
    """Save the document of a listing, and its files. Errors: those of `save_bundle`."""
    document, paths = save_bundle(file_parts(bundle), ListingDocument, folder)
    with create_file(folder, "listing.json") as file:
        file.write(escaped(json.format(json.encode(document)).decode()).encode())
    return [Path(file.name), *paths]
