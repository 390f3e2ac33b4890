"""Amounts are converted to and from text exactly."""

from decimal import localcontext

import pytest
from hypothesis import given
from hypothesis import strategies as st

from outcry.primitives.amounts import UINT256_MAX, format_units, parse_units
from outcry.primitives.codec import Malformed


@given(st.integers(0, UINT256_MAX), st.integers(0, 255))
def test_parsing_is_the_inverse_of_formatting_at_any_precision(units, decimals):
    with localcontext(prec=3):
        assert parse_units(format_units(units, decimals), decimals, UINT256_MAX) == units


@pytest.mark.parametrize(
    ("units", "decimals", "text"),
    [(0, 6, "0"), (100, 0, "100"), (10**8, 6, "100"), (1, 9, "0.000000001"), (-15, 1, "-1.5")],
)
def test_text_has_no_exponent_and_no_trailing_zeros(units, decimals, text):
    assert format_units(units, decimals) == text


@pytest.mark.parametrize(
    "text", ["", "nan", "snan", "inf", "-1", "0.001", "1." + "0" * 40 + "1", "1e-999999999999"]
)
def test_an_amount_that_is_not_a_whole_number_of_units_is_refused(text):
    with pytest.raises(Malformed, match="at most 2 decimals"):
        parse_units(text, 2)


@pytest.mark.parametrize("text", ["10.01", "1e999999999999"])
def test_an_amount_that_is_too_large_is_refused_with_the_limit(text):
    with pytest.raises(Malformed, match=r"give at most 10$"):
        parse_units(text, 2, units_max=1_000)


def test_the_advice_for_a_token_without_decimals_is_a_whole_number():
    with pytest.raises(Malformed, match=r"such as 12$"):
        parse_units("12.5", 0)
