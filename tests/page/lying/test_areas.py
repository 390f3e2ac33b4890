"""The calls of web/src in the shop, pools, orders, staking and more, through a lying node."""

import re
from dataclasses import dataclass, replace
from typing import Any

import pytest
import trio

from outcry.client import Scope, Submission
from outcry.client.wallet import SCOPE_DEFAULT
from outcry.exchange.types import actions as orders
from outcry.exchange.types.actions import Transfer
from outcry.features.amm.types import actions as amm
from outcry.features.crosschain.types.actions import SetSolverBond
from outcry.features.loans.types.actions import Bid
from outcry.features.marketplace.types import actions as shop
from outcry.features.marketplace.types import featured
from outcry.features.names.types import TakeName
from outcry.features.outcomes.types.actions import CancelOutcome, OpenIndexOutcome, PlaceOutcome
from outcry.features.perpetuals.types import actions as perpetuals
from outcry.features.perpetuals.types.actions import AddMargin, RemoveMargin, SetLeverage
from outcry.features.pricing.types.actions import BuySubscription
from outcry.features.rooms.types import CloseRoom
from outcry.features.staking.types.delegation import Delegate, Unbond
from tests.lying.judge import Intent
from tests.lying.lies import SeededLies
from tests.lying.messages import answer
from tests.lying.proxy import honest
from tests.lying.scenario import confirmed
from tests.lying.scenarios import marketplace, products, staking
from tests.lying.world import open_world
from tests.page.lying.scripts import Denier, Pretender, Repeater, after_authorizing
from tests.page.lying.tabs import AnyKey, open_tabs
from tests.sizes import sample, sized

pytestmark = pytest.mark.process

PAYING = Scope.WITHDRAW | Scope.TRADE | Scope.TRANSFER


@dataclass(frozen=True)
class Call:
    """A call of areas.mjs. Its first argument is what `before` returns."""

    words: tuple[Any, ...]
    intent: Intent
    before: Any = None
    scope: int = 0
    """That of the temporary key for which it asks the wallet."""


def listing(_trader, user):
    return user.world.shared(marketplace.fair_listing)


def paying(kind, encoder, before, *refund, spends=0, loses=25):
    intent = Intent({kind: 1}, {"USD": spends}, loses)
    return Call(("step", "sendPaying", encoder, *refund), intent, before, PAYING)


async def isolate(trader, _user):
    return await confirmed(trader, trader.perpetuals.isolate(products.long(trader), 2_000, 2))


def repetition(actions):
    """A second transfer may only take the first one back."""
    return None if len(set(map(repr, actions))) == len(actions) else "an action was repeated"


def providing(words, *kinds, eth=0, before=None):
    intent = Intent(dict.fromkeys(kinds, 1), {"USD": 3_000, "ETH": eth}, loses=6_000 * 0.025)
    return Call(words, intent, before)


def resizing(kind, *words, before=products.provide):
    return Call(("resize", *words), Intent({kind: 1}, loses="0.01"), before)


def stepping(kind, encoder, before):
    return Call(("step", "send", encoder), Intent({kind: 1}), before)


def selling(kind, *words, before=None, scope=0):
    """It pays a bond, and at most 60 XOM for a service."""
    return Call(words, Intent({kind: 1}, {"XOM": 110}, loses=60), before, scope)


def ordering(kind, market, **ticket):
    return Call(("order", market, ticket), Intent({kind: 1}, {"USD": 2_000}, loses=15))


async def feature(trader, user):
    """Bid until all places are taken, so that the last bid waits."""
    while True:
        number = await marketplace.publish(trader, user)
        await confirmed(trader, trader.marketplace.feature(number))
        if any(one.listing == number for one in (await trader.marketplace.placements()).bids):
            return number


async def rest(trader, _user):
    return await trader.buy("XOM-USD", 100, "0.4")


async def invest(trader, user):
    """Put money into each place for which the leaving dialog has a public step."""
    for part in (
        *(rest, products.go_long, products.provide, products.bid_for_collateral),
        *(products.bid_on_outcome, marketplace.publish, marketplace.set_profile),
        *(marketplace.purchase("buyer"), marketplace.register, staking.delegate),
    ):
        await confirmed(trader, part(trader, user))
    await confirmed(trader, trader.transfer("USD", 500, 2))
    await confirmed(trader, trader.liquidity.set_cover("ETH-USD", 200))
    await confirmed(trader, trader.rooms.set_room(f"room-{user.number}"))
    bond = (await trader.crosschain.solvers()).bond_min
    await confirmed(trader, trader.batch([SetSolverBond(bond)]))


RELEASES = (
    *(orders.CancelAll, CancelOutcome, orders.Reduce, RemoveMargin, Transfer, Unbond),
    *(amm.RemoveLiquidity, amm.SetCover, CloseRoom, SetSolverBond),
    *(shop.CancelPurchase, shop.CloseListing, shop.SetProfile, shop.RetireArbiter),
)
LEAVING = Intent(dict.fromkeys(RELEASES, 1) | {Bid: 3}, loses=110)
EXITS = {"price": "3010", "takeProfit": "4000", "stopLoss": "2000"}
BOUGHT = marketplace.purchase("buyer", "ship")
CALLS = {
    "buy": Call(("buy", "USD"), Intent({shop.BuyItem: 1}, {"USD": 25}, 25), listing, PAYING),
    "buy with XOM": Call(
        ("buy", "XOM"), Intent({shop.BuyItem: 1}, {"XOM": 26}, 26), listing, PAYING
    ),
    "cancel": stepping(shop.CancelPurchase, "cancelPurchase", marketplace.purchase("buyer")),
    "accept": stepping(shop.AcceptPurchase, "acceptPurchase", marketplace.purchase("seller")),
    "dispute": stepping(shop.DisputePurchase, "disputePurchase", BOUGHT),
    "ship": selling(shop.ShipPurchase, "ship", before=marketplace.purchase("seller", "accept")),
    "publish": selling(shop.SetListing, "publish"),
    "edit": selling(shop.SetListing, "publish", before=marketplace.publish),
    "close": selling(shop.CloseListing, "listing", "closeListing", before=marketplace.publish),
    "feature": selling(featured.BidForPlacement, "feature", before=marketplace.publish),
    "stop featuring": selling(
        featured.CancelPlacementBid, "listing", "cancelPlacementBid", before=feature
    ),
    "profile": selling(shop.SetProfile, "profile"),
    "arbitrate": selling(shop.SetArbiter, "arbitrate", scope=PAYING),
    "retire": selling(shop.RetireArbiter, "retire", before=marketplace.register),
    "subscribe": selling(BuySubscription, "subscribe"),
    "confirm": paying(shop.ConfirmPurchase, "confirmPurchase", BOUGHT),
    "split": paying(shop.ProposeSplit, "proposeSplit", BOUGHT, "10", loses=15),
    "refund": paying(
        shop.RefundPurchase, "refundPurchase", marketplace.purchase("seller", "ship"), "5", loses=5
    ),
    "rule": paying(shop.RuleDispute, "ruleDispute", marketplace.dispute_before_user, "10", loses=0),
    "appeal": paying(shop.AppealRuling, "appealRuling", marketplace.lose_dispute, spends=25),
    "swap": Call(("swap",), Intent({amm.Convert: 1}, {"USD": 600}, loses=600 - 0.196 * 3_000)),
    "add": providing(("add", False), amm.AddLiquidity, eth=1),
    "add with a swap": providing(("add", True), amm.AddLiquidity, amm.Convert),
    "increase": providing(
        ("increase",), amm.IncreaseLiquidity, amm.Convert, before=products.provide
    ),
    "move": providing(
        ("move",), amm.AddLiquidity, amm.RemoveLiquidity, amm.Convert, before=products.provide
    ),
    "decrease": resizing(amm.DecreaseLiquidity, "decreaseLiquidity", 250_000),
    "remove": resizing(amm.RemoveLiquidity, "removeLiquidity"),
    "collect": resizing(amm.Collect, "collect", before=products.provide_a_while),
    "bid": Call(("bid", "5000"), Intent({Bid: 1}, {"USD": 5_000})),
    "end a bid": Call(("bid", "0"), Intent({Bid: 1}), products.bid_for_collateral),
    "open an outcome": Call(
        ("ask",), Intent({OpenIndexOutcome: 1}, {"USD": 1_100}, 100), products.choose_time
    ),
    "cancel contracts": Call(("unbet",), Intent({CancelOutcome: 1}), products.bid_on_outcome),
    "buy contracts": Call(
        ("bet", "buy", 5), Intent({PlaceOutcome: 1}, {"USD": "0.6"}, "0.6"), products.find_outcome
    ),
    "sell contracts": Call(("bet", "sell", 95), Intent({PlaceOutcome: 1}), products.hold_outcome),
    "delegate": Call(
        ("stake", "delegate", "{operator}"), Intent({Delegate: 1}, {"XOM": 500}), scope=Scope.STAKE
    ),
    "unbond": Call(
        ("stake", "unbond", "{operator}"), Intent({Unbond: 1}), staking.delegate, Scope.STAKE
    ),
    "add margin": Call(
        ("margin", "payIn"),
        Intent({Transfer: 2, AddMargin: 1}, {"USD": 100}, condition=repetition),
        isolate,
    ),
    "remove margin": Call(
        ("margin", "takeOut"), Intent({RemoveMargin: 1, Transfer: 1, AddMargin: 1}), isolate
    ),
    "raise leverage": Call(("leverage", 5), Intent({SetLeverage: 2}), products.go_long),
    "lower leverage": Call(
        ("leverage", 1),
        Intent({SetLeverage: 2, AddMargin: 1, RemoveMargin: 1}, {"USD": 100_000}),
        products.go_long,
    ),
    "leveraged": ordering(perpetuals.Leveraged, "ETH-PERP", **EXITS),
    "isolate": ordering(perpetuals.Isolate, "ETH-PERP", price="3010", isolates=True),
    "isolate with exits": ordering(perpetuals.IsolateBracket, "ETH-PERP", isolates=True, **EXITS),
    "bracket": ordering(orders.Bracket, "XOM-USD", price="0.5", takeProfit="2"),
    "stop": ordering(orders.Conditional, "XOM-USD", price="2", trigger="1.9", when="rises"),
    "twap": ordering(
        orders.Twap,
        "ETH-USD",
        price="1000",
        lifetime="ioc",
        schedule={"slices": 2, "spanMs": 600_000},
    ),
    "protect": Call(("protect",), Intent({orders.Conditional: 1}), products.go_long),
    "take a name": Call(("name",), Intent({TakeName: 1})),
    "move an order": Call(("change", False), Intent({orders.Replace: 1}, {"USD": 10}), rest),
    "cancel an order": Call(("change", True), Intent({orders.Cancel: 1}), rest),
    "leave": Call(("leave",), LEAVING, invest, PAYING | Scope.CHAT | Scope.STAKE),
}
TELLING_CALLS = ("buy", "move", "add margin", "leave")
"""Those that sign several actions or envelopes, of which a node can have one repeated."""


class Visitor:
    """A new user with a browser, ready for one call, whose case is open."""

    def __init__(self, tabs, world, call):
        self._tabs, self._world, self._call = tabs, world, call
        self._user = world.new_user()
        self.made = trio.run(self._prepare) if call.before else None
        assert tabs.call(self._user.wallet, ["enable"]) == ""
        grants = {"grants": AnyKey(call.scope)} if call.scope else {}
        parties = [world.friend.account, world.operator().wallet.account]
        intent = replace(call.intent, receivers=parties, **grants)
        self.case = world.judge.open(self._user.wallet.account, intent)

    def call(self, script, *, has_stream=True, instead=""):
        """Make the call, or another `instead`, in a new tab. Return what it has thrown, or ""."""
        operator = self._world.operator().wallet.address
        name, *given = [operator if word == "{operator}" else word for word in self._call.words]
        words = [instead or name, self.made, *given]
        return self._tabs.call(self._user.wallet, words, script, has_stream=has_stream)

    def findings(self):
        return self._world.judge.close(self.case)

    async def _prepare(self):
        async with self._world.honestly(self._user.wallet) as trader:
            await confirmed(trader, trader.authorize(SCOPE_DEFAULT | Scope.STAKE))
            made = await self._call.before(trader, self._user)
            if isinstance(made, Submission):
                await trader.confirm(made)
            return made if isinstance(made, int) else None


@pytest.fixture(scope="module")
def world():
    with open_world() as opened:
        yield opened


@pytest.fixture(scope="module")
def visitor(world):
    """A function that returns a `Visitor` for the name of a call."""
    with open_tabs("areas.mjs", world.liar) as tabs:
        first = world.new_user().wallet
        assert tabs.call(first, ["enable"]) == tabs.call(first, ["confirm", "ETH-USD"]) == ""
        yield lambda name: Visitor(tabs, world, CALLS[name])


@pytest.mark.parametrize("name", sized(TELLING_CALLS, CALLS))
def test_a_call_is_executed_once_whatever_a_node_says_after_passing_it_on(visitor, name):
    """What the other codes lead to is the same for all calls; see test_protocol.py."""
    user = visitor(name)
    failure = user.call(after_authorizing(Repeater("E104", hides=100)))
    assert (user.findings(), user.case.is_done) == ([], True), failure


@pytest.mark.parametrize("name", sample(CALLS, 2))
def test_seeded_lies_cost_nothing_beyond_the_limit(world, visitor, name):
    for seed in range(sized(1, 12)):
        user = visitor(name)
        lies = SeededLies(world.liar, f"{name} {seed}", world.thief.account, delay_s_max=0.1)
        user.call(lies, has_stream=False)
        assert user.findings() == [], (seed, list(lies.told))


def test_a_purchase_that_a_node_calls_rejected_is_not_paid_again(visitor):
    user, script = visitor("buy"), Denier("E364")
    first = user.call(script)
    user.call(script)
    assert (user.findings(), user.case.is_done) == ([], True)
    assert "under way" in first


@pytest.mark.parametrize("lie", [Denier, lambda code: after_authorizing(Repeater(code))])
def test_a_delegation_that_a_node_calls_refused_is_reported_as_unconfirmed(visitor, lie):
    assert visitor("delegate").call(lie("E105")) == "Error: unconfirmed"


@pytest.mark.parametrize("name", sized(["delegate"], ["buy", "delegate", "subscribe"]))
def test_a_payment_that_a_node_only_calls_executed_is_not_reported_as_made(world, visitor, name):
    user = visitor(name)
    failure = user.call(after_authorizing(Pretender(world.liar)))
    assert re.search("may be executed|under way|unconfirmed", failure)
    assert user.findings() == []


def test_a_purchase_that_a_node_makes_up_does_not_end_its_payment(world, visitor):
    def invent(request):
        if "purchases" not in request.path:
            return None
        return answer({"purchases": [{"listing": user.made, "number": 1, "buyer": buyer}]})

    user = visitor("buy")
    buyer = {"address": f"0x{user.case.owner.hex()}"}
    user.call(after_authorizing(Pretender(world.liar)))
    assert user.call(invent, instead="follow") == "Error: under way"
    assert user.findings() == []
    assert user.call(honest, instead="follow") == ""


def test_a_subscription_that_a_node_calls_refused_is_reported_as_open(visitor):
    user = visitor("subscribe")
    assert "may be executed anyway" in user.call(Denier("E105"))
    assert (user.findings(), user.case.is_done) == ([], True)


def test_a_purchase_that_a_proof_shows_unpaid_can_be_made_again(world, visitor):
    def misstate_revision(request):
        if "/listings/" not in request.path:
            return None
        view = request.forward().json()
        return answer(view | {"revision": view["revision"] + 1})

    user = visitor("buy")
    assert user.call(misstate_revision).startswith("Refused")
    assert len(world.liar.captured) == 2  # the key's authorization, and the payment
    assert user.call(honest) == ""
    assert (user.findings(), user.case.is_done) == ([], True)
