"""The EVM account from which a validator pays for gas.

    gas_account = GasAccount(chain, chain.address)
    await gas_account.run()
    gas_account.statistics().rollups      # how many rollup blocks it can still bring to the vault

A validator without gas trades on as if nothing was wrong, and misses its turns at the vault: the
others wait for each of them, and pay in its place.
"""

from dataclasses import dataclass
from typing import TYPE_CHECKING

import structlog
import trio

from outcry.answers.node import GasView
from outcry.primitives.evm.gas import PROBE_GAS_PRAGUE
from outcry.primitives.faults import RemoteFault

if TYPE_CHECKING:  # web3 takes a second to import: voting does not wait for it
    from outcry.settlement import Chain

log = structlog.get_logger(__name__)

ROLLUP_GAS = 340_000  # what a rollup block without much in it takes at the prices of Prague
RESERVED_FACTOR = 2.5  # an account must hold so many times a transaction's likely cost to send it
ROLLUPS_MIN = 10  # with gas for fewer, operators are warned
LOOK_PAUSE_MS = 300_000  # three requests each time: 864 a day
RETRY_PAUSE_MS = 30_000  # when the chain did not answer
WEI = 10**18


def rollups_paid(balance_wei: int, price_wei: int, probe_gas: int = PROBE_GAS_PRAGUE) -> int:
    """How many rollup blocks a balance pays for, at a price for each gas.

    The sender of one has to hold more than it will cost, see `RESERVED_FACTOR`. Each adds about as
    much state as the probe of `primitives.evm.gas`, which takes `probe_gas` on this chain.
    """
    cost = max(1, price_wei) * (ROLLUP_GAS + probe_gas - PROBE_GAS_PRAGUE)
    return max(0, 1 + int((balance_wei - RESERVED_FACTOR * cost) // cost))


@dataclass(frozen=True)
class GasAccountStatistics:
    """This validator's account on the EVM chain.

    coins      coins of the chain on this account
    rollups    rollup blocks that these coins pay for at the present price
    """

    coins: float | None
    rollups: int | None


class GasAccount:
    """Polls the balance of a validator's gas account."""

    def __init__(self, chain: "Chain", account: bytes) -> None:
        self._chain = chain
        self._account = account
        self._seen: GasView | None = None

    @property
    def seen(self) -> GasView | None:
        """The balance at the last poll; None before the chain has answered."""
        return self._seen

    async def run(self) -> None:
        """Look for ever; a chain that does not answer is asked again later."""
        while True:
            pause_ms = LOOK_PAUSE_MS
            try:
                await self.look()
            except RemoteFault as fault:
                log.info("gas_unknown", code=fault.code, reason=fault.sentence)
                pause_ms = RETRY_PAUSE_MS
            await trio.sleep(pause_ms / 1_000)

    async def look(self) -> GasView:
        """Read the balance, and warn if it is low. Errors: those of `settlement.Chain`."""
        balance = await self._chain.gas_balance(self._account)
        price = await self._chain.gas_price()
        rollups = rollups_paid(balance, price, await self._chain.probe_gas())
        self._seen = GasView("0x" + self._account.hex(), balance / WEI, rollups)
        if rollups < ROLLUPS_MIN:
            log.warning(
                "gas_low",
                account=self._seen.account,
                rollups=rollups,
                next="send coins to this account: it pays for rollup blocks and alarms",
            )
        return self._seen

    def statistics(self) -> GasAccountStatistics:
        if self._seen is None:
            return GasAccountStatistics(None, None)
        return GasAccountStatistics(self._seen.coins, self._seen.rollups)
