"""Simulated providers who buy shares once, redeem them, and withdraw, each by one habit."""

from collections.abc import Iterator
from itertools import cycle
from math import sin
from random import Random
from typing import Final, NamedTuple

from msgspec.structs import asdict

from outcry.devnet.lab.linking import people
from outcry.devnet.lab.linking.people import DAY_MS, FEE, MINUTE_MS
from outcry.exchange.types.tokens import FIRST_FUND_ID as FUND
from outcry.features.funds.types.terms import LEVELS
from outcry.primitives.liquidity.arithmetic import BASE, QUOTE
from outcry.primitives.notes import entries

SIZES: Final = 10**9, 5 * 10**9
HASTY_MS: Final = range(*(minutes * MINUTE_MS for minutes in people.HURRY_MINUTES))
PATIENT_MS: Final = range(*(days * DAY_MS for days in people.WAITING_DAYS))
OPENING: Final = entries.FundOpening(0, FUND, 0, BASE, QUOTE, -60, 60, bytes(20))
_WORD: Final = bytes(32)


class ProviderHabit(NamedTuple):
    """The delays between steps. If it `moves_all`, it shields the cost and withdraws everything."""

    name: str
    delays_ms: range
    moves_all: bool
    uses_own_account: bool = False


HABITS: Final = (
    ProviderHabit("to the own account", PATIENT_MS, moves_all=True, uses_own_account=True),
    ProviderHabit("all, at once", HASTY_MS, moves_all=True),
    ProviderHabit("all, days later", PATIENT_MS, moves_all=True),
    ProviderHabit("a part, days later", PATIENT_MS, moves_all=False),
)


class Provider(NamedTuple):
    """An `owner` whose subaccount `account` buys at a `level`, or for None from notes."""

    habit: ProviderHabit
    level: int | None
    owner: bytes
    account: bytes


def history(each_way: int, draw: Random) -> list[tuple[entries.PoolEntry, Provider]]:
    """The log after `OPENING`, if so many buy from notes and at each level. Batches mix habits."""
    steps: list[tuple[entries.PoolEntry, Provider]] = []
    habits = cycle(HABITS)
    for level in (None, *LEVELS):
        for _ in range(each_way // (level or 1)):
            time_ms, shares = draw.randrange(people.SHIELDING_DAYS * DAY_MS), draw.choice(SIZES)
            for _ in range(level or 1):
                provider = Provider(next(habits), level, draw.randbytes(20), draw.randbytes(20))
                steps += [(entry, provider) for entry in _steps(provider, shares, time_ms, draw)]
    return sorted(steps, key=lambda step: step[0].time_ms)


def _steps(who: Provider, shares: int, now_ms: int, draw: Random) -> Iterator[entries.PoolEntry]:
    habit = who.habit
    if who.level:
        yield shielding(now_ms, who.account, FUND, shares)
    else:
        shielded_ms, now_ms = now_ms, now_ms + draw.choice(habit.delays_ms)
        cost, times = _worth(shares, now_ms), 1 if habit.moves_all else draw.uniform(2, 10)
        for token, units in enumerate(cost):
            yield shielding(shielded_ms, who.account, token, int((units + FEE) * times))
        yield from purchase(now_ms, shares, *cost)
    now_ms += draw.choice(habit.delays_ms)
    base, quote = _worth(shares, now_ms)
    yield redemption(now_ms, shares, base, quote)
    out = quote if habit.moves_all else shares // 5 + FEE
    recipient = who.owner if habit.uses_own_account else draw.randbytes(20)
    yield spending(now_ms + draw.choice(habit.delays_ms), QUOTE, out, recipient)


def _worth(shares: int, time_ms: int) -> tuple[int, int]:
    """The units behind shares, at a price that swings by a fifth."""
    root = 1 + sin(time_ms / DAY_MS) / 10
    return int(shares / root), int(shares * root)


def shielding(time_ms: int, account: bytes, token: int, units: int) -> entries.Shielding:
    """The public part of a shielding, or of a filled ticket."""
    return entries.Shielding(time_ms, account, token, units, _WORD, bytes(entries.SHIELD_BOX_BYTES))


def spending(time_ms: int, token: int, out: int, recipient: bytes) -> entries.Spending:
    """The public part of a withdrawal."""
    words = _WORD, _WORD, _WORD
    hidden = words, words, _WORD, _WORD, bytes(entries.BOX_BYTES)
    return entries.Spending(time_ms, token, out, FEE, recipient, *hidden)


def purchase(time_ms: int, shares: int, base: int, quote: int) -> list[entries.FundTrade]:
    """The public part of a purchase from notes that leaves no change."""
    proceeds = [(BASE, 0), (QUOTE, 0), (FUND, shares)]
    return [_trade(time_ms, BASE, base + FEE, []), _trade(time_ms, QUOTE, quote + FEE, proceeds)]


def redemption(time_ms: int, shares: int, base: int, quote: int) -> entries.FundTrade:
    """The public part of a redemption."""
    return _trade(time_ms, FUND, shares, [(BASE, base), (QUOTE, quote)])


def _trade(time_ms: int, token: int, out: int, paid: list[tuple[int, int]]) -> entries.FundTrade:
    fields = asdict(spending(time_ms, token, out, entries.NO_RECIPIENT))
    return entries.FundTrade(**fields, fund=FUND, fee_token=QUOTE, proceeds=paid)
