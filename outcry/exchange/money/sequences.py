"""A bound on the sequence of an authorization, so that an owner can always sign another one.

An authorization takes the next sequence, or jumps to at most `counter_max`, which follows the block
time in nanoseconds. So programs can count, or use a timestamp in any unit. The bound does not
depend on earlier jumps: however many an owner signs, the highest sequence is centuries away.
"""

from outcry.exchange.context import ExchangeContext
from outcry.exchange.envelope import Authorization
from outcry.exchange.feature import Feature
from outcry.exchange.money.accounts import Account
from outcry.exchange.types.faults import CounterTooHigh
from outcry.primitives.codec import Record, Unsigned
from outcry.primitives.sections import Form

COUNTER_AHEAD_MS_MAX = 60_000  # a sequence or nonce further ahead of the block time: E113
NS_PER_MS = 1_000_000


def counter_max(time_ms: int) -> int:
    """The highest sequence or withdrawal nonce that an owner may choose at this block time."""
    return (time_ms + COUNTER_AHEAD_MS_MAX) * NS_PER_MS


class SequencesRecord(Record):
    """The stored indexes of the accounts whose authorization sequence was lowered, ascending."""

    lowered: list[Unsigned]


class BoundedSequences(Feature):
    """The limit on how far the sequence of an authorization may jump.

    Stored state can name accounts whose sequence was once lowered to `counter_max`. These never
    jump: otherwise an authorization that one of them has executed could be replayed as soon as the
    block time reaches its sequence.
    """

    form = Form("sequences", 1, SequencesRecord)

    def __init__(self, context: ExchangeContext) -> None:
        super().__init__(context)
        self._lowered: set[int] = set()

    def check(self, account: Account, request: Authorization) -> None:
        """Raise `CounterTooHigh` if an authorization's sequence jumps too far."""
        highest = account.sequence + 1
        if account.index not in self._lowered:
            highest = max(highest, counter_max(self.context.time_ms))
        if request.sequence > highest:
            raise CounterTooHigh(
                f"the authorization has sequence {request.sequence}, and at most {highest} is "
                f"accepted now; sign it again with {account.sequence + 1}"
            )

    def record(self) -> SequencesRecord | None:
        return SequencesRecord(sorted(self._lowered)) if self._lowered else None

    def restore(self, record: SequencesRecord) -> None:
        self._lowered = set(record.lowered)
