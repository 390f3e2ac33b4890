"""A world with private notes, lenders, a fund and an issuer, and a judge who sees private money.

The judge reads the pool's log with each user's viewing key. It counts the user's notes, collateral,
debts and shares as holdings, and treats each `Movement` as executed for that user, even if somebody
else relayed it. To save time, proofs are forged with the secrets of the development keys.
"""

from collections import Counter
from collections.abc import Iterator, Sequence
from contextlib import ExitStack, contextmanager
from fractions import Fraction
from functools import partial
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any, Final
from unittest.mock import AsyncMock, patch

from outcry.client import Scope, Trader, Wallet
from outcry.exchange import Exchange
from outcry.exchange.types.actions import Action
from outcry.exchange.types.tokens import FIRST_FUND_ID as FUND
from outcry.features.credentials.types.actions import AdmitIssuer
from outcry.features.funds.rules.feature import Funds
from outcry.features.funds.types.actions import OpenFund
from outcry.features.loans.service.service import LoansService
from outcry.features.notes.client import cache, keys
from outcry.features.notes.client.spender import viewing_key_of
from outcry.features.notes.lib.records import Kind
from outcry.features.notes.lib.wallet import Wallet as NoteWallet
from outcry.primitives.notes.cover import debt_units
from outcry.testing import LocalNode, local_node
from tests.client.notes.pool_network import Forger
from tests.features.credentials.world import ISSUER
from tests.lying.judge import PRICES, Judge
from tests.lying.proxy import LyingNode
from tests.lying.scenario import confirmed
from tests.lying.truth import Truth, _standing
from tests.lying.world import MARKETS, User, World, world_around

FUND_MARKET: Final = "ETH-USD"
LENT_USD: Final = 1_000_000

NOTES: Final = "{} in notes"
COLLATERAL: Final = "{} as collateral"
IN_FUND: Final = "{} in the fund"
AT_ADDRESSES: Final = "USD at other addresses"
"""Those of the user and its payee, on the chain or in their accounts."""
LENT: Final = "USD lent"
OWED: Final = "USD owed"
"""It is below 0, so a loan spends it."""

_PRICES: Final = {AT_ADDRESSES: 1, LENT: 1, OWED: 1} | {
    place.format(symbol): price
    for symbol, price in PRICES.items()
    for place in ("{}", NOTES, COLLATERAL, IN_FUND)
}


class PrivateTruth(Truth):
    """The truth, with the private money of the last wallet that it was told to `watch`."""

    def __init__(self, node: LocalNode) -> None:
        super().__init__(node)
        self.elsewhere = lambda _: self.read(self._private) | self._at_addresses()
        self._addresses: Sequence[bytes] = ()
        self._notes = NoteWallet(viewing_key_of(Wallet.create()))
        self._earlier = 0

    def watch(self, wallet: Wallet, addresses: Sequence[bytes] = ()) -> None:
        self._notes, self._addresses = NoteWallet(viewing_key_of(wallet)), addresses

    def notes(self) -> NoteWallet:
        """Return that wallet's notes and positions."""
        return self.read(self._caught_up)

    def follow(self, owner: bytes) -> None:
        super().follow(owner)
        self._earlier = len(self.notes().history)

    def executed(self, owner: bytes) -> list[Any]:
        """Merging notes costs a fee, and does nothing else."""
        movements = self.notes().history[self._earlier :]
        return [*super().executed(owner), *(it for it in movements if it.kind is not Kind.MERGED)]

    def _at_addresses(self) -> dict[str, Fraction]:
        inside = (self.read(partial(_standing, owner=one)).held["USD"] for one in self._addresses)
        return {AT_ADDRESSES: sum(inside) + sum(map(self._dollars_on_chain, self._addresses))}

    def _caught_up(self, exchange: Exchange) -> NoteWallet:
        self._notes.read(exchange.notes.entries[self._notes.entries :])
        return self._notes

    def _private(self, exchange: Exchange) -> dict[str, Fraction]:
        wallet, loans, tokens = self._caught_up(exchange), exchange.loans, exchange.genesis.tokens
        held, found = Counter(wallet.balances()), Counter[str]()

        def add(place: str, token: int, units: int) -> None:
            symbol, decimals = tokens[token].symbol, tokens[token].decimals
            found[place.format(symbol)] += Fraction(units, 10**decimals)

        for token in range(len(tokens)):
            add(NOTES, token, held[token])
        add(LENT, loans.terms.token, loans.lenders.units_for(held[loans.terms.shares]))
        for position in (one.now for one in wallet.positions()):
            add(OWED, loans.terms.token, -debt_units(position.debt, loans.lenders.index))
            for token, units in zip(loans.terms.collateral, position.pledges, strict=False):
                add(COLLATERAL, token, units)
        if held[FUND]:
            fund = exchange.context.the(Funds).find(FUND)
            for token, units in zip(fund.tokens, fund.assets().proceeds(held[FUND]), strict=True):
                add(IN_FUND, token, units)
        return dict(found)


class PrivateJudge(Judge):
    """A judge with a `PrivateTruth`."""

    def __init__(self, liar: LyingNode) -> None:
        super().__init__(liar, _PRICES)
        self.truth = PrivateTruth(liar.node)


class PrivateWorld(World):
    """Without a vault, the maker has lent, and the fund `FUND` and an issuer are there."""

    judging = PrivateJudge

    async def populate(self) -> None:
        await super().populate()
        if self.node.evm:
            return
        async with self.honestly(self.maker) as maker:
            await self.resolve(OpenFund(FUND, maker.grid(FUND_MARKET).market, None, b"f" * 20))
            await self.resolve(AdmitIssuer(ISSUER))
            for symbol, amount in ("USD", 2 * LENT_USD), ("ETH", 10):
                await confirmed(maker, maker.notes.shield(symbol, amount))
            notes = maker.notes.wallet(self.maker)
            await notes.lend(LENT_USD)
            await notes.buy_shares(FUND, 10_000, "USD")

    async def resolve(self, motion: Action) -> None:
        """Have the only operator resolve a motion."""
        async with self.honestly(self.operator().wallet) as operator:
            await confirmed(operator, operator.authorize(~Scope(0)))
            await confirmed(operator, operator.batch([motion]))


@contextmanager
def private_world(*, vault: bool = False) -> Iterator[World]:
    """Run a `PrivateWorld`, whose validator leaves liquidations to users."""
    with ExitStack() as stack:
        folder = Path(stack.enter_context(TemporaryDirectory(prefix="outcry-")))
        stack.enter_context(patch.object(keys, "kept_keys", lambda _: Forger()))
        stack.enter_context(patch.object(cache, "cache_folder", lambda: folder / "cache"))
        stack.enter_context(patch.object(LoansService, "_prove_for", AsyncMock()))
        node = stack.enter_context(local_node(folder / "network", markets=MARKETS, vault=vault))
        yield stack.enter_context(world_around(node, folder, PrivateWorld))


async def shield(trader: Trader, user: User, **amounts: float | str) -> None:
    """Turn these amounts of a user into notes, which the judge follows from now on."""
    user.world.judge.truth.watch(user.wallet)
    for symbol, amount in amounts.items():
        await confirmed(trader, trader.notes.shield(symbol, amount))
