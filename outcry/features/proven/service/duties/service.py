"""The service that takes up a node's duties when a resolution names a proven state."""

from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from importlib import import_module
from typing import TYPE_CHECKING, Final

import trio
from msgspec.structs import replace

from outcry.answers.node import Status
from outcry.features.proven.rules.ledger import ProvenLedger
from outcry.features.proven.service.duties.faults import ExitKeyNotServed
from outcry.features.proven.service.duties.health import RESTART_PAUSE_S, DutyHealth
from outcry.features.proven.service.duties.sharing import share_snapshot
from outcry.features.proven.service.duties.signatures import CommitSignatures
from outcry.features.proven.service.retirement.schedule import send_earlier_exits
from outcry.features.proven.service.views import ledger_of
from outcry.features.proven.types.errors import NoProvenState
from outcry.features.proven.types.terms import PROVED_SLOTS_MAX
from outcry.node.service import Service
from outcry.node.telemetry.metrics import Metric, Shown, from_statistics
from outcry.primitives.faults import LocalFault
from outcry.primitives.runtime.threads import in_thread
from outcry.primitives.runtime.ticks import next_tick

if TYPE_CHECKING:
    from outcry.features.proven.service.duties.operation import StateOperation
    from outcry.node.node import Node

LOOK_S: Final = 1.0  # between two looks for a new resolution
CHECKING_S_MAX: Final = 20  # a request for the key waits so long for the contracts; then E887
CHECKING_POLL_S: Final = 0.1

_SHOWN: Final = Shown(counters={"signed", "refused", "failures", "sent"}, labels={"sent": "call"})


@dataclass(frozen=True)
class ProvenStatistics:
    """Proven markets.

    final_blocks     blocks that are final
    backlog_slots    slots that are not final
    backlog_share    the unproved or the proved ones as a share of their limit, whichever is more
    backlog_ms       how long the oldest of them has waited
    foreign_block    1 while the chain has a block that the exchange has not made
    closed           1 if the state is closed or abandoned
    deadline_ms      time until anybody can revert the oldest unproved block; an hour without one
    reverts          reverts of the state, ever
    has_bond         1 if this validator has posted its bond; missing if it is to run no provers
    provers          workers that have loaded the keys
    troubles         duties that fail at present
    signed           commits that this validator has signed, since start
    refused          wrong signatures of other nodes, since start
    failures         failures of duties, since start
    sent             transactions of this validator, since start
    """

    final_blocks: int
    backlog_slots: int
    backlog_share: float
    backlog_ms: int
    foreign_block: bool
    closed: bool
    deadline_ms: int | None
    reverts: int | None
    has_bond: bool | None
    provers: int
    troubles: int
    signed: int
    refused: int
    failures: int
    sent: Mapping[str, int]


class ProvenDuties(Service):
    """A node's part in operating the proven state. A gateway only serves files for exits."""

    def __init__(self, node: "Node") -> None:
        super().__init__(node)
        self._signatures, self._health = CommitSignatures(node.p2p, node.members), DutyHealth()
        self._operation: StateOperation | None = None

    @property
    def _ledger(self) -> ProvenLedger | None:
        return ledger_of(self._node.exchange)

    @property
    def _is_abandoned(self) -> bool:
        return self._ledger is not None and self._ledger.is_abandoned

    async def prepare(self) -> None:
        self._signatures.serve()

    async def run(self) -> None:
        while self._node.anchor is not None:
            async with trio.open_nursery() as nursery:
                if ledger := self._ledger:
                    nursery.start_soon(self._supervise, ledger)
                    if self._node.role == "validator":
                        nursery.start_soon(send_earlier_exits, self._node, self._health)
                was_abandoned = self._is_abandoned
                while self._ledger is ledger and self._is_abandoned == was_abandoned:
                    await next_tick(LOOK_S)
                nursery.cancel_scope.cancel()

    async def exit_key(self) -> bytes:
        """The file of the exit's proving key. Errors: `ExitKeyNotServed`."""
        if self._ledger is None:
            raise ExitKeyNotServed(f"this network has no proven state; {NoProvenState.advice}")
        with trio.move_on_after(CHECKING_S_MAX):
            while not (self._operation or self._health.troubles):
                await trio.sleep(CHECKING_POLL_S)
        if (operation := self._operation) is None or not operation.has_fit_terms:
            raise ExitKeyNotServed("this node has not verified the contracts; use another one")
        try:
            content = await operation.provers.exit_key()
        except LocalFault as fault:
            if operation.needs_exit_key:
                self._health.fail(self.exit_key, fault)
            raise ExitKeyNotServed(f"this node lacks the exit's key ({fault.code})") from None
        self._health.clear(self.exit_key)
        return content

    def statistics(self) -> ProvenStatistics | None:
        """The numbers at this instant; None without a state, or while the node catches up."""
        ledger, operation = self._ledger, self._operation
        if ledger is None or self._node.is_behind:
            return None
        backlog, now_s = ledger.backlog, self._node.time_ms() // 1_000
        head, confirmed = (operation.head, operation.confirmed) if operation else (None, None)
        is_prover = operation and operation.provers.is_enabled and self._node.members.is_member
        return ProvenStatistics(
            final_blocks=backlog.final,
            backlog_slots=backlog.slots,
            backlog_share=max(
                backlog.unproved_slots / ledger.terms.backlog_slots,
                backlog.proved_slots / PROVED_SLOTS_MAX,
            ),
            backlog_ms=1_000 * backlog.age_s(now_s),
            foreign_block=ledger.condition == "foreign_block",
            closed=ledger.has_ended,
            deadline_ms=1_000 * head.proving_left_s(now_s) if head else None,
            reverts=confirmed.reverts if confirmed else None,
            has_bond=head.has_bond if head and is_prover and not head.outline.is_closed else None,
            provers=operation.provers.workers if operation else 0,
            troubles=len(self._health.troubles),
            signed=self._signatures.signed,
            refused=self._signatures.refused,
            failures=self._health.failures,
            sent=dict(self._health.sent),
        )

    def metrics(self) -> Iterator[Metric]:
        if found := self.statistics():
            yield from from_statistics("outcry_proven", found, _SHOWN)

    def extend_status(self, status: Status) -> Status:
        found, trouble = self.statistics(), ""
        if codes := ", ".join(sorted(set(self._health.troubles.values()))):
            trouble = f"its duties fail with {codes}; look for proven_duty_failed in its log"
        elif found and self._is_abandoned:
            trouble = "its state is abandoned; prepare another: outcry proven deploy --successor"
        elif found and found.has_bond is False:
            trouble = (
                "it commits no blocks without a bond; outcry proven bond --config node.toml --post"
            )
        return replace(status, proven_trouble=trouble)

    async def _supervise(self, ledger: ProvenLedger) -> None:
        """Begin again after any failure: the signed ledger must go on."""
        while True:
            try:
                await self._operate(ledger)
            except Exception as error:  # noqa: BLE001  # guard: the health logs and counts it
                self._health.fail(self, error)
            finally:
                self._operation = None
                self._signatures.withdraw()
            await trio.sleep(RESTART_PAUSE_S)

    async def _operate(self, ledger: ProvenLedger) -> None:
        module = await in_thread(import_module, f"{__package__}.operation")  # slow to import
        parts = self._node, ledger, self._signatures, self._health
        async with module.open_operation(*parts) as operation:
            self._operation = operation
            self._health.troubles.clear()
            async with trio.open_nursery() as nursery:
                nursery.start_soon(share_snapshot, self._node, operation.updated_snapshot)
                if self._node.role == "validator":
                    await operation.run()
                await trio.sleep_forever()
