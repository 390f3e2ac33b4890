"""Runs the watchdog beside a node, and on after a fault has ended that node.

    service = WatchdogService(config, genesis, keys)
    await service.run_beside(run_the_node)

Voters can stop every honest node, for example by certifying a false state root, and steal later.
So the watchdog belongs to the process, and shares neither tasks nor connections with the node.
"""

from collections.abc import Awaitable, Callable
from contextlib import closing
from dataclasses import dataclass
from typing import TYPE_CHECKING, Final

import structlog
import trio

from outcry.answers.node import GuardView
from outcry.exchange.types.network import NetworkGenesis
from outcry.node.alarms.records import Records
from outcry.node.alarms.watchdog import Watchdog
from outcry.node.config import Config
from outcry.node.exits import faults_in
from outcry.node.keys import NodeKeys
from outcry.primitives.faults import Fault

if TYPE_CHECKING:
    from outcry.settlement.signing import TransactionKey

log = structlog.get_logger(__name__)

START_S_MAX: Final = 60  # for the node to recover; then the watchdog begins without it
LAST_LOOK_S_MAX: Final = 30  # after a fault for which the process ends
HALTING_CODES: Final = frozenset(
    {"E290", "E350", "E351", "E352", "E353", "E433", "E434", "E438", "E612", "E624"}
)
"""The faults that the voters' keys may cause, and after which a supervisor leaves a node down."""


@dataclass(frozen=True)
class WatchdogStatistics:
    """Alarms against the vault's rollup blocks.

    suspect      number of an open rollup block that differs from this node's or is missing, or 0
    extended     number of the newest open rollup block with an extended window, or 0
    undecided    number of the first of those that the operator has not declined, or 0
    announced    1 while a missed deadline is announced, so that the vault can soon be stopped
    failing      1 while the vault cannot be checked, or an alarm cannot be sent
    sent         alarms that this node sent, since start
    """

    suspect: int
    extended: int
    undecided: int
    announced: bool
    failing: bool
    sent: int


class WatchdogService:
    """The watchdog of one process. It does nothing unless the vault has a guard."""

    def __init__(self, config: Config, genesis: NetworkGenesis, keys: NodeKeys) -> None:
        self._config = config
        self._secret = keys.evm if config.node.role == "validator" else None
        self._watchdog: Watchdog | None = None
        self._has_window = genesis.exchange.has_guard  # until the vault says otherwise
        self._is_failing = False
        self._is_ending = False
        self._pause = trio.CancelScope()
        self.records = Records(genesis, config.index_path, config.path(config.node.data))
        self.may_begin = trio.Event()
        """Set when the node has recovered: voting should not wait for the import of web3."""

    @property
    def view(self) -> GuardView | None:
        """What the last look has found; None if there is nothing to watch."""
        return None if self._watchdog is None else self._watchdog.view

    async def may_skip_blocks(self) -> bool:
        """Whether the node may go on from a snapshot, for which only the voters vouch.

        They could withhold blocks and offer a forged one. So a validator keeps its own state for as
        long as it can raise the alarm against the first rollup block that it lacks.
        """
        if self._secret is None or not self._has_window:
            return True
        return self._watchdog is not None and await self._watchdog.is_left_behind()

    async def run_beside(self, run_node: Callable[[], Awaitable[None]]) -> None:
        """Watch while the node runs. Errors: those of the node, once the watch has ended."""
        if not self.records.genesis.exchange.has_guard:
            return await run_node()
        failure: Exception | None = None
        try:
            async with trio.open_nursery() as nursery:
                nursery.start_soon(self._watch)
                try:
                    await run_node()
                except Exception as error:  # noqa: BLE001  # guard: it is raised again below
                    failure = error
                self._outlive(failure, nursery.cancel_scope)
        finally:
            if failure is not None:
                raise failure

    def _outlive(self, failure: Exception | None, scope: trio.CancelScope) -> None:
        """Go on watching if voters may have halted the node, and otherwise look once more."""
        causes = faults_in(ExceptionGroup("", [failure])) if failure else []
        halts = [one for one in causes if isinstance(one, Fault) and one.code in HALTING_CODES]
        if self._secret is None:
            scope.cancel()
        elif halts:
            for fault in halts:
                _advise_to_keep_watching(fault)
            log.error("node_halted", code=halts[0].code, reason=halts[0].sentence)
        else:
            self._is_ending = True
            scope.deadline = trio.current_time() + LAST_LOOK_S_MAX
        self.may_begin.set()
        self._pause.cancel()

    async def _watch(self) -> None:
        with trio.move_on_after(START_S_MAX):
            await self.may_begin.wait()
        watchdog = await trio.to_thread.run_sync(self._open)
        with closing(watchdog.chain):
            while True:
                self._pause, is_last = trio.CancelScope(), self._is_ending
                watchdog.alarms.takes_turns = not is_last
                if not await self._look(watchdog) or is_last:
                    return
                with self._pause:
                    await trio.sleep(watchdog.pause_s)

    async def _look(self, watchdog: Watchdog) -> bool:
        """Look once; False if this vault never has anything to watch."""
        try:
            guard = await watchdog.chain.guard()
            self._has_window = guard.window_s > 0
            if guard.window_s or guard.grace_s:
                self._watchdog = watchdog
                await watchdog.look()
        except Exception as error:  # guard: nothing may end the watch, or the node through it
            self._is_failing = True
            log.warning("watchdog_failed", reason=str(error), exc_info=not isinstance(error, Fault))
        else:
            self._is_failing = False
        return self._is_failing or self._watchdog is not None

    def _open(self) -> Watchdog:
        from outcry.node.settlement.anchor import open_chain
        from outcry.settlement import Web3Signer
        from outcry.settlement.signing import LocalKey

        evm, secret = self._config.evm, self._secret
        keys: list[TransactionKey] = [LocalKey(secret)] if secret else []
        if secret is not None and evm.signer:
            keys.insert(0, Web3Signer(evm.signer, evm.account))
        return Watchdog(open_chain(evm, self.records.genesis, secret), self.records, keys)

    def statistics(self) -> WatchdogStatistics:
        view = self.view or GuardView()
        return WatchdogStatistics(
            view.suspect_rollup,
            view.extended_rollup,
            view.undecided_rollup,
            bool(view.stoppable_ms),
            self._is_failing,
            0 if self._watchdog is None else self._watchdog.alarms.sent,
        )


def _advise_to_keep_watching(fault: Fault) -> None:
    """Put a condition before the fault's next step: a node without its index raises no alarm."""
    cause, step = fault.told()
    fault.args = (
        f"{cause}; if other validators have stopped too, or outcry settlement alarms shows a "
        f"rollup block, keep this node running with its data. Otherwise, {step}",
    )
