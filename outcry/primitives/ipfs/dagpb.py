"""DAG-PB: the nodes of which IPFS builds files and directories.

    node = dagpb.decode(data)
    children = [link.cid for link in node.links]

A node is a protobuf message: its links (field 2: hash, name, size of all that lies below), then
its data (field 1). Some writers put the data first, which is read too; links on both sides of it,
other fields and other orders are refused. (IPLD DAG-PB specification.)

RemoteFault
  NotDagPb   E004  the bytes are not a DAG-PB node, or it has too many links
"""

from dataclasses import dataclass
from itertools import islice
from typing import Final

from outcry.primitives.faults import RemoteFault
from outcry.primitives.ipfs import protobuf
from outcry.primitives.ipfs.cid import read_cid

LINKS_MAX: Final = 8_192  # more in one node: NotDagPb

_DATA: Final = 1
_LINK: Final = 2
_HASH, _NAME, _SIZE = 1, 2, 3


class NotDagPb(RemoteFault, code="E004"):
    """The bytes are not a DAG-PB node with at most 8,192 links.

    Files on IPFS consist of such nodes.
    """

    advice = "get the block from another peer, or add the file again"


@dataclass(frozen=True, slots=True)
class NodeLink:
    """A DAG-PB link as it is written: `hash` is a binary CID of either version."""

    hash: bytes
    name: str | None
    size: int | None

    @property
    def cid(self) -> bytes:
        """The CIDv1 under which the block is kept."""
        return read_cid(self.hash)


@dataclass(frozen=True, slots=True)
class Node:
    """A DAG-PB node: links, and data whose meaning depends on the format above."""

    links: tuple[NodeLink, ...]
    data: bytes | None


def encode(node: Node) -> bytes:
    """The canonical bytes of a node."""
    links = [protobuf.write_bytes(_LINK, _encode_link(link)) for link in node.links]
    data = b"" if node.data is None else protobuf.write_bytes(_DATA, node.data)
    return b"".join(links) + data


def decode(data: bytes) -> Node:
    """The node that `data` holds.

    Errors: `NotDagPb`.
    """
    links: list[NodeLink] = []
    content: bytes | None = None
    links_end = False
    try:
        for field, value in protobuf.read(data):
            if field == _LINK and isinstance(value, bytes) and not links_end:
                if len(links) == LINKS_MAX:
                    raise NotDagPb(f"more than {LINKS_MAX} links")
                links.append(_decode_link(value))
            elif field == _DATA and isinstance(value, bytes) and content is None:
                content = value
                links_end = bool(links)
            else:
                raise NotDagPb(f"field {field} is unknown, of another kind, or in two places")
    except ValueError as error:
        raise NotDagPb(str(error)) from None
    return Node(tuple(links), content)


def _encode_link(link: NodeLink) -> bytes:
    out = protobuf.write_bytes(_HASH, link.hash)
    if link.name is not None:
        out += protobuf.write_bytes(_NAME, link.name.encode())
    if link.size is not None:
        out += protobuf.write_number(_SIZE, link.size)
    return out


def _decode_link(data: bytes) -> NodeLink:
    """Decode one link of a DAG-PB node.

    Errors: `NotDagPb`, ValueError.
    """
    found = list(islice(protobuf.read(data), _SIZE + 1))  # one more than there can be
    fields = [field for field, _ in found]
    values = dict(found)
    written, name, size = values.get(_HASH), values.get(_NAME), values.get(_SIZE)
    if (
        fields != sorted(set(fields))
        or not set(fields) <= {_HASH, _NAME, _SIZE}
        or not isinstance(written, bytes)
        or not isinstance(name, bytes | None)
        or not isinstance(size, int | None)
    ):
        raise NotDagPb("a link is a hash, then perhaps a name, then perhaps a size")
    read_cid(written)
    return NodeLink(written, None if name is None else name.decode(), size)
