"""The service by which a validator without a seat answers its checks.

A node knows the answers of all attesters, and sends only its own. It finds its registration by the
consensus key, because anybody could register this node's EVM address to be answered for.
"""

from collections.abc import Callable, Iterator
from dataclasses import dataclass
from functools import cached_property
from typing import Final

import structlog
import trio

from outcry.exchange.types.actions import Action
from outcry.features.staking.rules.checks import Checks, OpenCheck
from outcry.features.staking.rules.stakes import Staking
from outcry.features.staking.types.checks import AnswerCheck
from outcry.node.own_account import OwnAccount
from outcry.node.service import Service
from outcry.node.telemetry.metrics import Metric, Shown, from_statistics
from outcry.primitives.ed25519 import SigningKey
from outcry.primitives.faults import RemoteFault
from outcry.primitives.hashing import digest
from outcry.primitives.runtime.ticks import next_tick

LOOK_S: Final = 0.5  # between two looks at the state
REPEAT_S: Final = 2.0  # before an answer that has not arrived is sent again; doubled each time
REPEAT_S_MAX: Final = 60.0  # the pause does not grow beyond this
CHECKS_SHOWN: Final = Shown(frozenset({"passed", "missed"}))
_KEY: Final = "outcry/attester-key/1"

log = structlog.get_logger(__name__)


@dataclass(frozen=True)
class CheckStatistics:
    """The checks of this validator while it had no seat.

    passed    checks that this attester has passed, since start
    missed    checks that this attester has missed, since start
    """

    passed: int
    missed: int


class Attesting(Service):
    """Answers this validator's checks. A voter has none, so a change of seats needs no action."""

    _operator = b""
    _passed = _missed = 0

    @property
    def operator(self) -> bytes:
        """The operator of this node's validator; empty if there is none.

        An attester that has registered other keys goes on with the old ones for up to an epoch.
        """
        node = self._node
        staking = node.exchange.context.get(Staking)
        if staking is None or node.role != "validator":
            return b""
        following = b"" if node.rotation is None else node.rotation.next_consensus
        holder_of = staking.registry.holder_of
        self._operator = holder_of(self._consensus) or holder_of(following) or self._operator
        return self._operator

    @cached_property
    def _consensus(self) -> bytes:
        return self._node.keys.signing().public

    @cached_property
    def _account(self) -> OwnAccount:
        """Its trading key follows from a secret that the node has even with remote signers."""
        key = SigningKey(digest(_KEY, self._node.network, self._node.keys.sealing))
        return OwnAccount(self._node, self._node.keys.evm_address(), key, AnswerCheck.scope)

    async def run(self) -> None:
        handled = None
        while self._node.role == "validator":
            await next_tick(LOOK_S)
            checks, operator = self._node.exchange.context.get(Checks), self.operator
            check = None if checks is None else checks.open.get(operator)
            if checks is not None and check is not None and check != handled:
                handled = check
                await self._answer(checks, operator, check)

    async def _answer(self, checks: Checks, operator: bytes, check: OpenCheck) -> None:
        """Answer a check, and report its outcome, unless a new epoch or a pause drops it."""
        context = self._node.exchange.context
        epoch = context.the(Staking).epoch
        if operator not in checks.answers:
            self.note_missed("the node has started from a snapshot after the check's block")
            return
        trouble = await self.deliver(
            AnswerCheck(operator, checks.answers[operator]),
            lambda: checks.open.get(operator) == check and context.time_ms <= check.deadline_ms,
        )
        if context.the(Staking).epoch != epoch or operator not in checks.answers:
            return
        if operator in checks.open:
            self.note_missed(trouble)
        else:
            self._passed += 1
            log.info("check_passed", epoch=epoch)

    async def deliver(self, answer: Action, is_awaited: Callable[[], bool]) -> str:
        """Send an answer repeatedly while it is awaited. Return what has kept it from arriving."""
        trouble = "the node was behind"

        async def repeat() -> None:
            nonlocal trouble
            pause_s = REPEAT_S
            while is_awaited():
                try:
                    await self._account.announce([answer])
                    trouble = "the answer was sent, but reached no block in time"
                except RemoteFault as fault:
                    trouble = fault.sentence
                    log.info("answer_not_sent", code=fault.code, reason=trouble)
                await trio.sleep(pause_s)
                pause_s = min(2 * pause_s, REPEAT_S_MAX)

        while is_awaited() and self._node.is_behind:
            await next_tick(LOOK_S)
        async with trio.open_nursery() as nursery:
            nursery.start_soon(repeat)
            while is_awaited():
                await next_tick(LOOK_S)
            nursery.cancel_scope.cancel()
        return trouble

    def note_missed(self, reason: str) -> None:
        """Count and log a check that costs this validator pay."""
        self._missed += 1
        log.warning("check_missed", reason=reason)

    def statistics(self) -> CheckStatistics:
        return CheckStatistics(self._passed, self._missed)

    def metrics(self) -> Iterator[Metric]:
        return from_statistics("outcry_checks", self.statistics(), CHECKS_SHOWN)
