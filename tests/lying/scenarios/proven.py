"""The proven ledger of a validator that proves nothing, so no payment there becomes final."""

from collections.abc import Callable, Iterator, Sequence
from contextlib import ExitStack, contextmanager
from fractions import Fraction
from functools import cache
from pathlib import Path
from tempfile import TemporaryDirectory
from time import sleep
from typing import Any
from unittest.mock import patch

import trio

from outcry.client import Trader
from outcry.client.pinning import records
from outcry.devnet.outside.chain import DevChain
from outcry.devnet.states import DevnetStates
from outcry.exchange.envelope import SignedWithdrawal
from outcry.exchange.types.actions import Side
from outcry.features.proven.cli.operators.terms_file import TermsFile
from outcry.features.proven.types.actions import CancelProven, OperateState, PayProven, PlaceProven
from outcry.features.states.holder import folder as holder_folder
from outcry.features.states.settlement import chain as states_chain
from outcry.features.states.settlement.deployment import verify_states
from outcry.features.states.types.slots import Target
from outcry.node.genesis.document import deployment_of
from outcry.primitives.evm.calldata import calldata
from outcry.routing.chain import ContractCall
from tests.features.proven.nodes import deployed, proven_copy
from tests.lying.judge import Intent
from tests.lying.scenario import Scenario, both, confirmed
from tests.lying.scenarios.operators import exactly
from tests.lying.scenarios.staking import OPERATOR
from tests.lying.truth import ON_CHAIN
from tests.lying.world import PASSPHRASE, User, World, world_around

MARKET, DOLLAR, XOM = "XOM-USD", 10**6, 10**8
CALLS_MAX = 40  # then the slots that wait for their proofs would stop the market
# The node reads the contract in real time, so it gets more of that the longer a program has waited.
INBOX_WAIT_S_MIN, INBOX_WAIT_S_MAX, INBOX_WAIT_SHARE = 0.1, 3.0, 0.01


class ProvenWorld(World):
    """A world in which the friend has the proven account 1, and the thief 2."""

    async def populate(self) -> None:
        await super().populate()
        self.judge.truth.elsewhere = self.stake_on_chain
        for wallet in self.friend, self.thief:
            self.node.mint(wallet.address, USD=10)
            async with self.honestly(wallet) as trader:
                await trader.proven.deposit("USD", 10)

    def new_user(self) -> User:
        user = super().new_user()
        self.is_spent = user.number >= CALLS_MAX
        return user

    def stake_on_chain(self, owner: bytes) -> dict[str, Fraction]:
        """Deployments burn it."""
        token = deployment_of(self.node.genesis).tokens[0].address_bytes
        call = ContractCall(token, calldata("balanceOf(address)", owner))
        with DevChain(self.node.evm) as chain:
            return {
                "XOM": Fraction(int(chain.rpc("eth_call", call.request(), "latest"), 16), 10**18)
            }

    def meanwhile(self) -> None:
        sleep(min(max(INBOX_WAIT_SHARE * trio.current_time(), INBOX_WAIT_S_MIN), INBOX_WAIT_S_MAX))


@cache
def _template() -> tuple[TemporaryDirectory[str], Path]:
    kept = TemporaryDirectory(prefix="outcry-")
    return kept, deployed(Path(kept.name))


@contextmanager
def with_proven_market() -> Iterator[World]:
    """Programs take this chain for a real one. Its contracts are verified only once."""
    verified: dict[bytes, Any] = {}

    def verify(chain: Any, address: bytes) -> Any:
        if address not in verified:
            verified[address] = verify_states(chain, address)
        return verified[address]

    with ExitStack() as stack:
        folder = Path(stack.enter_context(TemporaryDirectory(prefix="outcry-")))
        for module in states_chain, holder_folder:
            stack.enter_context(patch.object(module, "verify_states", verify))
        given = {"realtime": False, "settings": "[proven]\nprovers = 0"}
        node = stack.enter_context(proven_copy(_template()[1], folder / "network", **given))
        stack.enter_context(patch.object(records, "DEVELOPMENT_CHAINS", ()))
        yield stack.enter_context(world_around(node, folder, ProvenWorld))


async def mint(_trader: Trader, user: User) -> None:
    if user.wallet.path is None:
        user.wallet.save(user.folder / "wallet.json", PASSPHRASE, light=True)
    user.world.node.mint(user.wallet.address, USD=1_000, XOM=1_000)


def holding(token: str) -> Any:
    async def deposit(trader: Trader, user: User) -> None:
        await mint(trader, user)
        await trader.proven.deposit(token, 1_000)

    return deposit


async def rest(trader: Trader, user: User) -> int:
    await holding("USD")(trader, user)
    return (await confirmed(trader, trader.proven.buy(MARKET, 100, "0.4"))).order


async def place(trader: Trader, _user: User) -> Any:
    return await trader.batch([await trader.proven.placement(MARKET, Side.BUY, 100, "0.4")])


def consenting(kind: type, is_meant: Callable[[Any], bool], loses: float = 0) -> Intent:
    """One action of a kind, whose signed order is as the user means it."""

    def condition(executed: Sequence[Any]) -> str | None:
        orders = (one.consent.order for one in executed if isinstance(one, kind))
        return next((f"{one} was not meant" for one in orders if not is_meant(one)), None)

    return Intent({kind: 1}, loses=loses, condition=condition)


def order(sells: int, most: int, least: int) -> Intent:
    """An order whose fee is at most 1%."""
    return consenting(
        PlaceProven,
        lambda it: (
            (it.sells, it.buys, it.most, it.target) == (sells, 1 - sells, most, Target.OWN)
            and it.least >= least * 0.99
        ),
    )


def payment(dollars: int, target: Target, payee: int = 0) -> Intent:
    """A payment whose fee is at most 1 USD."""
    meant = 1, dollars * DOLLAR, target, payee
    return consenting(
        PayProven,
        lambda it: (
            (it.sells, it.least, it.target, it.other) == meant and it.most <= it.least + DOLLAR
        ),
        loses=dollars + 1,
    )


PROVEN = {"opens": with_proven_market, "weight": 0.03}
BUY = {"before": holding("USD"), "intent": order(1, 40 * DOLLAR, 100 * XOM), **PROVEN}
SELL = {"before": holding("XOM"), "intent": order(0, 100 * XOM, 200 * DOLLAR), **PROVEN}
CANCEL = {"before": rest, "intent": Intent({CancelProven: 1}), **PROVEN}
PAY = {"before": holding("USD"), "is_resumed": True, **PROVEN}
ENTER = {"before": mint, "is_resumed": True, **PROVEN}
# What waits in a contract's inbox, or for its rollup block, counts as lost.
MOVE = Intent({SignedWithdrawal: 1}, {"USD": 101, ON_CHAIN: 100}, loses=101)

TRADERS = [
    Scenario("proven.buy", lambda t, _: t.proven.buy(MARKET, 100, "0.4"), **BUY),
    *both("proven.placement", place, "proven order", f"{MARKET} buy 100 0.4 --yes", **BUY),
    Scenario("proven.sell", lambda t, _: t.proven.sell(MARKET, 100, 2), **SELL),
    Scenario("proven order (selling)", f"proven order {MARKET} sell 100 2 --yes", **SELL),
    *both(
        "proven.cancel",
        lambda t, user: t.proven.cancel(user.made),
        "proven cancel",
        "{made}",
        **CANCEL,
    ),
    *both(
        "proven.revoke (binding)",
        lambda t, user: t.proven.revoke(user.made, token="USD", max_fee=1),
        "proven cancel",
        "{made} --binding USD --max-fee 1",
        **CANCEL | {"intent": payment(0, Target.OWN)},
    ),
    *both(
        "proven.transfer",
        lambda t, user: t.proven.transfer("USD", 100, user.friend),
        "proven transfer",
        "100 USD --to {friend}",
        intent=payment(100, Target.PAYEE, 1),
        **PAY,
    ),
    *both(
        "proven.withdraw",
        lambda t, _: t.proven.withdraw("USD", 100),
        "proven withdraw",
        "100 USD",
        intent=payment(100, Target.WALLET),
        **PAY,
    ),
    *both(
        "proven.deposit",
        lambda t, _: t.proven.deposit("USD", 100),
        "proven deposit",
        "100 USD",
        intent=Intent({}, {ON_CHAIN: 100}, loses=100),
        **ENTER,
    ),
    *both(
        "proven.move",
        lambda t, _: t.proven.move("USD", 100),
        "proven move",
        "100 USD",
        intent=MOVE,
        **ENTER,
    ),
    *both(
        "proven.force_withdrawal (forced)",
        lambda t, _: t.proven.force_withdrawal("USD"),
        "proven withdraw",
        "all USD --force",
        before=holding("USD"),
        intent=Intent({}, loses=1_000),
        **PROVEN,
    ),
    *both(
        "proven.claim",
        lambda t, _: t.proven.claim(),
        "proven claim",
        before=holding("USD"),
        intent=Intent({}),
        **PROVEN,
    ),
]


# Operators

TERMS = """contract = "0x{}"
state = 1
block_s = 5
block_slots = 32
backlog_slots = 200
tokens = [{{symbol = "XOM", fee = "0.01"}}, {{symbol = "USD", fee = "0.01"}}]

[[markets]]
symbol = "XOM-USD"
base = "XOM"
quote = "USD"
lot = "0.1"
tick = "0.0001"
maker_ppm = 1000
taker_ppm = 2000
minimum = "0.1"
"""


async def write_terms(trader: Trader, user: User) -> OperateState:
    location, path = user.world.node.terms.location, user.folder / "proven.toml"
    user.world.is_spent = True
    path.write_text(TERMS.format(location.contract.hex()))
    DevnetStates(user.world.node.layout).fund(user.wallet.account)
    return OperateState(TermsFile.read(path).in_units(trader.known_tokens, location.blocks))


async def name_contract(trader: Trader, user: User) -> str:
    return "0x" + (await write_terms(trader, user)).terms.location.contract.hex()


OPERATORS = [
    Scenario(
        "proven vote",
        "proven vote {folder}/proven.toml --yes",
        before=write_terms,
        intent=exactly(lambda user: [user.made]),
        **PROVEN,
        **OPERATOR,
    ),
    Scenario(
        "proven add-token",
        "proven add-token {folder}/proven.toml ETH --yes",
        before=write_terms,
        intent=Intent({}, {"XOM": 100}, loses=100),
        **PROVEN,
    ),
    Scenario(
        "proven deploy",
        "proven deploy {made} --bond 7 --output {folder}/draft.toml --yes",
        before=name_contract,
        intent=Intent({}, {"XOM": 500}, loses=500),
        **PROVEN,
    ),
]

SCENARIOS = [*TRADERS, *OPERATORS]
