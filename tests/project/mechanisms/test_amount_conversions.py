"""Only `primitives.amounts` converts units to whole tokens."""

import re

import pytest

from tests.test_tidy import PACKAGE, PRODUCT

pytestmark = pytest.mark.lint

CONVERSION = re.compile(r"\.scaleb\(-|\}e-\{|divmod\([^\n]*10 ?\*\* ?[\w.]*decimals|MAX_PREC")
ALLOWED = [
    "cli/exits/exit_alone.py",  # runs without Outcry
    "features/crosschain/types/terms.py",  # owners sign this text, so it never changes
    "primitives/amounts.py",
]


def test_amounts_are_converted_in_one_place():
    found = [str(path) for path in PRODUCT if CONVERSION.search((PACKAGE / path).read_text())]
    assert found == ALLOWED, "use format_units, parse_units or to_tokens"


@pytest.mark.parametrize(
    "copy",
    ["Decimal(units).scaleb(-6)", 'f"{units}e-{decimals}"', "divmod(units, 10**token.decimals)"],
)
def test_a_copy_is_found(copy):
    assert CONVERSION.search(copy)
