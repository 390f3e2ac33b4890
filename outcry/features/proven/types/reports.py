"""Validators' reports on their proven state.

A fact counts once validators with more than two thirds of the power report the same. All but
the `HEAD_REPORTS` are from confirmed blocks of the chain.
"""

from typing import Annotated, Final, Literal, Self

import msgspec

from outcry.exchange.types.reports import ValidatorReport
from outcry.features.proven.types.terms import ProvenCondition, ProvenLocation, StateAccountNumber
from outcry.features.states.types.markets import StateTokenNumber
from outcry.features.states.types.slots import Slot, Source, Target
from outcry.primitives.codec import Bytes20, Bytes32, Record, Unsigned

REPORTED_ENTRIES_MAX: Final = 10  # more do not fit into one report
ENTRIES_AHEAD_MAX: Final = 200  # of the next to be consumed; reports of later ones are ignored

ProvenCall = Literal["commit", "prove"]


class ProvenEntry(Record):
    """An entry of the state's inbox: a deposit, a forced withdrawal or a new key, by `target`."""

    target: Literal[0, 2, 3]
    account: StateAccountNumber
    owner: Bytes20
    token: StateTokenNumber
    units: Unsigned
    deadline_s: Annotated[int, msgspec.Meta(ge=0, lt=1 << 32)]
    key: Bytes32

    @classmethod
    def of(cls, slot: Slot, key: int, owner: bytes) -> Self:
        """The entry with this word and key."""
        fields = int(slot.target), slot.account, owner, slot.buys, slot.got, slot.number
        return msgspec.convert((*fields, key.to_bytes(32)), cls)

    @property
    def slot(self) -> Slot:
        """Its word."""
        tokens = self.token if self.target == Target.WALLET.value else 0, self.token
        slot = Slot(Source.INBOX, self.target, self.account, *tokens)
        return slot._replace(number=self.deadline_s, got=self.units)


class ProvenInboxReport(ValidatorReport, tag="outcry/proven/inbox/1"):
    """The inbox has these `entries`, from the index `first` on."""

    location: ProvenLocation
    first: Unsigned
    entries: Annotated[list[ProvenEntry], msgspec.Meta(max_length=REPORTED_ENTRIES_MAX)]


class ProvenBlockReport(ValidatorReport, tag="outcry/proven/block/1"):
    """The block with the serial `block` was committed, or proved, by the address `sender`.

    Or it is void, with a sender of zeros: reverted, or not committed and too old for that.
    """

    block: Unsigned
    state: Literal["committed", "proved", "void"]
    sender: Bytes20


class ProvenConditionReport(ValidatorReport, tag="outcry/proven/condition/1"):
    """The state is in this `condition`."""

    location: ProvenLocation
    condition: ProvenCondition


class ProvenHeadReport(ValidatorReport, tag="outcry/proven/head/1"):
    """At the chain's head, the blocks up to the serial `block` are proved; 0 if only final ones.

    After a reorganisation, a lower serial replaces the report.
    """

    block: Unsigned


class ProvenTurnReport(ValidatorReport, tag="outcry/proven/turn/1"):
    """The `call` for the serial `block` reached the chain's head in the turn of `sender`."""

    block: Unsigned
    call: ProvenCall
    sender: Bytes20


HEAD_REPORTS: Final = (ProvenHeadReport, ProvenTurnReport)


class ProvenDivergenceReport(ValidatorReport, tag="outcry/proven/divergence/1"):
    """The chain can never accept the block that follows the exchange's `final` ones."""

    location: ProvenLocation
    final: Unsigned
