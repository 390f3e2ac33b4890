"""The stored state of the pools. Integers that can exceed 64 bits are signed big-endian bytes."""

from collections.abc import Iterable, Sequence
from typing import Final, Self

from outcry.exchange.money.accounts import Account
from outcry.features.amm.rules.claims import Position, Reward
from outcry.features.amm.rules.mean import MeanTick
from outcry.features.amm.rules.pool import Pool
from outcry.primitives.codec import Record, Unsigned
from outcry.primitives.liquidity.curve import Point
from outcry.primitives.sections import Form, joined


def _pack(number: int) -> bytes:
    return number.to_bytes(number.bit_length() // 8 + 1, signed=True)


def _unpack(data: bytes) -> int:
    return int.from_bytes(data, signed=True)


def _pack_all(numbers: Iterable[int]) -> list[bytes]:
    return list(map(_pack, numbers))


def _unpack_all(items: Iterable[bytes]) -> list[int]:
    return list(map(_unpack, items))


class PositionRecord(Record):
    """The stored form of a `Position`, with accounts as indexes."""

    number: Unsigned
    account: Unsigned
    market: Unsigned
    lower: int
    upper: int
    liquidity: bytes
    since_ms: Unsigned
    deposit: tuple[Unsigned, Unsigned]
    sells: Unsigned | None
    inside: list[bytes]
    collected: list[bytes]
    cover: Unsigned
    sponsor: Unsigned | None
    is_fund: bool

    @classmethod
    def of(cls, one: Position) -> Self:
        return cls(
            one.number,
            one.account.index,
            one.pool.book.market,
            one.lower,
            one.upper,
            _pack(one.liquidity),
            one.since_ms,
            one.deposit,
            one.sells,
            _pack_all(one.inside),
            _pack_all(one.collected),
            one.cover,
            None if one.sponsor is None else one.sponsor.index,
            one.is_fund,
        )

    def restored(self, pool: Pool, accounts: Sequence[Account]) -> Position:
        return Position(
            self.number,
            accounts[self.account],
            pool,
            self.lower,
            self.upper,
            _unpack(self.liquidity),
            self.since_ms,
            self.deposit,
            self.sells,
            _unpack_all(self.inside),
            _unpack_all(self.collected),
            self.cover,
            None if self.sponsor is None else accounts[self.sponsor],
            self.is_fund,
        )


class RewardRecord(Record):
    """The stored form of a `Reward`, with the account as its index."""

    account: Unsigned
    counter: Unsigned
    units: Unsigned
    since_ms: Unsigned
    until_ms: Unsigned
    spent: bytes

    @classmethod
    def of(cls, one: Reward) -> Self:
        return cls(
            one.account.index, one.counter, one.units, one.since_ms, one.until_ms, _pack(one.spent)
        )

    def restored(self, pool: Pool, accounts: Sequence[Account]) -> Reward:
        terms = self.counter, self.units, self.since_ms, self.until_ms
        return Reward(accounts[self.account], pool, *terms, _unpack(self.spent))


class LiquidityPoolRecord(Record):
    """The stored form of a `Pool`. Its bounds follow from the positions, but for `outside`."""

    market: Unsigned
    fee_ppm: Unsigned
    root: bytes
    tick: int
    tokens: list[Unsigned]
    growth: list[bytes]
    outside: list[list[bytes]]
    accrued_ms: Unsigned
    rewards: list[RewardRecord]
    cover: list[tuple[Unsigned, Unsigned]]
    mean: list[tuple[Unsigned, bytes]]

    @classmethod
    def of(cls, pool: Pool) -> Self:
        curve, mean = pool.curve, pool.mean
        return cls(
            pool.book.market,
            curve.fee_ppm,
            _pack(curve.point.root),
            curve.point.tick,
            list(pool.tokens),
            _pack_all(curve.growth),
            [_pack_all(curve.bounds[tick].outside) for tick in curve.ticks],
            pool.accrued_ms,
            [RewardRecord.of(reward) for reward in pool.rewards],
            [(sponsor.index, units) for sponsor, units in pool.cover.items()],
            [(ms, _pack(total)) for ms, total in [*mean.marks, (mean.time_ms, mean.total)]],
        )

    def restore(self, pool: Pool, accounts: Sequence[Account]) -> None:
        """Complete a pool that has its positions, but for its rewards."""
        curve = pool.curve
        liquidity = sum(bound.net for tick, bound in curve.bounds.items() if tick <= self.tick)
        curve.point = Point(_unpack(self.root), self.tick, liquidity)
        curve.growth = _unpack_all(self.growth)
        for tick, outside in zip(curve.ticks, self.outside, strict=True):
            curve.bounds[tick].outside = _unpack_all(outside)
        pool.tokens, pool.accrued_ms = list(self.tokens), self.accrued_ms
        pool.cover = {accounts[index]: units for index, units in self.cover}
        *marks, newest = [(ms, _unpack(total)) for ms, total in self.mean]
        pool.mean = MeanTick(*newest, marks)
        pool.quote()


class AmmRecord(Record):
    """The stored state of `Amm`: pools by ascending market, positions by ascending number.

    `hidden_ms` is by market, and the other times and `baselines` by the position's number.
    `covered` has the parts of resized positions that are still covered.
    """

    opened: Unsigned
    pools: list[LiquidityPoolRecord]
    positions: list[PositionRecord]
    baselines: dict[Unsigned, tuple[int, int]]
    waiting: list[tuple[Unsigned, int, int]]
    hidden_ms: dict[Unsigned, Unsigned]
    increased_ms: list[tuple[Unsigned, Unsigned]]
    covered: list[PositionRecord]


AMM: Final = Form(
    "amm", 2, AmmRecord, older={1: joined(AmmRecord, "amm", "cover_baselines", "position_resizing")}
)
