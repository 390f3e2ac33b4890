"""Founders hear when a token is too coarse for the fees that they want."""

import msgspec
import pytest

from outcry.cli.doctor.fee_checks import check_fees
from outcry.exchange.types.genesis import Market, Token
from outcry.exchange.types.network import TokenContract
from tests.client.conftest import make_genesis


@pytest.fixture
def told():
    """What is said of a market for WIDE against FEW, by FEW's decimals here and on the chain."""

    def make(decimals, there, lot=10**6, ppm=2_000):
        genesis = make_genesis()
        exchange = msgspec.structs.replace(
            genesis.exchange,
            tokens=[Token("WIDE", 8), Token("FEW", decimals)],
            markets=[Market("WIDE-FEW", 0, 1, lot, 1, ppm, ppm)],
        )
        contracts = [
            TokenContract(bytes(19) + b"\x01", 1),
            TokenContract(bytes(19) + b"\x02", 10 ** (there - decimals)),
        ]
        genesis = msgspec.structs.replace(genesis, exchange=exchange, contracts=contracts)
        return [f"{item.what}; {item.advice}" for item in check_fees(genesis)]

    return make


def test_a_fee_that_would_be_a_whole_unit_is_told_with_what_would_do(told):
    fee = "in WIDE-FEW a trader who receives 1 FEW pays no fee, because 0.2% of that is below 0.01"
    assert told(2, 6) == [f"{fee}; set decimals of FEW to 3"]
    assert told(2, 2) == [f"{fee}; use another token: FEW has only 2 decimals on the chain"]


def test_lots_that_are_too_small_for_a_fee_are_told_of(told):
    (found,) = told(6, 6, lot=10)
    assert "who receives 0.0000001 WIDE pays no fee" in found
    assert "set lot to 0.000005 WIDE at least" in found


def test_usual_tokens_and_markets_without_fees_are_no_matter(told):
    assert told(6, 6) == []
    assert told(0, 0, lot=1, ppm=0) == []
