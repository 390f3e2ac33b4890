"""A validator reports the median of enough fresh quotes, or nothing."""

from fractions import Fraction
from math import ceil
from statistics import median

import pytest
from hypothesis import given
from hypothesis import strategies as st

from outcry.features.perpetuals.rules import oracle
from outcry.features.perpetuals.service.oracle.median import (
    QUOTE_AGE_MS_MAX,
    RecordedQuote,
    price_of,
)
from outcry.features.perpetuals.service.oracle.source import Quote
from outcry.primitives import codec
from outcry.primitives.prices import Price, PriceReport, decode_prices

NOW_MS, MARKET, TICK = 100_000, 7, Fraction(1, 10)


def quotes(*prices, kind="exchange", age_ms=0):
    return [(kind, Quote(Fraction(price), NOW_MS - age_ms)) for price in prices]


def reported(found, *, is_development=False):
    return price_of(MARKET, TICK, found, NOW_MS, is_development=is_development)


def test_the_price_is_the_median_in_ticks_and_the_spread_the_median_distance_from_it():
    assert reported(quotes(990, 1_000, 1_002, 1_005, 997)) == Price(MARKET, 10_000, 3_000, 5)


def test_of_an_even_number_the_middle_two_are_averaged_and_the_spread_is_rounded_up():
    assert reported(quotes(1, "299.93", "300.21", 900)).ticks == 3_001
    assert reported(quotes(299, 300, 302)).spread_ppm == 3_334


def test_two_sources_are_too_few():
    assert reported(quotes(1_000, 1_000)) is None
    assert reported(quotes(1_000, 1_000), is_development=True) is None
    assert reported([]) is None


@pytest.mark.parametrize("sign", [1, -1])
def test_a_quote_counts_for_three_seconds(sign):
    others = quotes(1_000, 1_000)
    assert reported(others + quotes(1_000, age_ms=sign * 3_000)).sources == 3
    assert reported(others + quotes(1_000, age_ms=sign * 3_001)) is None


def test_the_own_book_is_never_one_of_fewer_than_four():
    own = quotes(5_000, kind="own book")
    assert reported(quotes(1_000, 1_000) + own) is None
    assert reported(quotes(1_000, 1_000, 1_000) + own) == Price(MARKET, 10_000, 0, 4)
    simulated = quotes(1_000, kind="simulated")
    assert reported(simulated + own, is_development=True) == Price(MARKET, 10_000, 0, 1)


def test_a_simulated_source_suffices_on_a_development_chain_and_counts_nowhere_else():
    assert reported(quotes(1_000, kind="simulated"), is_development=True).sources == 1
    assert reported(quotes(1_000, 1_000, 1_000, kind="simulated")) is None


def test_a_recorded_spread_is_reported():
    found = [("simulated", RecordedQuote(Fraction(1_000), NOW_MS, 250))]
    assert reported(found, is_development=True).spread_ppm == 250


def test_validator_and_exchange_want_the_same_of_a_report():
    assert QUOTE_AGE_MS_MAX == oracle.AGE_MS_MAX


@given(st.lists(st.integers(9_000, 11_000), min_size=2, max_size=7), st.data())
def test_a_minority_of_wrong_sources_leaves_the_price_among_the_right_ones(right, data):
    wrong = data.draw(st.lists(st.integers(0, 10**30), min_size=1, max_size=len(right) - 1))
    assert 10 * min(right) <= reported(quotes(*right, *wrong)).ticks <= 10 * max(right)


@given(st.lists(st.fractions(min_value=0, max_value=10**40), min_size=3, max_size=5))
def test_any_quotes_give_a_report_that_others_can_read(prices):
    price = reported(quotes(*prices))
    assert decode_prices(codec.encode(PriceReport([price]))) == [price]


@given(st.lists(st.fractions(1, 10**6, max_denominator=1_000), min_size=3, max_size=6))
def test_price_and_spread_are_those_of_exact_fractions(prices):
    middle = median(prices)
    spread_ppm = ceil(median(abs(price - middle) for price in prices) * 10**6 / middle)
    quotes = [("exchange", Quote(price, 0)) for price in prices]
    found = price_of(1, Fraction(1, 1_000), quotes, 0, is_development=False)
    assert found == Price(1, round(middle * 1_000), spread_ppm, len(prices))
