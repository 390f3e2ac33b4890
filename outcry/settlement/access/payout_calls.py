"""Has the vault pay the withdrawals of a rollup block in batches."""

from collections.abc import Sequence
from contextlib import suppress
from functools import partial

import msgspec
import structlog

from outcry.settlement._claimed import CLAIMED
from outcry.settlement._payouts import Batch, PayoutPlanner, places_in
from outcry.settlement.access.connection import Connection
from outcry.settlement.faults import ChainContradiction, TransactionRefused, TransactionReverted
from outcry.settlement.publication import PublishedWithdrawal
from outcry.settlement.sender import Call

log = structlog.get_logger(__name__)


class Payouts(msgspec.Struct, frozen=True):
    """All `withdrawals` of a rollup block in order, and a bit for each that is to be paid.

    They `may_wait` while that block is not final: then it is no failure if some stay unpaid.
    """

    withdrawals: Sequence[PublishedWithdrawal]
    chosen: int
    may_wait: bool = False


class PayoutCalls(Connection):
    """The calls of a `Chain` for payouts."""

    async def pay_out(self, number: int, payouts: Payouts) -> int:
        """Have withdrawals of rollup block `number` paid, with their fees to this chain's account;
        how many of those that were sent the vault has paid then.

        The vault is asked first: what was claimed, or would be refused, costs nothing. Payments
        are not part of the rollup block's transaction, where a receiver could burn its gas.
        Errors: those of `claim`.
        """
        withdrawals = payouts.withdrawals
        chosen = payouts.chosen & ((1 << len(withdrawals)) - 1)
        planner = PayoutPlanner(self._web3, self.sender, self.deployment, number, withdrawals)
        codes = {
            place: await self._run(partial(planner.receiver_code, place))
            for place in places_in(chosen)
        }
        first, *later = planner.groups(codes)
        paid = await self._pay_group(planner, first)
        for group in later:
            try:
                paid |= await self._pay_group(planner, group)
            except (TransactionReverted, TransactionRefused, ChainContradiction) as fault:
                log.warning("payouts_failed", number=number, code=fault.code, reason=fault.sentence)
        failed = 0 if payouts.may_wait else chosen & ~paid
        if failed and (unpaid := failed & ~await self.claimed(number)):
            places = places_in(unpaid)
            log.warning("withdrawals_unpaid", number=number, places=places, next="owners can claim")
        return paid.bit_count()

    async def _pay_group(self, planner: PayoutPlanner, codes: dict[int, bytes]) -> int:
        """Send the batches of some withdrawals; a bit for each that the vault has paid."""
        paid = 0
        for batch in await self._run(partial(planner.batches, codes)):
            paid |= await self._pay_batch(planner, batch)
        return paid

    async def _pay_batch(self, planner: PayoutPlanner, batch: Batch) -> int:
        """Send what the vault would pay of a batch; a bit for each withdrawal that it has paid."""
        payable = await self._run(partial(planner.payable, batch))
        if not payable:
            return 0
        call = await self._run(partial(planner.claim_all, Batch(payable, batch.reservoir)))
        try:
            return await self._pay(planner.number, call, payable)
        except TransactionRefused as fault:
            if not batch.reservoir:
                raise
            # The account must own the price of the whole limit, and endpoints cap that price.
            log.warning("reservoir_refused", gas=call.gas, reason=fault.sentence)
        paid = await self._pay_batch(planner, Batch(payable, 0))
        for place in places_in(payable & ~paid):
            with suppress(TransactionReverted):  # as if it had failed in the batch
                call = await self._run(partial(planner.claim, place))
                paid |= await self._pay(planner.number, call, 1 << place)
        return paid

    async def _pay(self, number: int, call: Call, wanted: int) -> int:
        """Send payments; the bits of `wanted` that the vault counts as paid after their block."""
        receipt = await self._transact(self.deployment.vault_bytes, call.data, gas=call.gas)
        paid = wanted & int(await self._ask(CLAIMED, number, at=hex(receipt.block)))
        if paid:
            tx, count = "0x" + receipt.tx.hex(), paid.bit_count()
            log.info("withdrawals_paid", number=number, count=count, tx=tx, gas=receipt.gas)
        return paid

    async def claimed(self, number: int) -> int:
        """A bit for each withdrawal of rollup block `number` that was paid, from the lowest."""
        return int(await self._ask(CLAIMED, number))
