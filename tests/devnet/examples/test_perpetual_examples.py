"""The worked examples of perpetual futures on five validators, to the last unit.

They share one network, in which no funding is ever paid, and whose validators die at the end.
`test_perpetual_funding.py` has the example of funding.
"""

from contextlib import closing
from decimal import Decimal

import pytest
import trio

from outcry.devnet.lab.crash.audit import count_now
from outcry.devnet.steering import set_fault
from outcry.devnet.traders import open_traders
from outcry.exchange.money.system_accounts import insurance_address
from outcry.settlement import Chain, Exits, dev_key
from tests.devnet.scenarios import BTC, ETH, USD, done, enter, good, move, together, trade, until

pytestmark = pytest.mark.cluster

NEVER_MS = 10**15
SILENCE_S = 5  # nobody stops the vault before the test does
DOLLAR, BITCOIN = 1, 3
BTC_LOT = 10**5
NAMES = "alice bob carol dave erin frank grace heidi ivan judy ken patron".split()  # noqa: SIM905


def units(dollars):
    return int(Decimal(dollars.replace(",", "")) * USD)


class Stage:
    """The traders by name. Insurance and fees are counted from the beginning of an example."""

    def __init__(self, cluster, traders):
        self.cluster = cluster
        self.traders = dict(zip(NAMES, traders, strict=True))
        self.viewer = self.traders["patron"]
        self._began = 0, 0

    def __call__(self, names):
        return [self.traders[name] for name in names.split()]

    async def begin(self, insurance=0):
        await self.move("60000")
        self._began = await self._taken()
        if insurance:
            to = insurance_address(self.viewer.network)
            await done(self.viewer, lambda: self.viewer.pay("USD", insurance, to))

    async def move(self, price, market=BTC):
        return await move(self.cluster, self.viewer, market, price)

    async def shows(self, insurance, fees, **accounts):
        """Each account as (cash, value, lots)."""
        found = {}
        for name in accounts:
            margin = await self.traders[name].perpetuals.margin()
            found[name] = margin.cash, margin.value, sum(one.size for one in margin.positions)
        assert found == {
            name: (units(cash), units(value), lots)
            for name, (cash, value, lots) in accounts.items()
        }
        taken = [now - then for now, then in zip(await self._taken(), self._began, strict=True)]
        assert taken == [units(insurance), units(fees)]

    async def take_out(self, names, insurance, fees):
        """All take everything out, and leave so much behind."""
        rich = [one for one in self(names) if (await one.perpetuals.margin()).cash]
        await together(
            *(done(one, lambda one=one: one.perpetuals.remove_margin("USD")) for one in rich)
        )
        await self.shows(insurance, fees, **dict.fromkeys(names.split(), ("0", "0", 0)))
        assert (await count_now(self.viewer)).held == 0

    async def _taken(self):
        fees = next(one for one in (await self.viewer.fees()).collected if one.token == DOLLAR)
        return (await count_now(self.viewer)).units, fees.collected


async def bankruptcy(stage):
    dave, erin, frank, grace = stage("dave erin frank grace")
    await stage.begin(insurance=10)
    await together(enter(dave, 80), enter(erin, 50), enter(frank, 900), enter(grace, 400))
    await trade(dave, 40, erin)
    await trade(dave, 60, frank)
    await trade(grace, 50, frank)
    await stage.shows(
        "11.8",
        "16.2",
        dave=("71", "71", 100),
        erin=("48.8", "48.8", -40),
        frank=("896.7", "896.7", -110),
        grace=("395.5", "395.5", 50),
    )
    await stage.move("58800")
    await stage.shows(
        "0",
        "16.2",
        dave=("0", "0", 0),
        erin=("86.88", "86.88", 0),
        frank=("941.42", "1,001.42", -50),
        grace=("395.5", "335.5", 50),
    )
    funds = await count_now(stage.viewer)
    assert (funds.paid, funds.shared) == (units("11.8"), units("37.2"))
    await trade(frank, 50, grace)
    await stage.take_out("dave erin frank grace", "0.588", "21.492")


async def profit_and_partial_closing(stage):
    alice, bob = stage("alice bob")
    await stage.begin()
    await together(enter(alice, 1_000), enter(bob, 2_000))
    await trade(alice, 100, bob)
    await stage.shows("1.2", "10.8", alice=("991", "991", 100), bob=("1,997", "1,997", -100))
    await stage.move("63000")
    await trade(alice, -40, bob)
    await stage.shows(
        "1.704", "15.336", alice=("1,107.22", "1,287.22", 60), bob=("1,875.74", "1,695.74", -60)
    )
    await stage.move("62500")
    await trade(alice, -60, bob)
    await stage.take_out("alice bob", "2.454", "22.086")


async def partial_liquidation(stage):
    alice, bob, carol = stage("alice bob carol")
    await stage.begin(insurance=100_000)
    await together(enter(alice, 900), enter(bob, 9_000), enter(carol, 9_000))
    await done(carol, lambda: carol.perpetuals.backstop(BTC, "buy", "0.185"))
    await trade(alice, 1_000, bob)
    await stage.shows("100,012", "108", alice=("810", "810", 1_000), bob=("8,970", "8,970", -1_000))
    await stage.move("59500")
    await until(lambda: carol.perpetuals.position(BTC))
    await stage.shows(
        "100,012.548071",
        "112.932647",
        alice=("671.435", "263.935", 815),
        bob=("8,970", "9,470", -1_000),
        carol=("8,994.519282", "9,040.584282", 185),
    )
    (last,) = await carol.perpetuals.liquidations(BTC, limit=1)
    assert (last.side, last.size, last.price, last.deleveraged) == ("sell", 185, 592_510, False)
    await stage.move("61000")
    await trade(alice, -815, bob)
    await trade(carol, -185, bob)
    await stage.take_out("alice bob carol", "100,024.748071", "222.732647")


async def a_wrong_source_moves_nothing(stage):
    viewer, layout = stage.viewer, stage.cluster.layout

    async def report():
        (market,) = [one for one in (await viewer.perpetuals.oracle()).markets if one.market == BTC]
        assert (market.index, market.mark) == (600_000, 600_000)
        return next(one for one in market.reports if one.validator == "v2")

    set_fault(layout, "v2", "frozen")
    await stage.move("60000")
    for fault, is_seen in {
        "": lambda one: one.price == 610_000 and one.verdict == "counts",  # it is frozen already
        "x1000": lambda one: one.price == 600_000_000 and one.verdict == "counts",
        "silent": lambda one: one.verdict != "counts",
        "ok": lambda one: one.price == 600_000 and one.verdict == "counts",
        "zero": lambda one: one.verdict != "counts",
    }.items():
        if fault:
            set_fault(layout, "v2", fault.removeprefix("ok"))
        await until(report, is_seen)
        await good(viewer, BTC, 600_000)
    set_fault(layout, "v2", "")


async def collateral_is_sold(stage):
    heidi, ivan = stage("heidi ivan")
    await together(stage.begin(insurance=5_000), stage.move("3000", ETH))
    await together(enter(heidi, 100, ETH), enter(ivan, 3_000, ETH))
    await done(heidi, lambda: heidi.perpetuals.add_margin("BTC", "0.02"))
    await trade(heidi, 1_000, ivan, ETH)
    await stage.shows(
        "5,000.6", "5.4", heidi=("95.5", "95.5", 1_000), ivan=("2,998.5", "2,998.5", -1_000)
    )
    await stage.move("2850", ETH)
    await stage.shows(
        "4,943.6", "5.4", heidi=("152.5", "2.5", 1_000), ivan=("2,998.5", "3,148.5", -1_000)
    )
    assert [one.units for one in (await heidi.perpetuals.margin()).collateral] == [19 * BTC_LOT]
    assert (await count_now(heidi)).bought["BTC"] == BTC_LOT


async def a_liquidation_rests(stage):
    """What each trader is owed then, by address and token, once a rollup block says so."""
    judy, ken = stage("judy ken")
    await together(enter(judy, 4_340), enter(ken, 9_000))
    await trade(judy, 1_000, ken)
    await stage.move("56000")  # by more than 5%, so that a rollup block is due
    await until(lambda: judy.orders(BTC))
    margin = await judy.perpetuals.margin()
    assert (margin.value, margin.maintenance) == (units("250"), units("310"))
    assert margin.health == "liquidating"
    in_margins = {
        "heidi": {DOLLAR: units("2.5"), BITCOIN: 19 * BTC_LOT},
        "ivan": {DOLLAR: units("3,148.5")},
        "judy": {DOLLAR: units("250")},
        "ken": {DOLLAR: units("12,970")},
    }
    owed = {
        trader.address: [
            one.free + in_margins.get(name, {}).get(one.token, 0) for one in await trader.balances()
        ]
        for name, trader in stage.traders.items()
    }
    with Exits([stage.cluster.state.evm], judy.genesis.vault) as exits:

        async def published():
            await trio.to_thread.run_sync(lambda: list(exits.follow()))
            found = map(exits.balances.leaf, range(len(exits.balances)))
            return {owner: list(held) for owner, held in found if owner in owed}

        await until(published, lambda found: found == owed)
    assert (await judy.perpetuals.position(BTC)).size == 1_000
    return owed


async def everybody_leaves(cluster, owed):
    evm, vault = [cluster.state.evm], bytes.fromhex(cluster.state.vault[2:])
    with Exits(evm, vault) as exits:
        deployment = exits.deployment
        list(exits.follow())
        owners = {exits.balances.leaf(index)[0] for index in range(len(exits.balances))}
        while not exits.standing().is_due:  # the chain's clock runs ahead when it is busy
            await trio.sleep(0.5)
    with closing(Chain(evm, deployment, key=dev_key(0))) as chain:

        async def outside(account):
            return [
                await chain.token_balance(number, account) // token.scale
                for number, token in enumerate(deployment.tokens)
            ]

        await chain.stop()
        for owner in sorted(owners):
            with Exits(evm, vault, owner) as exits:
                list(exits.follow())
                for payment in exits.payments():
                    await chain.send(payment.data)
        assert {owner: await outside(owner) for owner in owed} == owed
        assert [await chain.token_balance(token, vault) for token in range(4)] == [0] * 4


@pytest.mark.long
async def test_the_examples_hold_and_the_vault_pays_all_if_the_network_dies(outcry_clusters):
    cluster = outcry_clusters(
        validators=5, traders=2, funding_ms=NEVER_MS, insurance_usd=0, silence_s=SILENCE_S
    )
    needs = dict.fromkeys(NAMES, (DOLLAR,)) | {"heidi": (DOLLAR, BITCOIN)}
    async with open_traders(cluster, needs, print, sealed=False) as traders:
        stage = Stage(cluster, traders)
        await stage.viewer.perpetuals()
        await bankruptcy(stage)
        await profit_and_partial_closing(stage)
        await partial_liquidation(stage)
        await a_wrong_source_moves_nothing(stage)
        await collateral_is_sold(stage)
        owed = await a_liquidation_rests(stage)
    for node in cluster.state.nodes:
        cluster.kill(node.name)
    await everybody_leaves(cluster, owed)
