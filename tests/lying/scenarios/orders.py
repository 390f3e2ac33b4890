"""Spot orders of all kinds."""

from typing import Any

from outcry.client import Trader, Wallet
from outcry.exchange.types.actions import Commit, Place, Reveal, Trigger
from tests.lying.judge import Intent
from tests.lying.scenario import Scenario, both, confirmed
from tests.lying.world import User


def market_order(token: str, spent: float, dollars: int) -> dict[str, Any]:
    """The terms of an order for so many dollars' worth, which loses at most 5% and its fee."""
    return {"intent": Intent({Place: 1}, {token: spent * 1.053}, dollars * 0.053), "may_fail": True}


async def rest(trader: Trader, _user: User) -> int:
    sent = await confirmed(trader, trader.buy("XOM-USD", 100, "0.4", client_id="mine-1"))
    return (await trader.placed_by(sent))[0].order


async def get_offer(trader: Trader, user: User) -> int:
    return await _offered(trader, user, user.world.friend, price=1)


async def get_ruinous_offer(trader: Trader, user: User) -> int:
    return await _offered(trader, user, user.world.thief, price=2)


async def _offered(trader: Trader, user: User, by: Wallet, price: int) -> int:
    """The clock stands still, so an earlier offer has to make room."""
    async with user.world.honestly(by) as other:
        await other.wait_executed(await other.cancel("XOM-USD", "offer"))
        terms = "XOM-USD", "sell", 100, price, trader.address
        await confirmed(other, other.offer(*terms, good_for_s=60, client_id="offer"))
    return (await trader.offers())[0].offer


async def accept_if_fair(trader: Trader, _user: User) -> Any:
    for offer in await trader.offers():
        if offer.price <= trader.grid("XOM-USD").price(1):
            return await trader.accept(offer, 100)
    return None


async def keep_switch(trader: Trader, _user: User) -> None:
    async with trader.switch():
        pass


def far(trader: Trader) -> Place:
    return trader.order("XOM-USD", "buy", 100, "0.4")


def batch(make: Any) -> Any:
    return lambda trader, _: trader.batch(make(trader))


PLACE = "order place"
# A node that keeps the reveal back costs the bond, which the user has put at stake.
COMMITTED = Intent({Reveal: 1, Commit: 1}, {"USD": 42, "XOM": 2}, loses=2)

SCENARIOS = [
    *both("buy", lambda t, _: t.buy("XOM-USD", 100, "1.01"), PLACE, "XOM-USD buy 100 1.01"),
    Scenario("buy (joined)", lambda t, _: t.buy("XOM-USD", 100, "1.01"), options={"join": True}),
    *both(
        "buy (later market)",
        lambda t, _: t.buy("ETH-USD", "0.1", 3_010),
        PLACE,
        "ETH-USD buy 0.1 3010",
        subjects=["ETH-USD"],
    ),
    Scenario(
        "sell (later market)", lambda t, _: t.sell("BTC-USD", "0.01", 150_000), subjects=["BTC-USD"]
    ),
    *both(
        "buy (at market)",
        lambda t, _: t.buy("ETH-USD", "0.1"),
        PLACE,
        "ETH-USD buy 0.1",
        subjects=["ETH-USD"],
        **market_order("USD", 300, 300),
    ),
    *both(
        "buy (from the thief)",
        lambda t, _: t.buy("BTC-USD", "0.01"),
        PLACE,
        "BTC-USD buy 0.01",
        subjects=["BTC-USD"],
        **market_order("USD", 600, 600),
    ),
    *both(
        "sell (to the thief)",
        lambda t, _: t.sell("BTC-USD", "0.01"),
        PLACE,
        "BTC-USD sell 0.01",
        subjects=["BTC-USD"],
        **market_order("BTC", 0.01, 600),
    ),
    *both(
        "buy (without an oracle)",
        lambda t, _: t.buy("DARK", 100),
        PLACE,
        "DARK buy 100",
        **market_order("USD", 100, 100),
    ),
    *both(
        "buy (good for a time)",
        lambda t, _: t.buy("XOM-USD", 100, "0.4", good_for_s=60),
        PLACE,
        "XOM-USD buy 100 0.4 --good-for 60",
    ),
    *both(
        "buy (bracket)",
        lambda t, _: t.buy("XOM-USD", 100, "0.4", take_profit=2, stop_loss="0.3"),
        PLACE,
        "XOM-USD buy 100 0.4 --take-profit 2 --stop-loss 0.3",
    ),
    *both(
        "batch (iceberg)",
        batch(lambda t: [t.iceberg(far(t), 20)]),
        PLACE,
        "XOM-USD buy 100 0.4 --iceberg 20",
    ),
    *both(
        "batch (twap)",
        batch(lambda t: [t.twap(far(t), 20)]),
        PLACE,
        "XOM-USD buy 100 0.4 --twap 20",
    ),
    *both(
        "batch (scale)",
        batch(lambda t: t.scale("XOM-USD", "buy", 100, "0.3", "0.4", 2)),
        "order scale",
        "XOM-USD buy 100 0.3 0.4 --orders 2",
    ),
    *both(
        "batch (oco)",
        batch(lambda t: t.one_cancels_other("XOM-USD", "sell", 100, 3, "0.3")),
        "order oco",
        "XOM-USD sell 100 3 0.3",
    ),
    *both(
        "place_when",
        lambda t, _: t.place_when(t.order("XOM-USD", "sell", 100), Trigger.FALLS, "0.3"),
        "order when",
        "XOM-USD falls 0.3 sell 100",
    ),
    *both(
        "trail",
        lambda t, _: t.trail("ETH-PERP", "sell", 1, "3%"),
        "order trail",
        "ETH-PERP sell 1 3%",
        rough=["price", "trail"],
        before=lambda t, _: t.perpetuals.place(t.order("ETH-PERP", "buy", 1, 3_010), 2, 2_000),
    ),
    Scenario(
        "trail (spot)",
        lambda t, _: t.trail("ETH-USD", "sell", 1, "30%"),
        rough=["price", "trail"],
        subjects=["ETH-USD"],
    ),
    Scenario(
        "commit", lambda t, _: t.commit(t.order("AUCTION", "buy", 100, "0.4")), intent=COMMITTED
    ),
    Scenario(
        "order place (committed)",
        "order place AUCTION buy 100 0.4 --commit --yes",
        intent=COMMITTED,
    ),
    *both(
        "replace",
        lambda t, user: t.replace("XOM-USD", user.made, 50, "0.45"),
        "order replace",
        "XOM-USD {made} 50 0.45",
        before=rest,
    ),
    *both(
        "cancel",
        lambda t, user: t.cancel("XOM-USD", user.made),
        "order cancel",
        "XOM-USD {made}",
        before=rest,
    ),
    Scenario("cancel_order", lambda t, user: t.cancel_order("XOM-USD", user.made), before=rest),
    Scenario("cancel_scaled", lambda t, _: t.cancel_scaled("XOM-USD", "mine"), before=rest),
    *both("cancel_all", lambda t, _: t.cancel_all(), "order cancel-all", before=rest),
    *both("fence", lambda t, _: t.fence(), "order fence", before=rest),
    *both("cancel_after", lambda t, _: t.cancel_after(60), "order cancel-after", "60"),
    Scenario("switch", keep_switch),
    Scenario("expire_pending", lambda t, _: t.expire_pending(), intent=Intent({})),
    *both(
        "offer",
        lambda t, user: t.offer("XOM-USD", "sell", 100, "0.5", user.friend, good_for_s=60),
        "offer make",
        "XOM-USD sell 100 0.5 --to friend --good-for 60 --yes",
    ),
    *both(
        "accept",
        accept_if_fair,
        "offer accept",
        "{made} --yes",
        before=get_offer,
        subjects=["offer:{account}:{made}"],
    ),
    Scenario("accept (the thief's)", accept_if_fair, before=get_ruinous_offer, intent=Intent({})),
]
