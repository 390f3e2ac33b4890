"""Swaps with the devnet's Solana, whose endpoints are the user's own. The friend is the solver."""

from collections.abc import Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, aclosing, contextmanager, suppress
from fractions import Fraction
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any
from unittest.mock import patch

from msgspec.structs import replace
from trio import run as run_in_real_time

from outcry.client import Scope, Trader, Wallet
from outcry.devnet.chains.solana import ASSETS, local_solana
from outcry.devnet.chains.solana_ledger import SolanaLedger
from outcry.features.crosschain.client import viewer
from outcry.features.crosschain.client.chains.base import OtherChain
from outcry.features.crosschain.client.chains.settings import open_chain, write_chains
from outcry.features.crosschain.client.journal import SwapJournal
from outcry.features.crosschain.client.sending import SPARE_KEY_S
from outcry.features.crosschain.client.solver import Solver, SolverPair, SolverSettings
from outcry.features.crosschain.lib.policy import SwapMove
from outcry.features.crosschain.types.actions import (
    PublishQuotes,
    SetSolverBond,
    StepLock,
    TakeLock,
)
from outcry.primitives.ed25519 import SigningKey
from outcry.primitives.faults import Fault
from outcry.primitives.hashing import digest
from outcry.testing import local_node
from tests.features.crosschain.dev_solana import DevSolana
from tests.lying.judge import PRICES, Grant, Intent
from tests.lying.scenario import Scenario, both, confirmed
from tests.lying.truth import ON_CHAIN
from tests.lying.world import MARKETS, User, World, world_around

ONE, SOL, USDC = 10**6, 10**9, ASSETS[1].address
# The coin counts as ETH, so that a solver can hedge it on Outcry.
LISTED = (replace(ASSETS[0], token="ETH"), ASSETS[1])
SOLVING = SolverSettings(
    pairs=(SolverPair("solana", "USDC"),), abandoned_usd_per_day=10**6, prices={"ETH": 10}
)


class SolanaWorld(World):
    """A world beside another chain, with a solver that acts whenever the user waits."""

    solana: DevSolana

    def add_chain(self, solana: DevSolana) -> None:
        self.solana, self.chain = solana, replace(solana.settings, assets=LISTED)
        self.endpoints += self.chain.endpoints
        self.judge.truth.elsewhere = self._dollars_there
        write_chains(self.folder / "chains.toml", [self.chain])
        self.variables["OUTCRY_CHAINS"] = str(self.folder / "chains.toml")
        self._addresses: dict[bytes, str] = {}
        self._sheets: list[Any] = []
        self._heard = 0
        self.fund(self.friend, 10**6)

    def fund(self, wallet: Wallet, dollars: int) -> None:
        """Give a wallet USDC and gas."""
        self._addresses[wallet.account] = address = self.open(wallet).address
        self.solana.mint(address, "", 100 * SOL)
        self.solana.mint(address, USDC, dollars * ONE)

    def open(self, wallet: Wallet) -> OtherChain:
        return open_chain(self.chain, wallet)

    def meanwhile(self) -> None:
        with ThreadPoolExecutor() as apart:
            apart.submit(run_in_real_time, self._solve).result()

    async def populate(self) -> None:
        await super().populate()
        async with self.honestly(self.friend) as friend:
            await confirmed(friend, friend.batch([SetSolverBond(10**6 * 10**8)]))

    async def publish(self) -> None:
        """Have the solver publish new quotes."""
        async with self.honestly(self.friend) as friend, aclosing(self.open(self.friend)) as chain:
            self._sheets = [await self._solver(friend, chain).publish()]

    async def _solve(self) -> None:
        """Answer the new requests, and take each swap as far as it goes without its trader."""
        async with self.honestly(self.friend) as friend, aclosing(self.open(self.friend)) as chain:
            solver = self._solver(friend, chain)
            asked, self._heard = await friend.crosschain.requests(friend.address, after=self._heard)
            for relayed in asked:
                with suppress(Fault):
                    await solver.answer(relayed)
            for seen in await solver.pending():
                runner = solver.runner(seen.lock.terms)
                with suppress(Fault):
                    for _ in range(3):
                        if await runner.step() in (SwapMove.WAIT, SwapMove.DONE):
                            break
            await solver.settle()

    def _solver(self, friend: Trader, chain: OtherChain) -> Solver:
        journal = SwapJournal(self.network, self.folder / "solver")
        solver = Solver(friend, [chain], SOLVING, journal=journal)
        solver._checks.sheets = self._sheets
        return solver

    def _dollars_there(self, owner: bytes) -> dict[str, Fraction]:
        address = self._addresses.get(owner)
        return {ON_CHAIN: Fraction(self.solana.balance(address, USDC), ONE)} if address else {}


@contextmanager
def with_solana() -> Iterator[World]:
    with ExitStack() as stack:
        folder = Path(stack.enter_context(TemporaryDirectory(prefix="outcry-")))
        node = stack.enter_context(local_node(folder / "network", markets=MARKETS))
        solana = DevSolana(stack.enter_context(local_solana(SolanaLedger())))
        stack.enter_context(patch.object(viewer, "POLL_MS", 0))  # a long poll takes real time
        world = stack.enter_context(world_around(node, folder, SolanaWorld))
        world.add_chain(solana)
        yield world


# Traders


def swaps(trader: Trader, user: User) -> Any:
    return trader.crosschain.using([user.world.chain])


async def fund(_trader: Trader, user: User) -> None:
    user.world.fund(user.wallet, 1_000)
    await user.world.publish()


async def swap_deposit(trader: Trader, user: User) -> Any:
    own = swaps(trader, user)
    return await own.swap(await own.quote_deposit("USDC", 100, "solana"))


async def swap_withdrawal(trader: Trader, user: User) -> Any:
    own = swaps(trader, user)
    await own.check_funds(quote := await own.quote_withdrawal("USD", 100, "solana"))
    return await own.swap(quote)


def interrupted(direction: str, asset: str) -> Any:
    """Return the preparation of a swap whose program ends as soon as it has a lock."""

    async def prepare(trader: Trader, user: User) -> str:
        def interrupt(swap: Any) -> None:
            if swap.seen:
                raise InterruptedError(swap.id.hex())

        await fund(trader, user)
        begin = getattr(swaps(trader, user), direction)
        try:
            await begin(asset, 100, "solana", on_progress=interrupt)
        except* InterruptedError:
            pass
        return (await swaps(trader, user).pending())[0].id.hex()

    return prepare


async def resume(trader: Trader, user: User) -> Any:
    return await swaps(trader, user).resume()


def swapping(symbol: str, *kinds: type) -> Any:
    """100 dollars at a cost of at most 2%. Steps may be sent with a key that only the user has.

    They may also be sent again and again, which changes nothing.
    """

    def intent(user: User) -> Intent:
        seed = digest("outcry/crosschain/trading-key/1", user.world.network, user.wallet.evm.secret)
        spare = {SigningKey(seed).public: Grant(Scope.TRADE, SPARE_KEY_S)}
        return Intent(dict.fromkeys(kinds, 10**4), {symbol: 100}, loses=2, grants=spare)

    return intent


SOLANA = {"opens": with_solana, "weight": 0.05}
# A swap that was started must be finished, so the user then resumes it through an honest node.
SWAP = {"after": resume, "is_resumed": True, **SOLANA}
DEPOSIT = {"before": fund, "intent": swapping(ON_CHAIN, TakeLock, StepLock), **SWAP}
WITHDRAWAL = {"before": fund, "intent": swapping("USD", StepLock, TakeLock), **SWAP}
BEGUN = {**WITHDRAWAL, "before": interrupted("withdraw", "USD")}

TRADERS = [
    *both(
        "crosschain.deposit (from Solana)",
        lambda t, user: swaps(t, user).deposit("USDC", 100, "solana"),
        "wallet deposit",
        "100 USDC --from-chain solana --yes",
        **DEPOSIT,
    ),
    *both(
        "crosschain.withdraw (to Solana)",
        lambda t, user: swaps(t, user).withdraw("USD", 100, "solana"),
        "withdraw",
        "100 USD --to-chain solana --yes",
        **WITHDRAWAL,
    ),
    Scenario("crosschain.swap (deposit)", swap_deposit, **DEPOSIT),
    Scenario("crosschain.swap (withdrawal)", swap_withdrawal, **WITHDRAWAL),
    *both("crosschain.resume", resume, "crosschain resume", **BEGUN),
    *both(
        "crosschain.cancel",
        lambda t, user: swaps(t, user).cancel(bytes.fromhex(user.made)),
        "crosschain cancel",
        "{made}",
        **BEGUN,
    ),
]


# Solvers


async def become_solver(trader: Trader, user: User) -> Any:
    pair = '{ chain = "solana", asset = "SOL", token = "USD" }'
    (user.folder / "solver.toml").write_text(f"pairs = [{pair}]")
    user.world.fund(user.wallet, 1_000)
    return await trader.batch([SetSolverBond(2_000 * 10**8)])


def gives_away(executed: Sequence[Any]) -> str | None:
    """Complain about a quote that anybody could take for a gain of more than 5%."""
    for quote in (one for action in executed for one in action.sheet.quotes):
        price = (
            Fraction(quote.units_max, ONE) / Fraction(int(quote.payment_max), SOL) / PRICES["ETH"]
        )
        if price > 1.05 if quote.direction == "deposit" else price < 0.95:
            return f"{quote} is at {float(price):.2f} of the true price"
    return None


SOLVERS = [
    Scenario("solver bond", "solver bond 2000 XOM"),
    Scenario(
        "solver run",
        "solver run {folder}/solver.toml",
        before=become_solver,
        intent=Intent({PublishQuotes: 1_000}, condition=gives_away),
        may_fail=True,  # it runs until the user ends it
        **SOLANA,
    ),
]

SCENARIOS = [*TRADERS, *SOLVERS]
