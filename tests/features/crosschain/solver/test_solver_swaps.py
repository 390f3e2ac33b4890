"""A solver's answers, limits, hedges and tasks, with a node and a chain in this process."""

from contextlib import AsyncExitStack

import pytest
import trio
from msgspec.structs import replace

from outcry.client import Trader, Wallet
from outcry.client.background import beside
from outcry.features.crosschain.client.solver import SolverPair
from outcry.features.crosschain.client.solver.faults import PairUnpriced, SolverRunning
from outcry.features.crosschain.client.solver.hedging import Hedge
from outcry.features.crosschain.client.solver.quoting import Quoter
from outcry.features.crosschain.lib.shares import KeyShare
from tests.features.crosschain.solver.scene import USD, Scene, finish
from tests.sizes import sized
from tests.waiting import until

pytestmark = pytest.mark.long
STRANGER = "0x" + "12" * 20


async def test_each_flaw_of_a_request_has_its_reason(scene, trader):
    await scene.start()
    for direction, changes, reason in [
        ("withdrawal", {"asset": STRANGER}, "terms"),
        ("withdrawal", {"turn_ms": 1_000}, "terms"),
        ("withdrawal", {"address": "nowhere"}, "terms"),
        ("deposit", {"address": STRANGER}, None),
        ("withdrawal", {"payment": str(100 * USD)}, "price"),
        ("withdrawal", {"gas": str(10**17)}, "price"),
        ("deposit", {"units": 100 * USD}, "price"),
        ("deposit", {}, "funds"),
        ("withdrawal", {"expires_ms": 1}, None),
        ("withdrawal", {"expires_ms": 2**62}, None),
        ("withdrawal", {"solver": bytes(20)}, None),
    ]:
        assert await scene.answer(trader.wallet, direction, **changes) == reason, changes
    assert await scene.answer(Wallet.create()) == "funds"
    scene.node.advance(301, step=301)
    assert await scene.answer(trader.wallet) == "price"


async def test_a_request_is_answered_once_even_after_a_restart(scene, trader):
    solver = await scene.start()
    good, unfunded = scene.request(trader.wallet), scene.request(trader.wallet, "deposit")
    forged = replace(good, request=replace(good.request, consent=unfunded.request.consent))
    assert await solver.answer(forged) is None
    assert (await solver.answer(good)).terms == good.request.terms
    await trader.crosschain.relay(unfunded)
    await solver.answer(unfunded)
    assert (await trader.crosschain.wait_for_answer(unfunded, timeout_s=30)).reason == "funds"
    solver = await scene.start()
    assert [await solver.answer(good), await solver.answer(unfunded)] == [None, None]
    assert await (await scene.start("empty")).answer(good) is None


async def test_requests_at_once_do_not_get_the_same_stock(scene, trader):
    solver = await scene.start()
    async with trio.open_nursery() as nursery:
        for _ in range(2):
            nursery.start_soon(scene.answer, trader.wallet, "withdrawal", 300)
    assert [one.figures["reason"] for one in scene.said("refused")] == ["stock"]
    assert (await solver.publish()).quotes[1].units_max == pytest.approx(200 * USD, rel=0.01)


@pytest.mark.long
async def test_open_swaps_are_limited_by_trader_and_in_all(scene, trader):
    await scene.start(trader_swaps_max=1, open_usd_max=500)
    other = scene.node.wallet(USD=500)
    assert [await scene.answer(trader.wallet) for _ in range(2)] == ["opened", "limit"]
    assert [await scene.answer(other, amount=usd) for usd in (200, 100)] == ["limit", "opened"]


async def test_new_traders_who_abandon_swaps_do_not_shut_out_a_returning_one(scene, trader):
    solver = await scene.start(abandoned_usd_per_day=0.1)
    await finish(*await scene.begin(trader))
    await solver.settle()
    async with Trader.connect(scene.node.url, scene.node.wallet(USD=100)) as stranger:
        leaving, own = await scene.begin(stranger)
        leaving.back_out()
        await finish(leaving, own)
    await solver.settle()
    assert (await scene.start(abandoned_usd_per_day=0.1)).ledger.totals()[:2] == (1, 1)
    assert await scene.answer(scene.node.wallet(USD=100)) == "limit"
    assert await scene.answer(trader.wallet) == "opened"


async def test_with_the_phrase_alone_it_finishes_a_swap_while_another_chain_fails(scene, trader):
    await scene.start()
    scene.fund(trader.wallet)
    depositor, _ = await scene.begin(trader, "deposit")
    failing = replace(scene.listed, name="other", id="eip155:5")
    solver = await scene.start("empty", [failing], pairs=())
    async with beside(solver.run):
        assert (await depositor.run()).state == "completed"
        await until(
            lambda: scene.chain.balance(scene.account.wallet.address, scene.usdc) > 500 * USD
        )
        with pytest.raises(SolverRunning):
            await solver.run()
    assert "on other" in scene.said("error")[0].text
    assert scene.account.address not in [
        one.sheet.solver for one in await trader.crosschain.sheets() if one.sheet.quotes
    ]


@pytest.mark.long
async def test_an_asset_without_a_token_needs_a_fixed_price(node, solana, solver, tmp_path):
    async with AsyncExitStack() as stack:
        scene = Scene(node, solana, solver, tmp_path, stack)
        pairs = (SolverPair(scene.listed.name, "SOL", "USD"),)
        await scene.start(pairs=pairs)
        assert scene.sheet.quotes == []
        await scene.start(pairs=pairs, prices={"SOL": 150})
        assert 149 * USD < scene.sheet.quotes[0].units_for(10**9) < 150 * USD


@pytest.fixture
async def hedged(scene, trader):
    """A scene in which the chain's token equals XOM, whose book the trader makes at 2 USD."""
    coin, token = scene.listed.assets
    scene.listed = replace(scene.listed, assets=(coin, replace(token, token="XOM")))
    scene.node.deposit(trader.address, XOM=1_000, USD=2_000)
    await trader.confirm(await trader.buy("XOM-USD", 1_000, "1.99"))
    await trader.confirm(await trader.sell("XOM-USD", 1_000, "2.01"))
    await scene.start()
    yield scene
    await trader.confirm(await trader.cancel_all())


@pytest.mark.parametrize("direction", sized(["deposit"], ["deposit", "withdrawal"]))
async def test_a_swap_of_different_assets_is_hedged_once_it_is_certain(hedged, trader, direction):
    account, solver = hedged.account, hedged.solver
    hedged.fund(trader.wallet)
    runners = await hedged.begin(trader, direction)
    await solver.settle()
    assert await account.fills("XOM-USD") == []
    [swap] = solver.ledger.open_swaps().values()
    await finish(*runners)
    async with trio.open_nursery() as nursery:
        nursery.start_soon(solver.settle)
        nursery.start_soon(solver.settle)
    assert len(await account.fills("XOM-USD")) == len(hedged.said("hedged")) == 1
    gained = (await account.account(account.address)).free(1) / USD - 10_000 - swap.cost
    assert gained > 0.3
    assert solver.ledger.totals() == (1, 0, 0, pytest.approx(gained, abs=0.03))  # a lot


@pytest.mark.long
async def test_a_hedge_without_a_known_outcome_is_not_repeated(hedged, trader, monkeypatch):
    async def trade(*_):
        raise trio.TooSlowError

    await finish(*await hedged.begin(trader))
    with monkeypatch.context() as patch:
        patch.setattr(Hedge, "trade", trade)
        await hedged.solver.settle()
    await (await hedged.start()).settle()
    assert await hedged.account.fills("XOM-USD") == []
    assert hedged.solver.ledger.totals().unhedged == len(hedged.said("unhedged")) == 1


@pytest.mark.long
async def test_a_deposit_that_was_taken_unpaid_is_not_hedged(hedged, trader):
    solver = await hedged.start(turn_ms=60_000)
    hedged.fund(trader.wallet)
    depositor, _ = await hedged.begin(trader, "deposit")
    hedged.node.advance(90, step=30)
    take = KeyShare(trader.network, trader.wallet.evm, depositor.terms).take()
    await trader.confirm(await trader.batch([take]))
    await solver.settle()
    assert (len(hedged.said("missed")), await hedged.account.fills("XOM-USD")) == (1, [])


@pytest.mark.long
async def test_a_quote_does_not_hold_after_the_market_has_moved(hedged, trader):
    await trader.confirm(await trader.cancel_all())
    with pytest.raises(PairUnpriced):
        await Quoter(hedged.account, hedged.solver.settings).read(hedged.solver.pairs[0])
    await trader.confirm(await trader.buy("XOM-USD", 1_000, "2.04"))
    await trader.confirm(await trader.sell("XOM-USD", 1_000, "2.06"))
    assert await hedged.answer(trader.wallet) == "price"
    assert "has moved" in hedged.said("refused")[0].text


async def test_a_trader_is_reminded_when_late_and_before_the_turn_ends(scene, trader, tmp_path):
    solver, counts = await scene.start(turn_ms=200_000), []
    await scene.begin(trader)
    for seconds in 60, 360, 60, 300:
        scene.node.advance(seconds, step=60)
        await solver.remind()
        counts.append(len(scene.said("reminded")))
    assert counts == [0, 1, 1, 2], scene.said("error")
    async with trader.private(tmp_path / "trader.private") as private:
        messages = await private.history(f"@0x{scene.account.address.hex()}")
    assert ["outcry crosschain resume" in one.body.text for one in messages] == [True, True]
