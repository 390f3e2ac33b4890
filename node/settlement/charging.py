"""Charges the payments of dropped rollup blocks to their receivers, before exits are paid.

The voters may be the thieves, so every validator does it. Each begins at a random time, and skips
what others have charged. Receivers with an account come first; the others may own private notes.
"""

import random
from collections.abc import Callable, Sequence
from functools import partial
from typing import TYPE_CHECKING, TypeVar

import structlog
import trio

from outcry.primitives.faults import RemoteFault

if TYPE_CHECKING:  # web3 takes a second to import: voting does not wait for it
    from outcry.node.node import Node
    from outcry.node.settlement.anchor import Anchor
    from outcry.settlement import Chain, Exits
    from outcry.settlement.ending.charges import Charges

log = structlog.get_logger(__name__)

STOP_POLL_S = 5  # asks only the node
LOOK_INTERVAL_S = 120  # asks the chain, from the vault's stop until it pays
DELAY_SHARE = 0.5  # of the time that is left for charges
GAS_MAX = 10_000_000  # a validator that has sent so much leaves the rest to the others

T = TypeVar("T")


async def charge_after_drop(node: "Node", anchor: "Anchor") -> None:
    """Run a `Charger` once the vault has stopped, if this is a validator of a guarded vault."""
    if node.role != "validator" or not node.genesis.exchange.has_guard:
        return
    while not anchor.is_stopped:
        await trio.sleep(STOP_POLL_S)

    def has_account(address: bytes) -> bool:
        return node.exchange.accounts.get(address) is not None

    await Charger(anchor.chain, node.config.evm.endpoints, has_account).run()


class Charger:
    """One validator's part in charging."""

    def __init__(
        self, chain: "Chain", endpoints: Sequence[str], has_account: Callable[[bytes], bool]
    ) -> None:
        self._chain, self._endpoints, self._has_account = chain, endpoints, has_account
        self._gas = 0
        self._handled = 0  # the first dropped rollup block; an earlier one can follow it

    async def run(self) -> None:
        """Watch a stopped vault until it has begun to pay."""
        while True:
            try:
                if not await self.step():
                    return
            except RemoteFault as fault:
                advice = "if this repeats, run: outcry settlement charge"
                log.warning("charges_failed", code=fault.code, reason=fault.sentence, next=advice)
            await trio.sleep(LOOK_INTERVAL_S)

    async def step(self) -> bool:
        """Charge what a new drop has left; whether the vault still waits. Errors: `ChainFault`."""
        from outcry.settlement import Exits

        vault = self._chain.deployment.vault_bytes
        with await _in_thread(partial(Exits, self._endpoints, vault)) as exits:
            standing = await _in_thread(exits.standing)
            if standing.now_s >= standing.payable_s:
                return await _in_thread(exits.rebuild.finality.first_open) is not None
            if standing.dropped != self._handled:
                await self._charge(exits, standing.now_s)
        return True

    async def _charge(self, exits: "Exits", now_s: int) -> None:
        from outcry.settlement.ending.charges import Charges

        if (losses := await _in_thread(exits.losses)) is None:
            return
        await trio.sleep(random.uniform(0, DELAY_SHARE * max(0, losses.charges_until_s - now_s)))
        await self._send(Charges(exits, losses))
        self._handled = losses.dropped

    async def _send(self, charges: "Charges") -> None:
        found = await _in_thread(charges.overpayments)
        holders = [one for one in found if self._has_account(one.withdrawal.account)]
        for calls in (charges.calls(holders), charges.calls(found)):
            while self._gas < GAS_MAX and (call := await _in_thread(partial(next, calls, None))):
                self._gas += await self._chain.gas_of(call.data, charges.guard)  # even if it fails
                receipt = await self._chain.send(call.data, charges.guard)
                log.info("payments_charged", count=len(call.overpayments), gas=receipt.gas)


async def _in_thread(work: Callable[[], T]) -> T:
    """Run reading that takes many requests, each of which has its own deadline."""
    return await trio.to_thread.run_sync(work, abandon_on_cancel=True)  # type: ignore[call-arg]
