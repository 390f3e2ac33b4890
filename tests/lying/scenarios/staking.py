"""Stakes, ballots and votes."""

from dataclasses import replace
from typing import Any

from outcry.client import Scope, Trader
from outcry.client.wallet import SCOPE_DEFAULT
from outcry.exchange.types.registration import ValidatorKeys
from outcry.features.staking.types.actions import Join, RotateKeys
from outcry.node.keys import create_keys
from tests.lying.judge import Intent
from tests.lying.scenario import Scenario, both, confirmed
from tests.lying.world import User

STAKE = {"scope": SCOPE_DEFAULT | Scope.STAKE}
FOUNDER = {"subjects": ["validator:v0"], **STAKE}
OPERATOR = {"is_operator": True, **STAKE}


def keys_of(trader: Trader, user: User) -> ValidatorKeys:
    """Return new keys. Their EVM key is the wallet's, so they name no stranger."""
    keys = replace(create_keys(), evm=user.wallet.evm.secret)
    return keys.prove(trader.network, trader.address, f"n{user.number}", "")


def registering(kind: type, stake: int) -> Intent:
    return Intent({kind: 1}, {"XOM": stake})


async def join(trader: Trader, user: User) -> Any:
    return await trader.validators.join(keys_of(trader, user), 2_000)


async def delegate(trader: Trader, _user: User) -> Any:
    return await trader.validators.delegate("v0", 500)


async def propose(trader: Trader, user: User) -> Any:
    for one in (await trader.governance.proposals()).proposals:
        if one.state in ("voting", "scheduled"):
            ending = (
                trader.governance.withdraw if one.state == "voting" else trader.governance.cancel
            )
            await confirmed(trader, ending(one.number))
    await confirmed(trader, trader.governance.propose(f"No. {user.number}", {"seats": 20}))
    return (await trader.governance.proposals()).proposals[0].number


async def accept_own(trader: Trader, user: User) -> int:
    number = await propose(trader, user)
    await confirmed(trader, trader.governance.accept(number))
    return number


async def clear_proposals(trader: Trader, user: User) -> Any:
    return await trader.governance.withdraw(await propose(trader, user))


def vote(name: str, before: Any) -> list[Scenario]:
    return both(
        f"governance.{name}",
        lambda trader, user: getattr(trader.governance, name)(user.made),
        f"vote {name}",
        "{made}",
        before=before,
        **OPERATOR,
    )


SCENARIOS = [
    Scenario("validators.authorize_staking", lambda t, _: t.validators.authorize_staking()),
    Scenario(
        "validators.authorize_staking (narrow key)",
        lambda t, _: t.validators.authorize_staking(),
        scope=Scope.TRADE,
    ),
    *both("validators.delegate", delegate, "stake delegate", "500 XOM --to v0", **FOUNDER),
    *both(
        "validators.unbond",
        lambda t, _: t.validators.unbond("v0", 200),
        "stake unbond",
        "200 XOM --validator v0",
        before=delegate,
        **FOUNDER,
    ),
    Scenario("validators.join", join, intent=registering(Join, 2_000), **STAKE),
    Scenario(
        "validators.rotate_keys",
        lambda t, user: t.validators.rotate_keys(keys_of(t, user)),
        before=join,
        intent=registering(RotateKeys, 0),
        **STAKE,
    ),
    *both(
        "validators.top_up",
        lambda t, _: t.validators.top_up(100),
        "validator top-up",
        "100 XOM",
        before=join,
        **STAKE,
    ),
    Scenario("validator unbond", "validator unbond 100 XOM", before=join, **STAKE),
    *both(
        "validators.set_ballot",
        lambda t, _: t.validators.set_ballot(["v0"]),
        "validator ballot",
        "v0",
        before=join,
        **FOUNDER,
    ),
    *both(
        "validators.set_commission",
        lambda t, _: t.validators.set_commission(5),
        "validator commission",
        "5",
        before=join,
        **STAKE,
    ),
    *both(
        "validators.leave",
        lambda t, _: t.validators.leave(),
        "validator leave",
        before=join,
        **STAKE,
    ),
    *both(
        "governance.propose",
        lambda t, _: t.governance.propose("Cheaper", {"taker_fee:XOM-USD": "0.15%"}),
        "vote propose",
        "taker_fee:XOM-USD=0.15% --text Cheaper",
        before=clear_proposals,
        **OPERATOR,
    ),
    *vote("withdraw", propose),
    *vote("accept", propose),
    *vote("cancel", accept_own),
]
