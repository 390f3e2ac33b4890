"""Writes and reads bundles: a document as a line of JSON, then the bytes of its files.

    data = document_line(document) + b"".join(contents)
    document = read_document(data, ListingDocument)

A newer version may add fields, and files behind the known ones.
"""

from collections.abc import Iterable
from dataclasses import dataclass
from typing import Generic, TypeVar

import msgspec
from msgspec import Raw, json

from outcry.features.leases.types import FileToLease
from outcry.features.marketplace.lib.faults import BundleUnreadable, DraftInvalid
from outcry.features.marketplace.types.documents import (
    DOCUMENT_BYTES_MAX,
    BundledFile,
    ShopDocument,
)
from outcry.primitives.codec import UNDECODABLE
from outcry.primitives.ipfs.cid import RAW, cid_of, to_text
from outcry.primitives.ipfs.pieces import PieceTree
from outcry.primitives.ipfs.unixfs import Cutter
from outcry.primitives.text.mismatch import record_mismatch

Document = TypeVar("Document", bound=ShopDocument)


@dataclass(frozen=True)
class Bundle(Generic[Document]):
    """A bundle in memory. `rest` has the files of fields that this version does not know."""

    document: Document
    line: bytes
    contents: dict[BundledFile, bytes]
    rest: bytes


def measure(parts: Iterable[bytes]) -> FileToLease:
    """The CID, size and tree of pieces of a file."""
    cutter, tree = Cutter(), PieceTree()
    for part in parts:
        tree.add(part)
        list(cutter.add(part))
    *_, (root, _) = cutter.finish()
    return FileToLease(root, cutter.size, tree.finish())


def describe(name: str, parts: Iterable[bytes]) -> BundledFile:
    """A file's entry in a document."""
    file = measure(parts)
    return BundledFile(name, file.size, to_text(file.cid))


def document_cid(line: bytes) -> bytes:
    """The CID of a document's line, which includes its line feed."""
    return cid_of(line, RAW)


def document_line(document: ShopDocument, earlier: bytes = b"") -> bytes:
    """The first line of a bundle. It keeps the unknown fields of the `earlier` line that it edits.

    Errors: `DraftInvalid`.
    """
    check_fields(document)
    try:
        line = json.encode(_edited(document, earlier) if earlier else document) + b"\n"
    except UnicodeError:
        raise DraftInvalid(
            "a text has bytes that are not valid characters; write it in UTF-8"
        ) from None
    if len(line) > DOCUMENT_BYTES_MAX:
        raise DraftInvalid(f"the texts have {len(line)} bytes; cut them to {DOCUMENT_BYTES_MAX}")
    return line


def check_fields(record: msgspec.Struct) -> None:
    """Check the bounds of a document or an action. Errors: `DraftInvalid`."""
    if sentence := record_mismatch(record):
        raise DraftInvalid(f"{sentence}; change it")


def _edited(document: ShopDocument, earlier: bytes) -> dict[str, object]:
    """The fields of a document, where what has not changed stays as it was written."""
    before, raw = read_document(earlier, type(document)), json.decode(earlier, type=dict[str, Raw])
    fields: dict[str, object] = dict(raw)
    for name, new in msgspec.structs.asdict(document).items():
        old = getattr(before, name)
        if isinstance(new, list) and old:
            items = json.decode(raw[name], type=list[Raw])
            fields[name] = [items[old.index(item)] if item in old else item for item in new]
        elif new != old:
            fields[name] = new
    return fields


def first_line(data: bytes) -> bytes:
    """The line with which a bundle begins, with its line feed; empty if it has none."""
    return data[: data.find(b"\n", 0, DOCUMENT_BYTES_MAX) + 1]


def read_document(data: bytes, kind: type[Document]) -> Document:
    """The document of a bundle, or of its beginning. Errors: `BundleUnreadable`."""
    try:
        return json.decode(first_line(data), type=kind)
    except UNDECODABLE:
        raise BundleUnreadable("the file has no document that this version can read") from None


def read_bundle(data: bytes, kind: type[Document]) -> Bundle[Document]:
    """A bundle with its files. Errors: `BundleUnreadable`."""
    document, line = read_document(data, kind), first_line(data)
    contents, start = {}, len(line)
    for file in document.files:
        contents[file] = data[start : start + file.size]
        start += file.size
    if start > len(data):
        raise BundleUnreadable("the document lists files that are not there")
    return Bundle(document, line, contents, data[start:])
