"""Calls that need the EVM chain, whose endpoint is the user's own."""

from typing import Any

from outcry.client import Trader
from outcry.exchange.envelope import SignedWithdrawal
from outcry.exchange.types.actions import CloseAccount, Pay
from tests.lying.judge import Intent
from tests.lying.scenario import Scenario, both, confirmed
from tests.lying.truth import ON_CHAIN
from tests.lying.world import FUNDS, User

VAULT = {"needs_vault": True}
DEPOSIT = Intent({}, {ON_CHAIN: 100})
# Money that waits for its rollup block counts as lost; the judge sees who is to get it.
WITHDRAWAL = Intent({SignedWithdrawal: 1}, {"USD": 100}, loses=100)
EVERYTHING = Intent({SignedWithdrawal: 3, CloseAccount: 1}, {"USD": FUNDS["USD"]}, FUNDS["USD"])


async def mint(_trader: Trader, user: User) -> None:
    user.world.node.mint(user.wallet.address, USD=1_000)


async def deposit(trader: Trader, _user: User) -> Any:
    return await trader.wait_credited(await trader.deposit("USD", 100, until_credited=True))


async def withdraw_unpaid(trader: Trader, user: User) -> None:
    """Withdraw without a fee, so that no validator pays it out."""
    await mint(trader, user)
    await confirmed(trader, trader.withdraw("USD", 100, fee=0))


async def receive(trader: Trader, _user: User) -> Any:
    await confirmed(trader, trader.withdraw("USD", 100))
    return await trader.receive()


def payment(user: User) -> Intent:
    return Intent({Pay: 1}, {"USD": 100}, 100, [user.friend])


SCENARIOS = [
    *both(
        "deposit",
        deposit,
        "wallet deposit",
        "100 USD",
        before=mint,
        intent=DEPOSIT,
        is_resumed=True,
        **VAULT,
    ),
    Scenario("receive", receive, before=mint, intent=WITHDRAWAL, **VAULT),
    *both(
        "claim",
        lambda t, _: t.claim(),
        "wallet claim",
        before=withdraw_unpaid,
        intent=Intent({}),
        **VAULT,
    ),
    Scenario(
        "insist",
        lambda t, user: t.through_vault().pay("USD", 100, user.friend),
        before=mint,
        intent=payment,
        **VAULT,
    ),
    *both(
        "withdraw_all (everything)",
        lambda t, _: t.withdraw_all(),
        "withdraw",
        "all --yes",
        before=mint,
        intent=EVERYTHING,
        **VAULT,
    ),
]
