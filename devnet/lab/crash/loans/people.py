"""A lender, bidders, and borrowers who are careful: nothing public tells one from another.

All shield the same amounts before anybody borrows. Each posts a part of that as collateral, borrows
one standard amount, and does so in random order through a random relayer.
"""

from collections.abc import AsyncIterator, Awaitable, Callable, Iterable, Sequence
from contextlib import AsyncExitStack, asynccontextmanager
from dataclasses import dataclass
from random import SystemRandom
from typing import Final, TypeVar

import trio

from outcry.client import ShieldedWallet, Trader, Viewer, text
from outcry.devnet.cluster import Cluster, Progress
from outcry.devnet.traders import open_traders, running_nodes
from outcry.features.loans.types.responses import LoansView
from outcry.primitives.notes.cover import ONE

LOANS_DOLLARS: Final = (1_000, 2_000, 5_000)
DEBT_PERCENTS: Final = (35, 68)  # of its collateral that a loan is: at least, and at most
SHIELDED_DOLLARS: Final = 20_000  # of each collateral token, by every borrower
DISCOUNTS_PERCENT: Final = (1, 3, 6)  # of the bidders; the last one would buy everything
AT_ONCE_ITEMS_MAX: Final = 20  # borrowers who act at the same time
PROGRESS_REPORTS: Final = 4  # that the progress is reported

T = TypeVar("T")

_rng = SystemRandom()


@dataclass
class Person:
    """A participant: a trader and its shielded wallet."""

    trader: Trader
    shielded: ShieldedWallet


@dataclass(frozen=True)
class People:
    """The lender, the borrowers and the bidders of the scenario."""

    lender: Person
    borrowers: Sequence[Person]
    bidders: Sequence[Person]

    @property
    def all(self) -> list[Person]:
        return [self.lender, *self.borrowers, *self.bidders]

    async def borrow(self, loans: LoansView, progress: Progress) -> None:
        """Lend enough, bid for all, and take one loan for each borrower."""
        debts = [_rng.choice(LOANS_DOLLARS) for _ in self.borrowers]
        progress(f"a lender lends {2 * sum(debts)} {loans.symbol}, and borrowers shield collateral")
        async with trio.open_nursery() as nursery:
            nursery.start_soon(_lend, self.lender, loans.symbol, 2 * sum(debts))
            for bidder, discount in zip(self.bidders, DISCOUNTS_PERCENT, strict=True):
                share = 2 if discount == DISCOUNTS_PERCENT[-1] else 1 / 10
                nursery.start_soon(_bid, bidder, loans, int(share * sum(debts)), discount)
            await for_each(self.borrowers, lambda person: _shield(person, loans))
        done: list[Person] = []

        async def take_loan(person: Person) -> None:
            await _take_loan(person, debts.pop())
            done.append(person)
            if PROGRESS_REPORTS * len(done) % len(self.borrowers) < PROGRESS_REPORTS:
                progress(f"{len(done)} of {len(self.borrowers)} loans are taken")

        await for_each(_rng.sample(self.borrowers, len(self.borrowers)), take_loan)


@asynccontextmanager
async def gather(
    cluster: Cluster, loans: LoansView, borrowers: int, progress: Progress
) -> AsyncIterator[People]:
    """With money in their accounts. Errors: `NotReadyInTime`, and those of `client`."""
    collateral = [asset.token for asset in loans.pledges]
    names = {"lender": [loans.token]} | {f"borrower {at}": collateral for at in range(borrowers)}
    names |= {f"bidder at {discount}%": [loans.token] for discount in DISCOUNTS_PERCENT}
    async with AsyncExitStack() as stack:
        people, nodes = [], running_nodes(cluster)
        for trader in await stack.enter_async_context(open_traders(cluster, names, progress)):
            viewer = await stack.enter_async_context(Viewer.connect(_rng.sample(nodes, len(nodes))))
            people.append(Person(trader, viewer.notes.wallet(trader.wallet)))
        yield People(people[0], people[1 : 1 + borrowers], people[1 + borrowers :])


async def for_each(items: Iterable[T], work: Callable[[T], Awaitable[None]]) -> None:
    """Several at a time, beginning in their order."""
    waiting = iter(items)

    async def serve() -> None:
        for item in waiting:
            await work(item)

    async with trio.open_nursery() as nursery:
        for _ in range(AT_ONCE_ITEMS_MAX):
            nursery.start_soon(serve)


async def _lend(person: Person, symbol: str, dollars: int) -> None:
    await person.trader.confirm(await person.trader.shield(symbol, dollars + 1))
    await person.shielded.lend(dollars)


async def _bid(person: Person, loans: LoansView, dollars: int, discount: int) -> None:
    for asset in loans.pledges:
        trader = person.trader
        await trader.confirm(await trader.loans.bid(asset.symbol, dollars, discount))


async def _shield(person: Person, loans: LoansView) -> None:
    trader = person.trader
    for asset in loans.pledges:
        amount = _amount(person, loans, asset.symbol, SHIELDED_DOLLARS)
        await trader.confirm(await trader.shield(asset.symbol, amount))


async def _take_loan(person: Person, dollars: int) -> None:
    shielded, loans = person.shielded, await person.trader.loans()
    symbol, worth = (
        _rng.choice(loans.pledges).symbol,
        dollars * 100 / _rng.uniform(*DEBT_PERCENTS),
    )
    number = (await shielded.open_position()).number
    await shielded.add_collateral(symbol, _amount(person, loans, symbol, worth), position=number)
    await shielded.borrow(dollars, position=number)


def _amount(person: Person, loans: LoansView, symbol: str, dollars: float) -> str:
    """The amount of a collateral token that is worth the given dollars."""
    tokens = person.trader.genesis.exchange.tokens
    asset = next(one for one in loans.pledges if one.symbol == symbol)
    units = int(dollars * 10 ** tokens[loans.token].decimals) * ONE // asset.price
    return text(units, tokens[asset.token])
