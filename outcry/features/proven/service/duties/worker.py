"""The process that follows a state's logs and hashes its trees, which would hold up the node.

    async with open_worker(setup) as worker:
        confirmed = await worker.look(position, new_drafts)

It has no key, and is trusted like the node's other process.
"""

from collections.abc import AsyncIterator, Callable
from contextlib import asynccontextmanager
from functools import cache
from pathlib import Path
from typing import Final, Literal, NamedTuple, TypeVar, TypeVarTuple, cast

import structlog
import trio

from outcry.features.proven.service.duties.builder import ProvenBuilder
from outcry.features.proven.service.duties.views import (
    BuiltHeader,
    ConfirmedCommit,
    ConfirmedView,
    LedgerPosition,
    StateOutline,
)
from outcry.features.proven.service.retirement.divergence import lacks_entries
from outcry.features.proven.service.retirement.payments import LastPayments, last_payments
from outcry.features.proven.types.reports import ENTRIES_AHEAD_MAX, ProvenEntry
from outcry.features.states.lib.keys import load_key
from outcry.features.states.lib.provers import check_block
from outcry.features.states.lib.statements import EXIT, ExitClaim
from outcry.features.states.rules.netting import BlockDraft
from outcry.features.states.settlement.chain import StatesChain
from outcry.features.states.settlement.deployment import StatesDeployment
from outcry.features.states.settlement.faults import StateBlockOutdated
from outcry.features.states.settlement.follower import StateFollower
from outcry.features.states.settlement.history import StateHistory
from outcry.features.states.settlement.state import StateContract
from outcry.features.states.types.blocks import BuiltBlock
from outcry.features.states.types.keys import StatementKey
from outcry.node.ipc.encoding import decode, encode
from outcry.primitives.runtime.calls import Child, open_child, serve
from outcry.privacy.groth16.prover import Prover

ANSWER_S_MAX: Final = 1_800  # beyond this or the next, the process is replaced
ANSWER_BYTES_MAX: Final = 16 << 20
REPLAY_S_PER_BLOCK: Final = 0.1  # more time for each final block, as there may be no snapshot

T = TypeVar("T")
Ts = TypeVarTuple("Ts")


class MirrorSetup(NamedTuple):
    """Where the state is, how deep its logs must be, and the files that cache them."""

    endpoints: list[str]
    deployment: StatesDeployment
    state: int
    confirmations: int | Literal["finalized"]
    cache: Path
    snapshot: Path


class StateMirror:
    """The confirmed history, and the exchange's blocks on top. One thread at a time may `look`."""

    def __init__(self, setup: MirrorSetup) -> None:
        state = StateContract(StatesChain(setup.endpoints, setup.deployment), setup.state)
        self._follower = StateFollower(
            state, setup.cache, setup.confirmations, setup.snapshot, reads_all=True
        )
        self._builder = ProvenBuilder(state.domain, setup.deployment.plan.keys)
        self._deployment = setup.deployment
        self._drafts: dict[int, BlockDraft] = {}
        self._payouts: dict[int, list[int]] = {}

    def look(self, position: LedgerPosition, new: dict[int, BlockDraft]) -> ConfirmedView | None:
        """Read on, and build the `new` drafts. None if the chain lacks a final block.

        Errors: `ChainFault`; the drafts are kept.
        """
        self._drafts = {at: new.get(at) or self._drafts[at] for at in position.serials}
        self._follower.require_after(position.final)
        history = self._follower.sync()
        if history.final < position.final:
            return None
        self._follower.prune(position.final)
        base = history if history.final == position.final else self._follower.base
        self._builder.follow(base, history.blocks[base.final : position.final], self._drafts)
        self._payouts = history.payouts
        blocks = history.blocks[position.final :][: len(position.serials) + 1]
        entries = history.inbox[position.entries :][:ENTRIES_AHEAD_MAX]
        return ConfirmedView(
            position,
            history.head.time_s,
            _outline(history),
            list(self._builder.built),
            [ConfirmedCommit(one.block.hash(), one.committer, one.prover) for one in blocks],
            [ProvenEntry.of(slot, key, history.owners[slot.account]) for slot, key in entries],
            list(self._payouts),
            history.reverts,
            lacks_entries=lacks_entries(history, self._drafts.values()),
        )

    def update_snapshot(self) -> None:
        """Read on, for a node that builds no blocks. Errors: `ChainFault`."""
        self._follower.prune(self._follower.sync().final)

    def built(self, header: BuiltHeader) -> BuiltBlock:
        """A block with its secrets. Errors: `StateBlockOutdated` if it is final or void."""
        if (built := self._builder.built.get(header)) is None:
            raise StateBlockOutdated("no such block")
        return built

    def checked(self, header: BuiltHeader) -> BuiltBlock:
        """A block that satisfies the circuit. Errors: `StateBlockOutdated`, `BlockUnprovable`."""
        check_block(header.number, built := self.built(header))
        return built

    def payouts(self, number: int) -> list[int]:
        """The payouts of one of the newest final blocks."""
        return self._payouts.get(number, [])

    def last_payments(self, fees: list[int]) -> LastPayments | None:
        """Read on, and return what validators pay out of a closed state. Errors: `ChainFault`."""
        return last_payments(self._follower.sync(), fees)

    def exit_proof(self, account: int, token: int) -> bytes:
        """The Merkle path or the proof of a final balance. Errors: those of `load_key`."""
        ledger = self._follower.history.ledger
        if not self._deployment.needs_exit_key:
            return ledger.exit_path(account, token)
        prover = _prover(self._deployment.plan.keys.exit)
        return prover.prove(EXIT, ExitClaim.of(ledger, account, token), ledger)


@cache
def _prover(key: StatementKey) -> Prover:
    return Prover(load_key(key))


def _outline(history: StateHistory) -> StateOutline:
    roots = history.ledger.root, *(one.block.root for one in history.pending)
    unproved = tuple(one.number for one in history.pending if not one.is_proved)
    return StateOutline(len(history.inbox), history.is_closed, history.final, roots, unproved)


class MirrorWorker:
    """The node's side of the process."""

    def __init__(self, child: Child, setup: MirrorSetup) -> None:
        self._child, self._setup = child, encode(tuple(setup))
        self._allowed_s: float = ANSWER_S_MAX

    async def look(
        self, position: LedgerPosition, new: dict[int, BlockDraft]
    ) -> ConfirmedView | None:
        """`StateMirror.look`, with time for the whole history. Errors: those of `call`."""
        self._allowed_s = ANSWER_S_MAX + REPLAY_S_PER_BLOCK * position.final
        return await self.call(StateMirror.look, position, new)

    async def call(self, method: Callable[[StateMirror, *Ts], T], *arguments: *Ts) -> T:
        """Run a method of its `StateMirror`. Errors: the method's; `trio.TooSlowError`."""
        with trio.fail_after(self._allowed_s):
            answer = decode(await self._child.call(self._setup, method.__name__, encode(arguments)))
        if isinstance(answer, Exception):
            raise answer
        return cast(T, answer)


@asynccontextmanager
async def open_worker(setup: MirrorSetup) -> AsyncIterator[MirrorWorker]:
    """Run the process. Errors: those of `open_child`."""
    async with open_child(__name__, answer_bytes_max=ANSWER_BYTES_MAX) as child:
        yield MirrorWorker(child, setup)


@cache
def _mirror(setup: bytes) -> StateMirror:
    return StateMirror(MirrorSetup(*decode(setup)))


def _answer(setup: bytes, method: str, arguments: bytes) -> bytes:
    try:
        return encode(getattr(_mirror(setup), method)(*decode(arguments)))
    except Exception as error:  # noqa: BLE001  # guard: the node logs and counts it
        return encode(error)


if __name__ == "__main__":
    structlog.configure(logger_factory=structlog.ReturnLoggerFactory())
    serve(_answer)
