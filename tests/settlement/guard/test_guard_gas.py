"""The third vault costs what its page says, and at most a fifth more than the second."""

import re

import pytest

from tests.settlement.conftest import ROOT
from tests.settlement.guard import gas
from tests.settlement.vault.test_vault_gas import TOLERANCE

pytestmark = pytest.mark.long

PAGE = ROOT / "docs" / "internals" / "guard-gas.md"
RATIO_MAX = 1.2


@pytest.fixture(scope="module")
def compared():
    return gas.compared()


def test_no_call_costs_a_fifth_more_than_in_the_second_vault_with_a_window(compared):
    assert [call for call, (new, old, _) in compared.items() if new > RATIO_MAX * old] == []


def test_only_single_early_claims_cost_a_fifth_more_than_without_a_window(compared):
    above = [call for call, (new, _, old) in compared.items() if new > RATIO_MAX * old]
    assert above == ["first `claim`, early", "later `claim`, early"]


def test_calls_cost_what_the_page_says(compared):
    found = gas.further() | {call: new for call, (new, *_) in compared.items()}
    rows = re.findall(r"^\| ([^|]+) \| ([\d,]+) \|$", PAGE.read_text(), re.MULTILINE)
    told = {call: int(cell.replace(",", "")) for call, cell in rows}
    assert found == pytest.approx(told, rel=TOLERANCE)
