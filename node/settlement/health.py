"""Notices if settlement fails: a rollup block is overdue or refused, or a token cannot be paid.

    health = SettlementHealth(node, anchor, observer)
    await health.run()
    health.trouble          # "what is wrong; the next step", or empty

Such a failure concerns all nodes at once, and no restart mends it. So the node goes on taking
orders, and stays live and ready.
"""

from collections.abc import Awaitable, Callable
from dataclasses import dataclass
from typing import TYPE_CHECKING, Any, Final

import structlog
import trio

from outcry.exchange.money.overdue import UNSETTLED_MS_MAX
from outcry.node.reading import read
from outcry.node.settlement.anchor import Anchor
from outcry.node.settlement.observer import Observer
from outcry.node.settlement.reserves import Reserves
from outcry.primitives.faults import RemoteFault
from outcry.settlement.inbox import ACCUMULATOR_AT
from outcry.settlement.reading import view

if TYPE_CHECKING:
    from outcry.node.node import Node

log = structlog.get_logger(__name__)

CHECK_PAUSE_S: Final = 5.0
THRIFTY_PAUSE_S: Final = 120.0  # between checks that cost requests, if those are to be few
STOP_TIME_PARTS: Final = 4  # overdue after one such part of the time that lets anybody stop a vault

_RACES: Final = ("", "wrong number", "part not published")  # another sender, or a lagging endpoint
_SEE: Final = "see docs/operations/monitoring.md, Settlement"


@dataclass(frozen=True)
class SettlementStatistics:
    """Whether money can leave the exchange.

    failing           1 while a rollup block is overdue, or the vault refuses rollup blocks
    wait_ms           age of the oldest rollup block that the vault lacks
    unpayable_tokens  tokens that are frozen in the vault, or of which it holds too little
    """

    failing: bool
    wait_ms: int
    unpayable_tokens: int


class SettlementHealth:
    """One node's view of whether rollup blocks reach the vault, and of the vault's `reserves`."""

    def __init__(self, node: "Node", anchor: Anchor, observer: Observer) -> None:
        self._node, self._anchor, self._observer = node, anchor, observer
        self._stop_ms: int | None = None
        self._cut_ms: dict[int, int] = {}
        self._wait_ms = 0
        self._has_diverged = False
        self.reserves = Reserves(anchor.chain, node.genesis, node.exchange)
        self.trouble = ""

    async def run(self) -> None:
        """Check for ever. A slow chain or token delays no other check."""
        pause_s = THRIFTY_PAUSE_S if self._anchor.chain.is_thrifty else CHECK_PAUSE_S
        async with trio.open_nursery() as nursery:
            nursery.start_soon(self._repeat, self.check_rollups, CHECK_PAUSE_S)
            nursery.start_soon(self._repeat, self.check_vault, pause_s)
            nursery.start_soon(self._repeat, self.reserves.check_next, pause_s)

    async def _repeat(self, check: Callable[[], Awaitable[None]], pause_s: float) -> None:
        while True:
            await trio.sleep(pause_s)
            if self._node.is_behind or self._anchor.is_stopped:
                continue
            try:
                await check()
            except RemoteFault as fault:  # the observer reports a chain that does not answer
                log.debug("settlement_unchecked", code=fault.code, reason=fault.sentence)

    async def check_vault(self) -> None:
        """Compare the vault's inbox with what the exchange has consumed. Errors: `ChainFault`."""
        if self._stop_ms is None:
            times = [await self._ask(f"{name}()(uint256)") for name in ("silence_s", "deadline_s")]
            self._stop_ms = 1_000 * min(times)
        inbox, seen = self._node.exchange.inbox, self._observer.view
        count, consumed = inbox.next_index, inbox.accumulator
        if seen is not None and seen.accumulator == consumed:
            self._has_diverged = False
        elif any(there := await self._ask(ACCUMULATOR_AT, count)):  # else the endpoint may lag
            self._has_diverged = there != consumed

    async def _ask(self, function: str, *arguments: int) -> Any:
        chain = self._anchor.chain
        vault = chain.deployment.vault
        return await chain.inspect(lambda web3: view(web3, vault, function, *arguments))

    async def check_rollups(self) -> None:
        """Bring `trouble` up to date, and log a change. This does not ask the chain."""
        unconfirmed = self._node.exchange.inbox.settled + 1
        missing = max(unconfirmed, self._anchor.committed + 1)
        self._cut_ms = {
            number: self._cut_ms.get(number) or await self._read_cut_ms(number)
            for number in {unconfirmed, missing}
            if number <= self._node.exchange.rollups.number
        }
        self._wait_ms = self._age_ms(missing)
        trouble = self._refusal() or self._delay(missing, unconfirmed) or self._unarmed()
        if trouble and trouble != self.trouble:
            what, _, advice = trouble.partition("; ")
            log.error("settlement_failing", reason=what, next=advice)
        elif self.trouble and not trouble:
            log.info("settlement_recovered")
        self.trouble = trouble

    async def _read_cut_ms(self, number: int) -> int:
        """When a rollup block was cut; now, if the index lacks its block."""
        index = self._node.index
        row = await read(index.rollup, number)
        block = None if row is None else await read(index.block, row.height)
        return self._node.time_ms() if block is None else block.time_ms

    def _age_ms(self, number: int) -> int:
        now_ms = self._node.time_ms()
        return max(0, now_ms - self._cut_ms.get(number, now_ms))

    def _refusal(self) -> str:
        """Why the vault takes no further rollup block, if so."""
        if number := self._anchor.disputes.forged:
            return (
                f"rollup block {number} in the vault is forged; deposit nothing, and follow the "
                "advice of outcry doctor"
            )
        if self._has_diverged:
            return (
                "a reorganisation has changed deposits or requests that the exchange has executed, "
                "so the vault refuses further rollup blocks; if other nodes say so too, stop "
                "trading, and take your money out with outcry exit once the vault can be stopped"
            )
        number, reason = self._anchor.last_revert
        if number != self._anchor.committed + 1 or reason in _RACES:
            return ""
        return (
            f"the vault refuses rollup block {number} ({reason[:64].replace(';', ',')}); "
            f"check the endpoints in [evm] with outcry doctor, and {_SEE}"
        )

    def _delay(self, missing: int, unconfirmed: int) -> str:
        """Which rollup block is overdue and why, if one is."""
        is_near_stop = self._stop_ms is not None and STOP_TIME_PARTS * self._wait_ms > self._stop_ms
        if is_near_stop or self._wait_ms > UNSETTLED_MS_MAX:
            what = (
                f"rollup block {missing} is overdue, and trades are undone if the vault is stopped"
            )
            return f"{what}; {self._remedy()}"
        if self._age_ms(unconfirmed) > UNSETTLED_MS_MAX:
            return (
                f"rollup block {unconfirmed} is overdue: it is on the chain, but validators have "
                "not confirmed it; check that the chain finalizes blocks, and that their endpoints "
                "follow it"
            )
        return ""

    def _unarmed(self) -> str:
        """Why this validator could not send an alarm, if the vault would count it."""
        watchdog, account = self._node.watchdog, self._node.gas_account
        guard = None if watchdog is None else watchdog.view
        gas = None if account is None else account.seen
        if guard is None or not guard.is_listed or gas is None or gas.rollups:
            return ""
        return f"this validator may lack the gas for an alarm; send coins to {gas.account}"

    def _remedy(self) -> str:
        if not self._observer.statistics().reachable:
            return "check the endpoints in [evm] with outcry doctor"
        if self._node.role != "validator":
            return f"tell the validators' operators, and {_SEE}"
        if self._node.rollups.next_one() is None:
            return "it lacks signatures: ask all present and former validators to start their nodes"
        account = self._anchor.chain.address.hex()
        return f"send coins for gas to 0x{account}, and look for rollup_not_sent in the log"

    def statistics(self) -> SettlementStatistics:
        return SettlementStatistics(bool(self.trouble), self._wait_ms, len(self.reserves.unpayable))
