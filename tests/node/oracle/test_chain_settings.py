"""The settings and the arithmetic of sources on the chain. Nothing is contacted."""

import re

import pytest

from outcry.features.perpetuals.service.oracle.chain.contracts import NoPrice, means
from outcry.node.faults import ConfigInvalid
from tests.manual.pages import PAGES
from tests.node.oracle.configured import chosen

FEED = f'address = "0x{"22" * 20}", heartbeat_s = 60'
BASE = 8_453


def test_the_example_of_the_manual_needs_no_exchange(tmp_path):
    example = re.search(r"```toml\n\[oracle\](.*?)```", PAGES["docs/feeds/chain-prices.md"], re.S)
    found = chosen(tmp_path, example[1], chain_id=BASE)
    assert [source.name for source in found.outside] == ["chainlink", "uniswap"]
    assert (found.warnings, found.terms_notice) == ((), "")


def test_a_rollup_without_an_uptime_feed_gets_a_warning(tmp_path):
    [warning] = chosen(tmp_path, f"chainlink.BTC = {{ {FEED} }}", chain_id=BASE).warnings
    assert "set sequencer" in warning


@pytest.mark.parametrize(
    ("lines", "words"),
    [
        (f'chainlink.BTC = {{ {FEED}, quote = "ETH" }}', "dollar feed of ETH"),
        (f'chainlink.BTC = {{ {FEED}, quote = "BTC" }}', "dollar feed of BTC"),
        (f'chainlink.BTC = {{ {FEED} }}\nstablecoin = "DAI"', "dollar feed of DAI"),
        (f"chainlink.btc = {{ {FEED} }}", "in capitals"),
        ('chainlink.BTC = { address = "0x22", heartbeat_s = 60 }', "40 hex digits"),
        (f"uniswap.BTC = {{ {FEED} }}", "heartbeat_s"),
    ],
)
def test_a_wrong_entry_is_refused(tmp_path, lines, words):
    with pytest.raises(ConfigInvalid, match=words):
        chosen(tmp_path, lines)


def sums(ticks, inverses):
    return [64, 160, 2, *(tick % 2**256 for tick in ticks), 2, *inverses]


@pytest.mark.parametrize(
    ("ticks", "mean"), [((0, 61), 1), ((0, -60), -1), ((0, -61), -2), ((2**55 - 60, -(2**55)), 1)]
)
def test_means_are_rounded_down_and_survive_an_overflow(ticks, mean):
    assert means(sums(ticks, (2**160 - 2**128, 2**128)), 60) == (mean, 30)


@pytest.mark.parametrize("answer", [[7], sums((0, 2**50), (0, 1)), sums((0, 0), (1, 1))])
def test_impossible_observations_are_no_price(answer):
    with pytest.raises(NoPrice):
        means(answer, 60)
