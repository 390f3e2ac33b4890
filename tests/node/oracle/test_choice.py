"""`[oracle]` says which sources a validator asks."""

import pytest

from outcry.consensus import upgrades
from outcry.exchange.types.genesis import DEVELOPMENT_CHAINS
from outcry.features.perpetuals.service.oracle.exchanges import EXCHANGES
from outcry.node.faults import ConfigInvalid
from tests.node.oracle.configured import REAL, chosen

THREE = 'source = ["Kraken", "gemini:http://127.0.0.1:1/KEY", "coinbase"]'


def test_consensus_and_exchange_mean_the_same_development_chains():
    assert upgrades.DEVELOPMENT_CHAINS == DEVELOPMENT_CHAINS


def test_on_a_real_chain_all_exchanges_and_the_own_book_are_asked(tmp_path):
    found = chosen(tmp_path, chain_id=REAL)
    assert [source.name for source in found.outside] == list(EXCHANGES)
    assert (found.has_own_book, found.warnings) == (True, ())


def test_on_a_development_chain_nobody_outside_is_asked(tmp_path):
    found = chosen(tmp_path)
    assert [source.kind for source in found.outside] == ["simulated"]
    assert (found.has_own_book, found.warnings) == (False, ())


def test_a_list_is_all_that_is_asked(tmp_path):
    found = chosen(tmp_path, THREE)
    assert [source.name for source in found.outside] == ["kraken", "gemini", "coinbase"]
    assert (found.has_own_book, found.warnings) == (False, ())


@pytest.mark.parametrize("source", ["walk:7", "replay:prices.csv"])
def test_a_real_chain_takes_no_simulated_source(tmp_path, source):
    with pytest.raises(ConfigInvalid, match="chain 1 is not a development chain; name exchanges"):
        chosen(tmp_path, f'source = "{source}"', chain_id=REAL)


@pytest.mark.parametrize(
    ("lines", "said"),
    [
        ('source = ["kraken", "kraken:http://127.0.0.1:1/KEY"]', "names kraken twice"),
        ('source = "kraken, gemini"', "each in quotes of its own"),
        ('source = "https://127.0.0.1/KEY"', "'https', which is not a source"),
        ('source = "kraken:127.0.0.1/KEY"', "no URL behind kraken"),
        ('source = "replay"', "without a file"),
        ('source = "replay:gone.csv"', "cannot read the prices in"),
        ('fault = "slow"', "oracle.fault"),
        ("noise_ppm = 1000000", "oracle.noise_ppm"),
    ],
)
def test_a_wrong_setting_is_refused_without_showing_a_key(tmp_path, lines, said):
    with pytest.raises(ConfigInvalid, match=said) as caught:
        chosen(tmp_path, lines)
    assert "KEY" not in str(caught.value)


@pytest.mark.parametrize(
    ("lines", "said"),
    [
        ('source = ["kraken", "gemini", "own-book"]', "needs 3 exchanges, and source under"),
        (
            'source = ["kraken", "coinbase", "cryptocom"]\nstablecoin = "USDC"',
            "prices in USDC need 2 exchanges that trade it against dollars; name more of bitfinex",
        ),
        ("source = []", "names 0; name more"),
        ("[timing]\nreport_idle_ms = 1501", "set report_idle_ms under [timing] to 1500"),
    ],
)
def test_settings_with_which_prices_would_not_count_get_a_warning(tmp_path, lines, said):
    (warning,) = chosen(tmp_path, lines, chain_id=REAL).warnings
    assert said in warning


def test_an_operator_is_told_of_the_terms_of_each_exchange_that_is_not_licensed(tmp_path):
    some = chosen(tmp_path, THREE + '\nlicensed = ["Kraken"]')
    assert some.terms_notice.startswith("the terms of gemini, coinbase may forbid")
    assert not chosen(tmp_path, f"licensed = {list(EXCHANGES)}", chain_id=REAL).terms_notice
    assert not chosen(tmp_path).terms_notice
