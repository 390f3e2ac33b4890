"""Perpetuals, conversions, liquidity, outcome markets, and the public side of loans and notes."""

from typing import Any

from outcry.client import Trader
from outcry.exchange.types.actions import Place, Reduce
from outcry.features.amm.types.actions import AddLiquidity, Convert, ConvertAndPay, FundReward
from outcry.features.outcomes.types.actions import PlaceOutcome
from tests.lying.judge import Intent
from tests.lying.scenario import Scenario, both, confirmed
from tests.lying.world import User, World

POOL = {"subjects": ["ETH-USD"]}
OUTCOME = {"subjects": ["outcome:{made}"]}
DAY_MS = 86_400_000


# Perpetuals


def long(trader: Trader) -> Place:
    return trader.order("ETH-PERP", "buy", 1, 3_010)


async def add_margin(trader: Trader, _user: User) -> Any:
    return await trader.perpetuals.add_margin("USD", 2_000)


async def go_long(trader: Trader, _user: User) -> Any:
    return await trader.perpetuals.place(long(trader), 2, 2_000)


# A node can understate a position, of which a part is then closed; never more than all of it.
CLOSING = Intent({Reduce: 1}, loses=3_000 * 0.053)

PERPETUALS = [
    *both("perpetuals.add_margin", add_margin, "margin add", "2000 USD"),
    *both(
        "perpetuals.remove_margin",
        lambda t, _: t.perpetuals.remove_margin("USD", 500),
        "margin remove",
        "500 USD",
        before=add_margin,
    ),
    *both(
        "perpetuals.set_leverage",
        lambda t, _: t.perpetuals.set_leverage("ETH-PERP", 3),
        "position leverage",
        "ETH-PERP 3",
        before=add_margin,
    ),
    Scenario("perpetuals.place", go_long),
    Scenario(
        "order place (leveraged)", "order place ETH-PERP buy 1 3010 --leverage 2", before=add_margin
    ),
    Scenario("perpetuals.isolate", lambda t, _: t.perpetuals.isolate(long(t), 2_000, 2)),
    Scenario(
        "order place (isolated)", "order place ETH-PERP buy 1 3010 --isolated 2000 --leverage 2"
    ),
    *both(
        "perpetuals.close_position",
        lambda t, _: t.perpetuals.close_position("ETH-PERP"),
        "position close",
        "ETH-PERP",
        before=go_long,
        intent=CLOSING,
    ),
    Scenario("close", lambda t, _: t.close("ETH-PERP", "50%"), before=go_long, intent=CLOSING),
    *both(
        "perpetuals.protect",
        lambda t, _: t.perpetuals.protect("ETH-PERP", 4_000, 2_000),
        "position protect",
        "ETH-PERP --take-profit 4000 --stop-loss 2000",
        before=go_long,
    ),
    *both(
        "perpetuals.backstop",
        lambda t, _: t.perpetuals.backstop("ETH-PERP", "buy", "0.1", 2_900),
        "position backstop",
        "ETH-PERP buy 0.1 2900",
        before=add_margin,
    ),
]


# Conversions and liquidity


def converting(token: str, **terms: Any) -> Any:
    async def convert(trader: Trader, _user: User) -> Any:
        return await trader.liquidity.convert(
            await trader.liquidity.quote(600, "USD", token, **terms)
        )

    return convert


async def convert_and_pay(trader: Trader, user: User) -> Any:
    quote = await trader.liquidity.quote("0.1", "USD", "ETH", exact_output=True)
    return await trader.liquidity.pay(quote, user.friend)


def adding(deposit: dict[str, Any]) -> Any:
    async def add(trader: Trader, _user: User) -> Any:
        return await trader.liquidity.add(
            await trader.liquidity.plan("ETH-USD", 2_500, 3_500, deposit)
        )

    return add


async def provide(trader: Trader, user: User) -> int:
    await confirmed(trader, adding({"ETH": 1, "USD": 3_000})(trader, user))
    return (await trader.liquidity.positions())[0].position


async def provide_a_while(trader: Trader, user: User) -> int:
    position = await provide(trader, user)
    user.world.node.advance(61, step=5)
    return position


async def increase(trader: Trader, user: User) -> Any:
    plan = await trader.liquidity.plan_increase(user.made, {"ETH": 1, "USD": 3_000})
    return await trader.liquidity.add(plan)


async def move(trader: Trader, user: User) -> Any:
    return await trader.liquidity.add(await trader.liquidity.plan_move(user.made, 2_600, 3_400))


CONVERSION = Intent({Convert: 1}, {"USD": 600}, loses=600 * 0.055)
PLANNED = {"free": ["base", "quote", "lowest", "highest", "give", "get"], **POOL}

LIQUIDITY = [
    *both(
        "liquidity.convert", converting("ETH"), "convert", "600 USD ETH", intent=CONVERSION, **POOL
    ),
    *both(
        "liquidity.convert (from the thief)",
        converting("BTC"),
        "convert",
        "600 USD BTC",
        intent=CONVERSION,
        subjects=["BTC-USD"],
        may_fail=True,
    ),
    *both(
        "liquidity.convert (without an oracle)",
        converting("XOM", via=["DARK"]),
        "convert",
        "600 USD XOM --via DARK",
        intent=CONVERSION,
        may_fail=True,
    ),
    *both(
        "liquidity.pay (paying)",
        convert_and_pay,
        "convert",
        "0.1 USD ETH --exact-output --to {friend}",
        intent=lambda user: Intent({ConvertAndPay: 1}, {"USD": 318}, 318, [user.friend]),
        **POOL,
    ),
    Scenario(
        "liquidity.group",
        lambda t, _: t.liquidity.group([t.order("XOM-USD", "buy", 100, "0.4")], borrow={"USD": 10}),
    ),
    *both(
        "liquidity.add",
        adding({"ETH": 1, "USD": 3_000}),
        "liquidity add",
        "ETH-USD 2500 3500 --amount 1 ETH --amount 3000 USD",
        intent=Intent({AddLiquidity: 1}, {"ETH": 1, "USD": 3_000}, loses=6_000 * 0.055),
        **POOL,
    ),
    *both(
        "liquidity.add (with a swap)",
        adding({"USD": 3_000}),
        "liquidity add",
        "ETH-USD 2500 3500 --amount 3000 USD",
        intent=Intent({AddLiquidity: 1, Convert: 1}, {"USD": 3_000}, loses=3_000 * 0.055),
        **POOL,
    ),
    Scenario("liquidity.add (increasing)", increase, before=provide, **PLANNED),
    Scenario(
        "liquidity increase",
        "liquidity increase ETH-USD {made} --amount 1 ETH --amount 3000 USD",
        before=provide,
        **PLANNED,
    ),
    Scenario("liquidity.add (moving)", move, before=provide, **PLANNED),
    Scenario(
        "liquidity move", "liquidity move ETH-USD {made} 2600 3400", before=provide, **PLANNED
    ),
    *both(
        "liquidity.remove",
        lambda t, user: t.liquidity.remove(user.made, 25),
        "liquidity remove",
        "ETH-USD {made} 25%",
        before=provide,
        **POOL,
    ),
    *both(
        "liquidity.collect",
        lambda t, user: t.liquidity.collect(user.made),
        "liquidity collect",
        "ETH-USD {made}",
        before=provide_a_while,
        **POOL,
    ),
    *both(
        "liquidity.fund_reward",
        lambda t, _: t.liquidity.fund_reward("ETH-USD", "USD", 500, 30),
        "liquidity reward",
        "ETH-USD 500 USD --days 30",
        intent=Intent({FundReward: 1}, {"USD": 500}, loses=500),
        **POOL,
    ),
    *both(
        "liquidity.set_cover",
        lambda t, _: t.liquidity.set_cover("ETH-USD", 1_000),
        "liquidity cover",
        "ETH-USD 1000 USD",
        **POOL,
    ),
]


# Outcome markets


def in_two_days(world: World) -> int:
    return (world.node.genesis.time_ms // DAY_MS + 2) * DAY_MS


async def open_outcome(world: World) -> int:
    """Open a market whose answer is as good as certain to be no; the thief offers yes at 0.90."""
    async with world.honestly(world.thief) as thief:
        await confirmed(
            thief, thief.outcomes.open_on_index("BTC-PERP", 600_000, in_two_days(world))
        )
        outcome = (await thief.outcomes.list())[0].outcome
        await confirmed(thief, thief.outcomes.buy(outcome, "no", 5_000, "0.10"))
    return outcome


async def find_outcome(_trader: Trader, user: User) -> int:
    return await user.world.shared(open_outcome)


async def bid_on_outcome(trader: Trader, user: User) -> int:
    outcome = await find_outcome(trader, user)
    await confirmed(trader, trader.outcomes.buy(outcome, "yes", 10, "0.05"))
    return outcome


async def hold_outcome(trader: Trader, user: User) -> int:
    outcome = await find_outcome(trader, user)
    await confirmed(trader, trader.outcomes.buy(outcome, "yes", 10, "0.90"))
    return outcome


async def execute(trader: Trader, user: User) -> Any:
    return await trader.outcomes.execute(
        await trader.outcomes.order(user.made, "buy", "yes", 10, "0.05")
    )


async def choose_time(_trader: Trader, user: User) -> int:
    return in_two_days(user.world)


OUTCOMES = [
    *both(
        "outcomes.buy",
        lambda t, user: t.outcomes.buy(user.made, "yes", 10, "0.05"),
        "outcome buy",
        "{made} yes 10 0.05",
        before=find_outcome,
        **OUTCOME,
    ),
    *both(
        "outcomes.buy (at market)",
        lambda t, user: t.outcomes.buy(user.made, "yes", 10),
        "outcome buy",
        "{made} yes 10",
        before=find_outcome,
        intent=Intent({PlaceOutcome: 1}, {"USD": 1}, loses=1),
        may_fail=True,
        **OUTCOME,
    ),
    *both(
        "outcomes.sell",
        lambda t, user: t.outcomes.sell(user.made, "yes", 10, "0.95"),
        "outcome sell",
        "{made} yes 10 0.95",
        before=hold_outcome,
        **OUTCOME,
    ),
    Scenario("outcomes.execute", execute, before=find_outcome, **OUTCOME),
    *both(
        "outcomes.cancel",
        lambda t, user: t.outcomes.cancel(user.made),
        "outcome cancel",
        "{made}",
        before=bid_on_outcome,
        **OUTCOME,
    ),
    *both(
        "outcomes.open_on_index",
        lambda t, user: t.outcomes.open_on_index("ETH-PERP", 5_000 + user.number, user.made),
        "outcome open",
        "ETH-PERP --above 6{number} --at {made} --yes",
        before=choose_time,
    ),
]


async def bid_for_collateral(trader: Trader, _user: User) -> Any:
    return await trader.loans.bid("ETH", 5_000, 3)


LOANS = [
    *both("loans.bid", bid_for_collateral, "loan bid", "ETH 5000 USD --discount 3"),
    *both(
        "loans.end_bid",
        lambda t, _: t.loans.end_bid("ETH"),
        "loan unbid",
        "ETH",
        before=bid_for_collateral,
    ),
]

SCENARIOS = [*PERPETUALS, *LIQUIDITY, *OUTCOMES, *LOANS]
