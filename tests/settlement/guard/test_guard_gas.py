"""The third vault costs at most a fifth more than the second."""

import pytest

from tests.settlement.guard import gas

pytestmark = pytest.mark.long

TOLERANCE = 0.005  # addresses and hashes have more zeros at one time than at another
RATIO_MAX = 1.2
SECOND_VAULT = {  # with a window, and without one
    "rollup block, 4 signers": (319_440, 274_843),
    "rollup block, 16 signers": (359_736, 315_139),
    "rollup block, 32 signers": (413_448, 368_851),
    "first `claim`, final": (77_672, 73_340),
    "later `claim`, final": (60_582, 56_250),
    "`claim_all` of 1, final": (106_507, 102_175),
    "`claim_all` of 64, final": (1_083_898, 1_079_566),
    "first `claim`, early": (77_672, 73_340),
    "later `claim`, early": (60_582, 56_250),
    "`claim_all` of 1, early": (106_507, 102_175),
    "`claim_all` of 64, early": (1_083_898, 1_079_566),
}


@pytest.fixture(scope="module")
def compared():
    return gas.compared()


def test_no_call_costs_a_fifth_more_than_in_the_second_vault_with_a_window(compared):
    assert [call for call, (new, old, _) in compared.items() if new > RATIO_MAX * old] == []


def test_only_single_early_claims_cost_a_fifth_more_than_without_a_window(compared):
    above = [call for call, (new, _, old) in compared.items() if new > RATIO_MAX * old]
    assert above == ["first `claim`, early", "later `claim`, early"]


def test_the_second_vault_costs_what_was_measured(compared):
    found = {call: tuple(old) for call, (_, *old) in compared.items()}
    assert found == {call: pytest.approx(old, rel=TOLERANCE) for call, old in SECOND_VAULT.items()}
