"""The index's tables of outcome markets that have paid out, and of all fills and payouts."""

from typing import Any, Final, NamedTuple

from outcry.storage import Table


class PaidOutcomeRow(NamedTuple):
    """A market that has paid out, with the `record` of its feed, whose own row is pruned first."""

    height: int
    time_ms: int
    outcome: int
    feed: int
    record: bytes
    target: int
    opener: bytes
    last_ticks: int
    volume: int
    position: int = 0


class OutcomeEntryRow(NamedTuple):
    """An account's fill or payout: contracts for `units`, which it had bought for `cost`.

    A taker's fill also stands for the trade. Only there, `trade_ticks` has the price of Yes.
    """

    height: int
    time_ms: int
    account: bytes
    outcome: int
    kind: str
    yes_size: int
    no_size: int
    units: int
    cost: int
    fee: int = 0
    trade_ticks: int = 0
    position: int = 0

    @property
    def sign(self) -> int:
        """1 if the account has got the contracts, and -1 if it has given them up."""
        return 1 if self.kind == "buy" else -1


PAID: Final = Table("paid_outcomes", PaidOutcomeRow, retention="long")
PAID_BY_NUMBER: Final = PAID.add_index("paid_outcomes_by_number", "outcome")
PAID_OF_FEED: Final = PAID.add_index("paid_outcomes_of_feed", "feed", "outcome")

ENTRIES: Final = Table("outcome_entries", OutcomeEntryRow, retention="long")
ENTRIES_OF_ACCOUNT: Final = ENTRIES.add_index(
    "outcome_entries_of_account", "account", "position", is_deferred=True
)
TRADES_OF_OUTCOME: Final = ENTRIES.add_index(
    "trades_of_outcome", "outcome", "position", where="trade_ticks > 0", is_deferred=True
)

TABLES: list[Table[Any]] = [PAID, ENTRIES]
