"""Reads the document behind a reference: checked against the state, and against the deny list."""

from collections.abc import Iterator
from contextlib import suppress
from typing import Final, NamedTuple

import msgspec

from outcry.features.marketplace.lib.bundles import document_cid, first_line, read_document
from outcry.features.marketplace.lib.faults import BundleUnreadable
from outcry.features.marketplace.lib.sealing import open_document
from outcry.features.marketplace.service.references import Reference
from outcry.features.marketplace.types.documents import ListingDocument, ShopDocument
from outcry.node.files.deny_list import DenyList
from outcry.primitives.ipfs.cid import from_text


class Resolved(NamedTuple):
    """A document with its line, if this node has it and may show it."""

    document: ShopDocument | None = None
    line: bytes = b""
    is_denied: bool = False

    @property
    def listing(self) -> ListingDocument:
        """The document of a listing, or an empty one."""
        return self.document if isinstance(self.document, ListingDocument) else _UNTITLED


_UNTITLED: Final = ListingDocument("", "")
_DENIED: Final = Resolved(is_denied=True)


def resolve(reference: Reference, head: bytes, deny_list: DenyList) -> Resolved:
    """The document in the head of a bundle."""
    line = first_line(head)
    cids = reference.file.cid, document_cid(line)
    if deny_list.denies_seller(reference.author) or any(map(deny_list.denies_cid, cids)):
        return _DENIED
    if reference.kind is None or reference.document not in (b"", cids[1]):
        return Resolved()
    try:
        if reference.key:
            document = open_document(head, reference.key, reference.kind)
            line = msgspec.json.encode(document) + b"\n"
        else:
            document = read_document(line, reference.kind)
            line.decode()  # the decoder skips unknown fields without a look at their UTF-8
    except (BundleUnreadable, UnicodeError):
        return Resolved()
    is_denied = deny_list.rules.count and _is_denied(document, deny_list)
    return _DENIED if is_denied else Resolved(document, line)


def _is_denied(document: ShopDocument, deny_list: DenyList) -> bool:
    for file in document.files:
        with suppress(ValueError):  # then the file is never served
            if deny_list.denies_cid(from_text(file.cid)):
                return True
    return any(map(deny_list.denies_text, _texts(msgspec.to_builtins(document))))


def _texts(value: object) -> Iterator[str]:
    if isinstance(value, str):
        yield value
    elif isinstance(value, dict | list):
        for item in value.values() if isinstance(value, dict) else value:
            yield from _texts(item)
