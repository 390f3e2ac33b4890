"""The delegations to one validator, which share its pay and its slashes without a loop over them.

A pool has a *reward index* for each token: the pay for one unit that has earned since the pool
began. A delegation remembers the indexes and the number of slashes at its last settlement, so what
it is owed, and what it owes, follow from the differences.
"""

from collections import Counter
from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Final

from msgspec.structs import replace

from outcry.exchange.money.accounts import Account
from outcry.exchange.types.genesis import PPM
from outcry.primitives.codec import Bytes20, Record, Unsigned

INDEX_ONE: Final = 2**80  # a reward index counts in these parts of a unit

StoredIndexes = list[tuple[Unsigned, bytes]]


class Unbonding(Record):
    """Units that are free once both the block time `time_ms` and `epoch` have come."""

    units: Unsigned
    time_ms: Unsigned
    epoch: Unsigned


class PoolRecord(Record):
    """The stored form of a `StakePool`; its sums follow from its delegations."""

    number: Unsigned
    operator: Bytes20
    is_closed: bool
    is_wiped: bool
    indexes: StoredIndexes
    slashes: list[Unsigned]
    unpaid: list[tuple[Unsigned, Unsigned]]


class DelegationRecord(Record):
    """The stored form of a `Delegation`, with the account's index and the pool's number."""

    account: Unsigned
    pool: Unsigned
    indexes: StoredIndexes
    slashes: Unsigned
    earning: Unsigned
    waiting: Unsigned
    waits_epoch: Unsigned
    unbonding: list[Unbonding]


@dataclass(slots=True, eq=False)
class StakePool:
    """All that is delegated to the registration with this `number`.

    is_closed    the registration has ended, so all delegations unbond
    is_wiped     a slash has taken all its units, and none were added since
    indexes      by token; replaced and never changed, so that delegations can share it
    slashes      each in ppm, the oldest first
    unpaid       the pay by token that its delegations have not been given yet
    earning      the units that share the next pay
    delegations  by the index of their account
    """

    number: int
    operator: bytes
    is_closed: bool = False
    is_wiped: bool = False
    indexes: Mapping[int, int] = field(default_factory=dict)
    slashes: list[int] = field(default_factory=list)
    unpaid: Counter[int] = field(default_factory=Counter)
    earning: int = 0
    delegations: dict[int, "Delegation"] = field(default_factory=dict)

    def accrue(self, pay: Mapping[int, int]) -> None:
        """Share units by token among those that are earning, rounded down."""
        self.unpaid.update(pay)
        self.indexes = dict(self.indexes) | {
            token: self.indexes.get(token, 0) + units * INDEX_ONE // self.earning
            for token, units in pay.items()
        }

    def record(self) -> PoolRecord:
        details = _stored(self.indexes), list(self.slashes), sorted(self.unpaid.items())
        return PoolRecord(self.number, self.operator, self.is_closed, self.is_wiped, *details)

    @classmethod
    def restored(cls, record: PoolRecord) -> "StakePool":
        details = _loaded(record.indexes), list(record.slashes), Counter(dict(record.unpaid))
        return cls(record.number, record.operator, record.is_closed, record.is_wiped, *details)


@dataclass(slots=True, eq=False)
class Delegation:
    """What one account has in one pool, as of its last settlement.

    The `waiting` units were delegated in `waits_epoch`, and earn from the next epoch on.
    """

    account: Account
    pool: StakePool
    indexes: Mapping[int, int]
    slashes: int
    earning: int = 0
    waiting: int = 0
    waits_epoch: int = 0
    unbonding: list[Unbonding] = field(default_factory=list)

    @property
    def key(self) -> tuple[int, int]:
        """The number of its pool, and the index of its account."""
        return self.pool.number, self.account.index

    @property
    def staked(self) -> int:
        """The units that are not unbonding."""
        return self.earning + self.waiting

    @property
    def units(self) -> int:
        """All units that it reserves."""
        return self.staked + sum(item.units for item in self.unbonding)

    def rewards(self) -> list[tuple[int, int]]:
        """The (token, units) that it has earned since its last settlement, rounded down."""
        return [
            (token, units)
            for token, index in self.pool.indexes.items()
            if (units := self.earning * (index - self.indexes.get(token, 0)) // INDEX_ONE)
        ]

    def after_slashes(self, units: int) -> int:
        """What the slashes since its last settlement leave of `units`, rounded down."""
        for ppm in self.pool.slashes[self.slashes :]:
            units = units * (PPM - ppm) // PPM
        return units

    def slashed_unbonding(self) -> list[Unbonding]:
        """What these slashes leave of its unbonding units."""
        return [replace(item, units=self.after_slashes(item.units)) for item in self.unbonding]

    def record(self) -> DelegationRecord:
        return DelegationRecord(
            self.account.index,
            self.pool.number,
            _stored(self.indexes),
            self.slashes,
            self.earning,
            self.waiting,
            self.waits_epoch,
            list(self.unbonding),
        )

    @classmethod
    def restored(cls, record: DelegationRecord, account: Account, pool: StakePool) -> "Delegation":
        units = record.earning, record.waiting, record.waits_epoch, list(record.unbonding)
        return cls(account, pool, _loaded(record.indexes), record.slashes, *units)


def _stored(indexes: Mapping[int, int]) -> StoredIndexes:
    """An index can exceed the 64 bits of the codec's integers."""
    return [(token, one.to_bytes(-(-one.bit_length() // 8))) for token, one in indexes.items()]


def _loaded(indexes: StoredIndexes) -> dict[int, int]:
    return {token: int.from_bytes(index) for token, index in indexes}
