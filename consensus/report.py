"""Order reports: each validator's signed, chained list of what it saw first (docs/fairness.md).

A report is a chain of links. A link names the link before it, so two different links for one
sequence number are a contradiction that anybody can prove.
"""

from collections.abc import Sequence
from typing import Annotated

import msgspec
from msgspec.structs import replace

from outcry.consensus.announcement import is_announcement
from outcry.consensus.committee import Committee, Signer
from outcry.consensus.evidence import Index, Said, Slot, sign_whole, statement
from outcry.consensus.faults import WrongEpoch
from outcry.primitives import codec
from outcry.primitives.codec import Bytes32, Bytes64, Malformed, Record, Unsigned
from outcry.primitives.hashing import digest
from outcry.primitives.prices import is_price_report
from outcry.primitives.validator_set import LEGACY_VALIDATORS_MAX, PlaceMask

REPORT_ITEMS_MAX = 2_000  # more: the rest waits for the next link
OBSERVATION_BYTES_MAX = 16_384  # what a validator reports of the EVM chain; larger: E001
ANSWER_BYTES_MAX = 8_192  # what shows that a validator keeps a file; larger: E001
LINK_BYTES_MAX = 104_000  # a link with all its items; larger: E002
LINKS_WANTED_BYTES_MAX = 64  # larger: E002
LINK_DOMAIN = Slot.REPORT.domain
_LINK_CONTENT = "outcry/report-content/1"
_LINK_HASH = "outcry/report-link/1"
FIRST_PREVIOUS = bytes(32)


class ReportLink(Record):
    """Link number `sequence` (from 1) of validator `author`'s report.

    `items` are envelope ids in the order in which the author first saw them; `shut` the positions
    in there of those that it could not help to open. If it left these out, one of them and one
    validator that is offline would hold back all others again and again.

    `time_ms` is its clock; `observation` is opaque here (the exchange knows it). Of what was opened
    since the link before, the validators in the bit mask `gave` sent their shares in time;
    `withheld` names those who did not. `answer` is opaque, too: to a storage challenge, see
    docs/internals/participation.md, an announcement (see `consensus.announcement`), or prices (see
    `primitives.prices`).
    """

    epoch: Unsigned
    author: Index
    sequence: Annotated[int, msgspec.Meta(ge=1, le=codec.AMOUNT_MAX)]
    previous: Bytes32
    items: Annotated[list[Bytes32], msgspec.Meta(max_length=REPORT_ITEMS_MAX)]
    time_ms: Unsigned
    observation: Annotated[bytes, msgspec.Meta(max_length=OBSERVATION_BYTES_MAX)]
    signature: Bytes64
    shut: Annotated[list[Unsigned], msgspec.Meta(max_length=REPORT_ITEMS_MAX)] = msgspec.field(
        default_factory=list
    )
    gave: PlaceMask = 0
    withheld: PlaceMask = 0
    answer: Annotated[bytes, msgspec.Meta(max_length=ANSWER_BYTES_MAX)] = b""

    @property
    def is_worth_a_block(self) -> bool:
        """Whether it says anything for which a block should be made; announcements and prices can
        wait for the next one."""
        return bool(self.items) or self.has_urgent_statement

    @property
    def has_urgent_statement(self) -> bool:
        """Whether it has an observation of the EVM chain, or the answer to a storage challenge."""
        answer = self.answer and not (is_price_report(self.answer) or is_announcement(self.answer))
        return bool(self.observation or answer)

    def content(self, network: bytes) -> bytes:
        """32 bytes that name all that the link says."""
        return digest(_LINK_CONTENT, network, codec.encode(replace(self, signature=bytes(64))))

    def body(self, network: bytes) -> bytes:
        return statement(self.epoch, self.sequence, self.content(network))

    def said(self, network: bytes) -> Said:
        return Said(self.content(network), self.signature)


class LinksWanted(Record):
    """A request to a validator for its own report links from `sequence` on."""

    sequence: Unsigned


def link_hash(network: bytes, wire: bytes) -> bytes:
    """The 32 bytes by which the next link names this one."""
    return digest(_LINK_HASH, network, wire)


def sign_link(
    key: Signer,
    network: bytes,
    epoch: int,
    author: int,
    sequence: int,
    previous: bytes,
    items: list[bytes],
    time_ms: int,
    observation: bytes,
    shut: Sequence[int] = (),
    gave: int = 0,
    withheld: int = 0,
    answer: bytes = b"",
) -> ReportLink:
    """A signed link. The caller has journaled it before it leaves."""
    fields = epoch, author, sequence, previous, items, time_ms, observation
    return sign_draft(
        key, network, ReportLink(*fields, bytes(64), list(shut), gave, withheld, answer)
    )


def sign_draft(key: Signer, network: bytes, draft: ReportLink) -> ReportLink:
    """`draft` signed, or what was signed for its place before. Errors: as `evidence.sign_whole`."""
    return sign_whole(key, LINK_DOMAIN, network, draft.body(network), draft)


def decode_link(wire: bytes) -> ReportLink:
    """Decode one link of a validator's report.

    Errors: `Malformed`, `Oversized`.
    """
    return codec.decode(ReportLink, wire, bytes_max=LINK_BYTES_MAX)


def check_link(link: ReportLink, committee: Committee) -> None:
    """Check what a link says by itself. Errors: `WrongEpoch`, `Malformed`, `BadVoteSignature`."""
    if link.epoch != committee.epoch:
        raise WrongEpoch(f"the report link is of epoch {link.epoch}")
    if not committee.is_by_ballots and (link.gave | link.withheld) >> LEGACY_VALIDATORS_MAX:
        raise Malformed(f"before version 9, a report link names {LEGACY_VALIDATORS_MAX} places")
    committee.check(link.author, LINK_DOMAIN, link.body(committee.network), link.signature)
