"""Chainlink's feeds on the embedded chain, whose endpoint has a provider's limits."""

import pytest
import trio

from outcry.devnet.outside.chain import DevChain
from outcry.exchange import BlockInput, Exchange
from outcry.features.perpetuals.cli import doctor
from outcry.features.perpetuals.service.oracle.chain.reader import BLOCK_AGE_S_MAX
from outcry.features.perpetuals.service.oracle.median import fresh_quotes
from outcry.features.perpetuals.service.oracle.reporting import PriceReporter
from outcry.primitives.evm.calldata import calldata
from outcry.primitives.prices import Price, decode_prices
from outcry.routing.chain import ContractCall
from outcry.settlement.endpoints import Endpoints
from outcry.settlement.evm import local_chain
from tests.node.oracle.configured import GENESIS_MS, genesis_on
from tests.node.oracle.contracts import config_of, feed, new_feed, opened, polled, time_s

pytestmark = pytest.mark.long


@pytest.fixture(scope="module")
def chain(tmp_path_factory):
    with local_chain(tmp_path_factory.mktemp("evm")) as url, DevChain(url) as started:
        yield started


@pytest.fixture(scope="module")
def btc(chain):
    return feed("BTC", new_feed(chain, 54_000), heartbeat_s=86_400)


def update(chain, address, answer, age_s=0):
    at_s = 0 if age_s is None else time_s(chain) - age_s
    chain.transact(ContractCall(address, calldata("update(int256,uint256)", answer, at_s)))


def test_prices_are_converted_through_their_quote_into_the_stablecoin(chain, tmp_path, btc):
    eth = feed("ETH", new_feed(chain, 0.0625, 18), quote="BTC")
    lines = btc, eth, feed("USDC", usdc := new_feed(chain, 0.9))
    source = polled(chain, tmp_path, *lines, coin="USDC")
    assert source.prices == {"BTC": 60_000, "ETH": 3_750, "USDC": 1}
    update(chain, usdc, 0)
    source = polled(chain, tmp_path, *lines, coin="USDC")
    assert not source.prices
    assert "needs the price of USDC" in source.trouble


@pytest.mark.parametrize(
    ("answer", "age_s", "trouble"),
    [
        (-1, 0, "not above 0"),
        (3_000, 3_721, "beyond heartbeat_s"),
        (3_000, None, "no valid time"),
        (3_000, -9_000, "no valid time"),
        (321, 0, "near the lowest"),
        (30_000, 0, "the highest"),
    ],
)
def test_a_bad_answer_ends_only_its_own_price(chain, tmp_path, btc, answer, age_s, trouble):
    with opened(chain, tmp_path, btc, feed("ETH", eth := new_feed(chain, 3_000, 0))) as prices:
        [source] = prices.sources
        prices.poll()
        assert source.prices["ETH"] == 3_000
        update(chain, eth, answer, age_s)
        prices.poll()
    assert source.prices == {"BTC": 54_000}
    assert trouble in source.trouble
    assert (source.trouble_with("BTC"), source.trouble_with("ETH")) == ("", source.trouble)


def test_a_new_aggregator_brings_its_decimals_at_once(chain, tmp_path):
    with opened(chain, tmp_path, feed("ETH", proxy := new_feed(chain, 3_000))) as prices:
        prices.poll()
        chain.transact(
            ContractCall(proxy, calldata("upgrade(address)", new_feed(chain, 3_000, 18)))
        )
        update(chain, proxy, 3_001 * 10**18)
        prices.poll()
    assert prices.sources[0].prices == {"ETH": 3_001}


@pytest.mark.parametrize(
    ("status", "age_s", "trouble"),
    [(1, 9_000, "is down"), (0, 10, "grace period"), (0, None, "not initialised"), (0, 10**7, "")],
)
def test_prices_need_a_sequencer_that_has_been_up(chain, tmp_path, btc, status, age_s, trouble):
    update(chain, uptime := new_feed(chain, 0), status, age_s)
    source = polled(chain, tmp_path, btc, f'sequencer = "0x{uptime.hex()}"')
    assert trouble in source.trouble
    assert bool(source.prices) != bool(trouble)


def test_an_endpoint_of_another_chain_gives_no_price(chain, tmp_path, btc):
    source = polled(chain, tmp_path, btc, chain_id=1)
    assert (source.prices, source.trouble) == ({}, "the endpoint serves another chain (E702)")


def test_prices_outlast_a_lagging_endpoint_only_while_their_block_is_new(chain, tmp_path, btc):
    lag_s = 0
    with opened(chain, tmp_path, btc, now_ms=lambda: 1_000 * (time_s(chain) + lag_s)) as prices:
        prices.poll()
        until_ms, lag_s = 1_000 * (prices.time_s + BLOCK_AGE_S_MAX), BLOCK_AGE_S_MAX + 1
        prices.poll()
    assert "behind this machine's clock" in prices.sources[0].trouble
    assert fresh_quotes(prices.sources, "BTC", until_ms)
    assert not fresh_quotes(prices.sources, "BTC", until_ms + 4_000)


def test_an_earlier_block_is_not_read(chain, tmp_path, btc):
    with opened(chain, tmp_path, btc) as prices:
        prices.time_s = time_s(chain) + 9_000
        prices.poll()
    assert "gone back" in prices.sources[0].trouble


@pytest.mark.parametrize("method", ["eth_getBlockByNumber", "eth_call"])
@pytest.mark.parametrize(
    "result", [None, {}, "0x", "0xzz", "0x" + "ff" * 96, "0x" + f"{32:064x}" * 9]
)
def test_a_malformed_result_gives_no_price(chain, tmp_path, btc, monkeypatch, method, result):
    honest = Endpoints.make_request

    def answer(own, asked, params):
        return {"result": result} if asked == method else honest(own, asked, params)

    monkeypatch.setattr(Endpoints, "make_request", answer)
    source = polled(chain, tmp_path, btc)
    assert not source.prices
    assert "the endpoint" in source.trouble


def test_the_doctor_shows_each_price_and_each_trouble(chain, tmp_path, btc, monkeypatch):
    monkeypatch.setattr(doctor.Clock, "now_ms", lambda _: 1_000 * time_s(chain))
    config = config_of(tmp_path, [chain.url], btc, feed("ETH", b"x" * 20))
    _, good, bad = map(repr, doctor.check_oracle(config, genesis_on(chain.chain_id)))
    assert "BTC 54000" in good
    assert "ETH: its address has no feed" in bad


async def test_a_validator_reports_a_feed_only_while_its_market_is_slow(chain, tmp_path, btc):
    genesis, config = genesis_on(chain.chain_id), config_of(tmp_path, [chain.url], btc)
    exchange = Exchange(genesis.exchange, genesis.network_id())
    exchange.apply(BlockInput(1, GENESIS_MS, ()))
    reporter = PriceReporter(config, genesis, exchange, bool, lambda: 1_000 * time_s(chain))
    began_ms = 1_000 * time_s(chain)
    async with trio.open_nursery() as nursery:
        nursery.start_soon(reporter.run, lambda _: None)
        while "not been read" in (trouble := reporter.sources()[0].trouble):
            await trio.sleep(0.05)
        nursery.cancel_scope.cancel()
    assert "only for a slow index" in trouble
    slow = next(one for one in exchange.perpetuals.parameters() if one.name == "slow_index")
    slow.apply(1)
    assert decode_prices(reporter.report(began_ms).report) == [Price(1, 540_000, 0, 1)]
    assert reporter.sources()[0].prices == {"BTC-PERP": 540_000}
    slow.apply(0)
    assert reporter.report(began_ms).report == b""
