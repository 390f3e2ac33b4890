"""Records of the epoch that runs, as a witness remembers it between two blocks.

Snapshots hold them, so their bytes stay as they are: they say what happened, not how the classes
beside them are cut. Lists "by member" go in the order of the epoch's set, and sets of places are
bit masks.
"""

from collections.abc import Iterable

from outcry.consensus.epoch_start import Turns
from outcry.consensus.leaders import Failures, Standing
from outcry.consensus.participation.records import Conviction
from outcry.primitives.codec import Bytes20, Record, Unsigned
from outcry.primitives.validator_set import PlaceMask, ValidatorSet


class OpeningRecord(Record):
    """The stored start of an epoch above `height`, with its validators; `standing` is that of their
    places as leaders."""

    height: Unsigned
    members: ValidatorSet
    standing: list[Turns]


class ConvictionRecord(Record):
    """A stored conviction: block `height` proves `operator` equivocated in a slot of `epoch`."""

    operator: Bytes20
    epoch: Unsigned
    slot: Unsigned
    height: Unsigned


class CertifiedRecord(Record):
    """A block that was certified in `round`, for which late votes still count."""

    round: Unsigned
    voters: PlaceMask


class VotesRecord(Record):
    """The vote duty's record: `blocks` closed to votes, and how many each member missed."""

    blocks: Unsigned
    missed: list[Unsigned]
    open: list[CertifiedRecord]


class CountedRecord(Record):
    """A duty's record: by member how often it was due, and how often it was missed."""

    chances: list[Unsigned]
    missed: list[Unsigned]


class ReportsRecord(Record):
    """The report duty's record: `blocks` due to follow reports, and by member how many had none.

    `linked` are the members with a report in each of the last blocks.
    """

    blocks: Unsigned
    missed: list[Unsigned]
    linked: list[PlaceMask]


class SharesRecord(Record):
    """The record of decryption shares due and withheld, by reporting member, then by member."""

    chances: list[list[Unsigned]]
    withheld: list[list[Unsigned]]


class PricesRecord(Record):
    """The oracle duty's record: all members' `chances` to report a price, and each one's misses.

    `said` is by member its newest report in the round that began at block time `since_ms`, as
    (market, ticks); `since_ms` is None between two rounds.
    """

    chances: Unsigned
    missed: list[Unsigned]
    since_ms: Unsigned | None
    said: list[list[tuple[Unsigned, Unsigned]]]


class DutiesRecord(Record):
    """The records of all duties in the current epoch; a new one comes last, with a default."""

    vote: VotesRecord
    propose: CountedRecord
    report: ReportsRecord
    open: SharesRecord
    store: CountedRecord
    oracle: PricesRecord | None = None


class WitnessRecord(Record):
    """A witness's record of the current epoch, as far as its blocks have been seen.

    `round` is that of the newest block, 0 before the first. `standing` is that of the leaders after
    it, `settled` the one by which skipped rounds are held against them. `following` are the
    validators that were agreed on for the next epoch.
    """

    opening: OpeningRecord
    round: Unsigned
    standing: list[Turns]
    settled: list[Turns]
    following: ValidatorSet | None
    convicted: list[ConvictionRecord]
    duties: DutiesRecord


def turns_of(standing: Standing) -> list[Turns]:
    """The leaders' standing as it is remembered."""
    return [Turns(item.count, item.until) for item in standing]


def standing_of(turns: Iterable[Turns]) -> Standing:
    """The leaders' standing from its stored form; the inverse of `turns_of`."""
    return tuple(Failures(item.count, item.until) for item in turns)


def conviction_records(found: Iterable[Conviction]) -> list[ConvictionRecord]:
    return [ConvictionRecord(item.operator, item.epoch, item.slot, item.height) for item in found]


def convictions_of(records: Iterable[ConvictionRecord]) -> tuple[Conviction, ...]:
    return tuple(Conviction(item.operator, item.epoch, item.slot, item.height) for item in records)
