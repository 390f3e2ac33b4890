"""Transactions that anybody can send for committed blocks. Each call blocks, and is repeatable."""

from collections.abc import Sequence
from typing import Final

import structlog

from outcry.features.states.settlement.deadlines import step_to_revert
from outcry.features.states.settlement.state import StateContract
from outcry.features.states.types.blocks import CLAIM_PAYOUTS_MAX, StateBlock
from outcry.settlement.faults import TransactionReverted

log = structlog.get_logger(__name__)

PAYOUT_GAS_MAX: Final = 400_000  # a dearer payout is left for its receiver to claim
LISTED_PAYOUT_GAS: Final = 2_500  # allowed for each payout of the block, which a claim hashes


class StateUpkeep:
    """Proofs, reverts and payouts of one state. Errors: `ChainFault`."""

    def __init__(self, state: StateContract) -> None:
        self._state, self._chain = state, state.chain

    def prove(self, number: int, block: StateBlock, proofs: Sequence[bytes]) -> None:
        """Send a block's proofs, unless it is proved."""
        if any(self._state.block(number).claims):
            self._chain.send(self._state.prove(number, block, proofs))

    def revert_overdue(self, number: int, now_s: int) -> None:
        """If the first pending block is overdue, announce that. After the grace period revert it,
        and collect the share of its bond."""
        if now_s <= (deadline_s := self._state.block(number).deadline_s):
            return
        step = step_to_revert(self._state, deadline_s)
        if now_s >= step.from_s:
            self._chain.send(step.call)
            if not step.is_announcement:
                self._chain.send(self._chain.pay_owed(self._chain.sender.address))

    def claim(self, number: int, payouts: Sequence[int]) -> None:
        """Pay the payouts of a final block, except those that fail or take too much gas."""
        unpaid = self._state.unpaid(number, payouts)
        for first in range(0, len(unpaid), CLAIM_PAYOUTS_MAX):
            self._claim(number, payouts, unpaid[first : first + CLAIM_PAYOUTS_MAX])

    def _claim(self, number: int, payouts: Sequence[int], indexes: list[int]) -> None:
        call = self._state.claim(number, payouts, indexes)
        gas_max = PAYOUT_GAS_MAX * len(indexes) + LISTED_PAYOUT_GAS * len(payouts)
        try:
            if (gas := self._chain.gas_of(call)) > gas_max:
                raise TransactionReverted(f"it takes {gas} gas")
        except TransactionReverted as fault:
            if half := len(indexes) // 2:
                self._claim(number, payouts, indexes[:half])
                self._claim(number, payouts, indexes[half:])
            else:
                log.warning("payout_left", block=number, index=indexes[0], why=fault.reason)
            return
        try:
            self._chain.send(call._replace(gas=gas))
        except TransactionReverted as fault:  # halving would pay for each further failure too
            log.warning("payouts_left", block=number, count=len(indexes), why=fault.reason)
