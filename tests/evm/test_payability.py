"""A simulated payment tells a frozen holder from a token with limits of its own."""

import pytest

from outcry.evm.payability import try_payment
from outcry.evm.steps import run_steps

TOKEN, VAULT, RECEIVER = (bytes([byte]) * 20 for byte in (1, 2, 3))
BALANCE_OF, FALSE = "0x70a08231", f"0x{0:064x}"


@pytest.mark.parametrize(
    ("held", "transfer", "is_frozen"),
    [
        pytest.param(9, lambda _: "0x", False, id="returns nothing"),
        pytest.param(9, lambda _: FALSE, True, id="returns false"),
        pytest.param(9, lambda _: None, True, id="reverts"),
        pytest.param(9, lambda amount: "0x" if amount > 5 else None, False, id="has a minimum"),
        pytest.param(0, lambda amount: "0x" if amount else None, False, id="refuses zero"),
    ],
)
def test_a_holder_is_frozen_only_if_it_can_move_nothing(held, transfer, is_frozen):
    def call(question):
        data = question["data"]
        return f"0x{held:064x}" if data.startswith(BALANCE_OF) else transfer(int(data[-64:], 16))

    assert run_steps(try_payment(TOKEN, VAULT, [RECEIVER], 1), call) == (held, is_frozen)


def test_a_payout_between_two_calls_is_not_taken_for_a_freeze():
    balances = iter([9])

    def call(question):
        data, held = question["data"], next(balances, 7)
        if data.startswith(BALANCE_OF):
            return f"0x{held:064x}"
        return "0x" if int(data[-64:], 16) <= held else None

    assert run_steps(try_payment(TOKEN, VAULT, [RECEIVER], 100), call) == (7, False)
