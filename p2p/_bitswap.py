"""Messages of Bitswap 1.2.0 (IPFS specification): what is wanted, and what comes of it.

    frame    = length as a varint, message         all of it protobuf; fields may repeat
    message  = 1: wantlist, 3: block, 4: presence
    wantlist = 1: (1: cid, 2: priority, 3: cancel, 4: only whether it is there, 5: say if not)
    block    = 1: the CID without its digest, 2: data
    presence = 1: cid, 2: whether it is absent

Fields that are not named here are passed over.
"""

from collections.abc import Iterator
from dataclasses import dataclass, field
from typing import Final

from outcry.p2p.faults import BitswapMalformed
from outcry.primitives.ipfs import protobuf, varint

BITSWAP: Final = "/ipfs/bitswap/1.2.0"
MESSAGE_FIELDS_MAX: Final = 16_384  # of one message, nested ones included; more: refused
CID_BYTES_MAX: Final = 128  # longer ones name nothing here: refused

_SHORT_CID = b"\x12\x20"  # CIDv0: version and codec are left out
_SHORT_PREFIX = b"\x00\x70\x12\x20"  # what stands for them in a block

Value = int | bytes


@dataclass(frozen=True, slots=True)
class Want:
    """One entry of a wantlist.

    only_whether: a presence will do, the block itself is not asked for
    say_if_not: the absence of the block is to be reported, too
    """

    cid: bytes
    cancel: bool = False
    only_whether: bool = False
    say_if_not: bool = False


@dataclass(slots=True)
class Message:
    """One Bitswap message. `blocks` are pairs: the CID without its digest, the data.

    fields: how many it had to be read for, 0 if it was not
    """

    wants: list[Want] = field(default_factory=list)
    blocks: list[tuple[bytes, bytes]] = field(default_factory=list)
    present: list[bytes] = field(default_factory=list)
    absent: list[bytes] = field(default_factory=list)
    fields: int = field(default=0, compare=False)


def prefix_of(cid: bytes) -> bytes:
    """What a block says of its CID: everything but the SHA-256 digest."""
    prefix = cid[:-32]
    return _SHORT_PREFIX if prefix == _SHORT_CID else prefix


def encode(message: Message) -> bytes:
    """The frame that says `message`."""
    parts = []
    if message.wants:
        parts.append(protobuf.write_bytes(1, b"".join(map(_encode_want, message.wants))))
    for prefix, data in message.blocks:
        head = protobuf.write_bytes(1, prefix) + protobuf.begin_bytes(2, len(data))
        parts += [protobuf.begin_bytes(3, len(head) + len(data)), head, data]
    for cids, absent in ((message.present, 0), (message.absent, 1)):
        for cid in cids:
            presence = protobuf.write_bytes(1, cid) + protobuf.write_number(2, absent)
            parts.append(protobuf.write_bytes(4, presence))
    return b"".join([varint.encode(sum(map(len, parts))), *parts])


def _encode_want(want: Want) -> bytes:
    numbers = (1, want.cancel, want.only_whether, want.say_if_not)
    encoded = [protobuf.write_number(number, value) for number, value in enumerate(numbers, 2)]
    return protobuf.write_bytes(1, protobuf.write_bytes(1, want.cid) + b"".join(encoded))


def decode(data: bytes) -> Message:
    """What a frame without its length says. Errors: `BitswapMalformed`."""
    message, fields = Message(), _Fields()
    for number, value in fields.of(data):
        if number == 1:
            entries = [entry for key, entry in fields.of(value) if key == 1]
            message.wants += [_read_want(dict(fields.of(entry))) for entry in entries]
        elif number == 3:
            block = dict(fields.of(value))
            message.blocks.append((_bytes(block.get(1, b"")), _bytes(block.get(2, b""))))
        elif number == 4:
            presence = dict(fields.of(value))
            named = message.absent if presence.get(2) else message.present
            named.append(_read_cid(presence))
    message.fields = fields.read
    return message


def _read_want(entry: dict[int, Value]) -> Want:
    return Want(_read_cid(entry), *(bool(entry.get(number)) for number in (3, 4, 5)))


def _read_cid(entry: dict[int, Value]) -> bytes:
    cid = _bytes(entry.get(1, b""))
    if not 0 < len(cid) <= CID_BYTES_MAX:
        raise BitswapMalformed(f"a CID of {len(cid)} bytes")
    return cid


def _bytes(value: Value) -> bytes:
    if isinstance(value, int):
        raise BitswapMalformed("a number where bytes belong")
    return value


class _Fields:
    """Reads the messages inside one message, and counts what they hold."""

    def __init__(self) -> None:
        self.read = 0

    def of(self, value: Value) -> Iterator[tuple[int, Value]]:
        """Number and value of each field."""
        try:
            for found in protobuf.read(_bytes(value)):
                self.read += 1
                if self.read > MESSAGE_FIELDS_MAX:
                    raise BitswapMalformed(f"a message of more than {MESSAGE_FIELDS_MAX} fields")
                yield found
        except ValueError as error:
            raise BitswapMalformed(str(error)) from None
