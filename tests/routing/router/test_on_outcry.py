"""Outcry as a venue, on a node in this process."""

from contextlib import asynccontextmanager
from dataclasses import replace
from itertools import count
from types import SimpleNamespace

import pytest
import trio

from outcry.client import Trader, Wallet
from outcry.client.envelopes.nonces import Nonces
from outcry.client.envelopes.submission import SIGN_ATTEMPTS_MAX
from outcry.client.faults import NodeUnreachable, OutcomeUnknown, RefusedByNode
from outcry.client.store import RecordStore
from outcry.routing import faults
from outcry.routing.execution import on_outcry
from outcry.routing.execution.on_outcry import OutcryExecutor
from outcry.routing.execution.place import PartContext
from outcry.routing.execution.swap import SwapPart
from outcry.routing.intent import Intent, SwapOrder
from outcry.routing.price_check import check_swap
from outcry.routing.router.search import SplitRouter
from outcry.routing.settings import RoutingSettings
from outcry.routing.tokens import ChainToken, TokenList
from outcry.routing.venues import outcry as venue_module
from outcry.routing.venues.outcry import OutcryVenue, with_room
from outcry.routing.venues.uniswap_v2 import ProductPool
from outcry.testing import local_node
from tests.client.envelopes.test_payments import showing_outcome
from tests.client.terms.trusting import accept_any
from tests.lying.messages import answer
from tests.lying.proxy import LyingNode, honest
from tests.sizes import sample, sized

ONE, DOLLAR, LOT, GAS_MAX = 10**18, 10**6, 10**16, 4_000_000


@pytest.fixture(scope="module")
def node():
    """XOM has a book, and ETH a pool."""

    async def provide():
        async with Trader.connect(node.url, node.wallet(USD=10**7, XOM=10**7, ETH=1_000)) as maker:
            await maker.confirm(await maker.authorize())
            for bid, ask in ("0.999", "1.001"), ("0.99", "1.01"):
                await maker.confirm(await maker.buy("XOM-USD", 5_000, bid))
                await maker.confirm(await maker.sell("XOM-USD", 5_000, ask))
            steps = {"price_step": "0.1", "size_step": "0.0001"}
            await maker.confirm(await maker.listings.open_market("ETH-USD", **steps))
            await maker.markets()
            deposit = {"ETH": 30, "USD": 90_000}
            plan = await maker.liquidity.plan("ETH-USD", 2_000, 4_500, deposit, price=3_000)
            await maker.confirm(await maker.liquidity.add(plan))

    with local_node() as node:
        trio.run(provide)
        yield node


class Program:
    """One run of a trader's program."""

    def __init__(self, trader, folder):
        settings = RoutingSettings(
            chain_id=trader.genesis.exchange.chain_id, endpoints=(), coin="GAS"
        )
        self.trader, self.tokens = trader, TokenList.load(settings, trader)
        self.xom, self.usd = map(self.tokens.find, ("XOM", "USD"))
        self.venue = OutcryVenue(trader, self.tokens)
        self.executor = OutcryExecutor(self.venue, RecordStore(folder))

    def context(self, key="swap/1", order=None):
        part = SwapPart(key, "outcry", order or SwapOrder(self.xom, self.usd, ONE, 1))
        return PartContext(None, part, lambda: None, lambda _: None)

    def intercept(self, hook):
        """Call `hook(method)` before each request, and `hook("answer")` after it."""
        ask = self.trader._nodes.ask

        async def intercepted(method, *arguments, **options):
            await hook(method)
            answer = await ask(method, *arguments, **options)
            await hook("answer")
            return answer

        self.trader._nodes.ask = intercepted

    async def is_killed(self, context, when):
        async def kill(step):
            if when(step):
                scope.cancel()
                await trio.lowlevel.checkpoint()

        self.intercept(kill)
        with trio.CancelScope() as scope:
            await self.executor.trade(context)
        return scope.cancelled_caught


@pytest.fixture
def start(node, tmp_path):
    """Starts programs of one wallet, which has 8,000 XOM and USD."""
    wallet, runs = node.wallet(XOM=8_000, USD=8_000, ETH=2), count()

    @asynccontextmanager
    async def start():
        async with Trader.connect(node.url, wallet, approve_terms=accept_any) as trader:
            if not next(runs):
                await trader.confirm(await trader.authorize())
            yield Program(trader, tmp_path)

    return start


async def signed_but_unsent(start):
    async with start() as program:
        context = program.context()
        assert await program.is_killed(context, lambda step: step == "POST")
        assert program.executor.has_signed(context.part)
        return context


@pytest.mark.exhaustive
@pytest.mark.parametrize("is_exact_output", [False, True])
async def test_a_fill_is_its_quote_and_the_change_of_balances(start, is_exact_output):
    async with start() as program:
        for symbols in ("XOM", "USD"), ("USD", "ETH"), ("ETH", "XOM"):
            sell, buy = pair = list(map(program.tokens.find, symbols))
            exact, router = pair[is_exact_output], SplitRouter([await program.venue.pool(*pair)])
            amount = exact.units("0.012345" if exact.symbol == "ETH" else "12.345") + 1
            search = router.buy if is_exact_output else router.sell
            route = search(sell.address, buy.address, amount, 1, GAS_MAX)
            amounts = (amount, route.sold) if is_exact_output else (route.sold, route.bought)
            order = SwapOrder(sell, buy, *amounts, is_exact_output)
            before = [await program.venue.free(token) for token in pair]
            fill = await program.executor.trade(program.context(sell.symbol, order))
            after = [await program.venue.free(token) for token in pair]
            assert (fill.sold, fill.bought) == (before[0] - after[0], after[1] - before[1])
            assert (fill.sold, route.gas) == (route.sold, 0)
            assert order.bought_min <= fill.bought <= route.bought


@pytest.mark.parametrize(("buy", "price"), sample([("USD", DOLLAR), ("ETH", ONE // 3_000)], 1))
@pytest.mark.long
async def test_a_split_has_whole_lots_within_the_funds_and_no_other_is_better(start, buy, price):
    async with start() as program:
        pool = await program.venue.pool(program.xom, program.tokens.find(buy))
    outside = ProductPool("v2", bytes(20), pool.tokens, (300_000 * ONE, 300_000 * price))
    for amount in 6_000 * ONE + 7, 9_000 * ONE + 7, 50_000 * ONE + 7:
        route = SplitRouter([outside, pool]).sell(*pool.tokens, amount, 0, GAS_MAX)
        parts = range(0, min(amount, pool.funds + 1), 200 * ONE)
        best = max(pool.quote(0, part) + outside.quote(0, amount - part) for part in parts)
        assert (route.sold, route.on_outcry.sold % LOT) == (amount, 0)
        assert 0 < route.on_outcry.sold <= 8_000 * ONE
        assert route.bought >= 0.9999 * best
        back = SplitRouter([outside, pool]).buy(*pool.tokens, route.bought, 0, GAS_MAX)
        assert back.sold == pytest.approx(amount, rel=1e-4)


async def test_all_funds_can_be_sold_but_an_exact_output_leaves_room_for_slippage(start):
    async with start() as program:
        pool = await program.venue.pool(program.xom, program.usd)
    route = SplitRouter([pool]).sell(*pool.tokens, 8_000 * ONE, 0, GAS_MAX)
    assert SplitRouter([pool]).sell(*pool.tokens, route.sold + LOT, 0, GAS_MAX) is None
    terms = Intent(1, "XOM", "USD", exact_output=True, slippage_percent=1).terms(program.tokens)
    router = SplitRouter([with_room(pool, terms)])
    assert router.buy(*pool.tokens, route.bought * 989 // 1_000, 0, GAS_MAX)
    assert not router.buy(*pool.tokens, route.bought * 991 // 1_000, 0, GAS_MAX)


async def test_no_route_passes_tokens_between_outcry_and_the_chain(start):
    async with start() as program:
        pool = await program.venue.pool(program.xom, program.usd)
    onward = ProductPool("v2", bytes(20), (pool.tokens[1], b"t" * 20), (ONE, ONE))
    assert SplitRouter([pool, onward]).sell(pool.tokens[0], b"t" * 20, ONE, 0, GAS_MAX) is None


async def test_a_wallet_without_an_account_gets_a_price_and_no_route(node, tmp_path):
    async with Trader.connect(node.url, Wallet.create()) as trader:
        program = Program(trader, tmp_path)
        pool = await program.venue.pool(program.xom, program.usd)
    assert SplitRouter([pool]).price(*pool.tokens) * ONE == pytest.approx(0.999 * DOLLAR)
    assert SplitRouter([pool]).sell(*pool.tokens, ONE, 0, GAS_MAX) is None


@pytest.mark.parametrize("rows", [2, 500])
@pytest.mark.long
async def test_the_volume_counts_trades_or_else_candles(start, node, monkeypatch, rows):
    monkeypatch.setattr(venue_module, "VOLUME_ROWS_MAX", rows)
    node.advance(120, step=120)
    async with start() as program:
        for key in "abc":
            await program.executor.trade(program.context(key))
        since_s = node.time_ms / 1000 - 10
        assert await program.venue.volume([], program.xom.address, since_s, None) == 3 * ONE


@pytest.mark.long
async def test_a_part_trades_once_wherever_its_program_is_killed(start):
    for traded, last in enumerate(count(step=sized(3, 1)), 1):
        async with start() as program:
            context, steps = program.context(f"swap/{last}"), iter(range(last, -999, -1))
            is_killed = await program.is_killed(context, lambda _, left=steps: not next(left))
        async with start() as program:
            assert (await program.executor.trade(context)).sold == ONE
            assert await program.venue.free(program.xom) == (8_000 - traded) * ONE
        if not is_killed:
            break
    assert last > 10


async def test_an_unsent_envelope_of_a_stopped_swap_can_never_trade(start, tmp_path):
    def stopped():
        raise faults.SwapEnding("stopped")

    context = await signed_but_unsent(start)
    async with start() as program:
        for one in replace(context, check=stopped), context:
            with pytest.raises(faults.TradeFailed, match="taken its nonce"):
                await program.executor.trade(one)
        signed = RecordStore(tmp_path).get("envelopes/swap/1", on_outcry.SignedConversion)
        assert (await program.trader.send_many([signed.wire]))[0].code == "E104"


@pytest.mark.long
async def test_an_expired_envelope_has_failed(start, node, monkeypatch):
    monkeypatch.setattr(on_outcry, "LIFETIME_BLOCKS", 2)
    context = await signed_but_unsent(start)
    node.advance(4)
    async with start() as program:
        with pytest.raises(faults.TradeFailed, match="expired"):
            await program.executor.trade(context)


@pytest.mark.long
async def test_a_proof_from_before_a_deposit_does_not_make_a_trade_look_failed(node, tmp_path):
    wallet = node.wallet(XOM=10)
    async with Trader.connect(node.url, wallet) as trader:
        await trader.confirm(await trader.authorize())
    path, lie = f"/v1/accounts/{wallet.address}/signed-proof", {"rejections": [[0, "E105"]]}
    with LyingNode(node) as liar:
        old = [answer(liar.truth(path))]
        node.deposit(wallet.address, XOM=1)
        rejecting = showing_outcome(**lie)
        liar.script = lambda one: old.pop() if old and one.path == path else rejecting(one)
        async with Trader.connect(liar.url, wallet) as trader:
            program = Program(trader, tmp_path)
            with pytest.raises(OutcomeUnknown):
                await program.executor.trade(program.context())
    assert not old


@pytest.mark.long
async def test_a_part_has_not_expired_while_an_earlier_signature_lives(node, tmp_path, monkeypatch):
    """The node keeps a signature with a long life, and has the later ones signed as expired."""

    def script(request):
        if request.path == "/v1/status":
            return answer(request.forward().json() | {"height": 0 if posted else node.height + 500})
        posted.extend(request.envelopes)
        if len(posted) > SIGN_ATTEMPTS_MAX + 2:  # the executor has looked at the proofs once
            liar.script = honest
            liar.deliver(posted[0])
        return request.denied("E103") if request.envelopes else None

    monkeypatch.setattr(on_outcry, "LIFETIME_BLOCKS", 2)
    wallet, posted = node.wallet(XOM=10), []
    async with Trader.connect(node.url, wallet) as trader:
        await trader.confirm(await trader.authorize())
    with LyingNode(node, script) as liar:
        async with Trader.connect(liar.url, wallet) as trader:
            program = Program(trader, tmp_path)
            with pytest.raises(OutcomeUnknown):
                await program.executor.trade(program.context())
            assert await program.venue.free(program.xom) == 9 * ONE


@pytest.mark.parametrize(("nonce", "reason"), [(5, "taken its nonce"), (6, "rejected")])
async def test_a_conversion_fails_if_an_order_takes_its_nonce_or_funds(
    start, monkeypatch, nonce, reason
):
    async def take(_):
        return nonces.pop(0)

    nonces = [5, nonce]
    monkeypatch.setattr(Nonces, "take", take)
    context = await signed_but_unsent(start)
    async with start() as program:
        await program.trader.confirm(await program.trader.sell("XOM-USD", 8_000, 2))
        with pytest.raises(faults.TradeFailed, match=reason):
            await program.executor.trade(context)


async def test_a_part_stays_open_for_another_account_and_without_a_node(
    start, tmp_path, monkeypatch
):
    async def fail(_):
        raise NodeUnreachable("the node", "down")

    monkeypatch.setattr(on_outcry, "PATIENCE_S", 0.02)
    context = await signed_but_unsent(start)
    async with start() as program:
        with pytest.raises(faults.INTERRUPTIONS, match="another network, account"):
            await Program(program.trader.subaccount(1), tmp_path).executor.trade(context)
        program.intercept(fail)
        with pytest.raises(faults.INTERRUPTIONS, match="still open"):
            await program.executor.trade(context)


@pytest.mark.parametrize(
    ("amounts", "fault"),
    [
        ((ONE, DOLLAR), faults.PriceBeyondLimit),
        ((20 * ONE, 1), faults.NoLiquidity),
        ((ONE, 1), RefusedByNode),  # the key is not authorized
    ],
)
async def test_a_part_that_cannot_trade_leaves_no_envelope(node, tmp_path, amounts, fault):
    async with Trader.connect(node.url, node.wallet(XOM=10)) as trader:
        program = Program(trader, tmp_path)
        context = program.context(order=SwapOrder(program.xom, program.usd, *amounts))
        with pytest.raises(fault):
            await program.executor.trade(context)
    assert not program.executor.has_signed(context.part)


@pytest.mark.long
@pytest.mark.outcry(vault=True)
@pytest.mark.parametrize("exact_output", [False, True])
async def test_a_swap_trades_on_the_chain_and_on_outcry(node_world, exact_output):
    node, alice = node_world.node, node_world.alice
    node.deposit(alice.account, XOM=3_000)
    async with (
        Trader.connect(node.url, node.wallet(USD=9_000)) as maker,
        Trader.connect(node.url, alice) as trader,
        node_world.routing(trader=trader) as routing,
    ):
        for one in maker, trader:
            await one.confirm(await one.authorize())
        await maker.confirm(await maker.buy("XOM-USD", 5_000, 1))
        quote = await routing.quote(Intent("5000.001", "XOM", "USD", exact_output=exact_output))
        swap = await routing.swap(quote)
    assert [fill.place for fill in swap.fills] == ["outcry", "chain"]
    assert (swap.state, swap.left, swap.shortfall_ppm) == ("filled", 0, 0)


async def test_a_swap_is_compared_with_the_index_of_its_contract_not_of_its_symbol(node, tmp_path):
    async with Trader.connect(node.url, node.wallet(USD=1)) as trader:
        program, checks = Program(trader, tmp_path), []
        for sell in program.tokens.find("ETH"), ChainToken("ETH", b"x" * 20, 18):
            terms = SimpleNamespace(sell=sell, buy=program.usd)
            route = SimpleNamespace(sold=sell.units(1), bought=40 * DOLLAR)
            swap = SimpleNamespace(terms=terms, route=route, impact_ppm=0)
            checks.append(await check_swap(trader, program.tokens, swap))
    assert [(one.has_index, one.loss) for one in checks] == [(True, 2_960), (False, 0)]
