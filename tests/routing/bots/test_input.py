"""Bots' files and portfolios' weights, as people write them."""

from fractions import Fraction

import pytest

from outcry.routing.bots.faults import InvalidBotFile, InvalidWeights
from outcry.routing.bots.settings import load_bot
from outcry.routing.portfolio import read_weights
from outcry.routing.tokens import ChainToken, TokenList
from tests.routing.bots.harness import EXAMPLES

TREND = EXAMPLES / "trend.toml"
TOKENS = TokenList(ChainToken(name, name.encode(), 6) for name in ("USD", "ETH"))


@pytest.mark.parametrize("encoding", ["utf-8-sig", "utf-16", "cp1252"])
def test_a_file_from_windows_is_the_same_bot(tmp_path, encoding):
    text = "# café\n" + TREND.read_text().replace("fast = 5", 'fast = "5"')
    (path := tmp_path / "bot.toml").write_text(text, encoding, newline="\r\n")
    assert load_bot(path) == load_bot(TREND)


@pytest.mark.parametrize(
    ("right", "wrong", "sentence"),
    [
        ('"trend"', '"grid"', 'line 2: strategy has to be .*"market-making"'),
        ('"trend"', "trend", "line 2.*in quotes"),
        ("strategy", "#", "strategy is missing"),
        ("loss_max", "#", "loss_max is missing"),
        ("loss_max", "los_max", "line 6: .*write loss_max"),
        ("size = 20", "size = true", "line 4: size has to be a number above 0"),
        ("0.05", "0,05", "write a point"),
        ("0.05", '"5%"', "line 9: .*without %"),
        ("0.05", "nan", "from 0 to 20"),
        ("fast = 5", "fast = 20", "make fast the smaller"),
    ],
)
def test_a_wrong_file_is_refused_with_its_cause(tmp_path, right, wrong, sentence):
    (path := tmp_path / "bot.toml").write_text(TREND.read_text().replace(right, wrong))
    with pytest.raises(InvalidBotFile, match=sentence):
        load_bot(path)


@pytest.mark.parametrize(
    "text", ["ETH=62.5 USD=37.5", "eth = 62.5%, usd:37.5 %", "ETH=62,5,USD=37,5"]
)
def test_weights_can_be_written_in_several_ways(text):
    assert list(read_weights(text, TOKENS).values()) == [Fraction(5, 8), Fraction(3, 8)]


@pytest.mark.parametrize(
    "text", ["", "ETH 60 USD 40", "ETH=100", "ETH=50 eth=50", "ETH=0.6 USD=0.4", "ETH=-5 USD=105"]
)
def test_wrong_weights_are_refused(text):
    with pytest.raises(InvalidWeights):
        read_weights(text, TOKENS)
