"""A validator's reads and transactions. They block, and each can be repeated after a crash."""

from collections.abc import Sequence
from contextlib import suppress
from threading import Lock
from typing import Final

from outcry.features.proven.service.duties.views import HeadView, StateOutline, UnprovedCommit
from outcry.features.states.settlement.deadlines import step_to_revert
from outcry.features.states.settlement.quorum import QuorumContract
from outcry.features.states.settlement.upkeep import StateUpkeep
from outcry.features.states.types.blocks import StateBlock
from outcry.node.settlement.signers import Signers
from outcry.settlement import BlockId
from outcry.settlement.faults import TransactionReverted

PENDING_BLOCKS_MAX: Final = 64  # as in the contract; no more are read


class ValidatorCalls(StateUpkeep):
    """Calls to the validators' state from the gas account at `address`. Errors: `ChainFault`."""

    def __init__(self, quorum: QuorumContract) -> None:
        super().__init__(quorum.state)
        self._quorum, self.address = quorum, quorum.chain.sender.address
        self._seen: tuple[BlockId, HeadView] | None = None
        self._bonded: tuple[object, list[bytes]] = None, []
        self._reading_bonds = Lock()

    def head(self) -> HeadView:
        """The state now. That takes one request if the chain has no new block."""
        at = self._chain.head()
        if self._seen is None or self._seen[0] != at:
            self._seen = at, self._read(at)
        return self._seen[1]

    def bonded(self, senders: Sequence[bytes]) -> list[bytes]:
        """Those of the senders that have posted the bond. They are read once for each head."""
        with self._reading_bonds:
            if self._bonded[0] != (asked := (self._seen, [*senders])):
                bond = self._state.standing().terms.bond
                self._bonded = asked, [one for one in senders if self._state.bond(one) >= bond]
            return self._bonded[1]

    def digest(self, commits: bytes, block_hash: bytes) -> bytes:
        """What validators sign. It asks no endpoint."""
        return self._quorum.statement(commits, block_hash).digest()

    def commit(self, block: StateBlock, signers: Signers, absent: int, signature: bytes) -> None:
        """Commit a block, and first store the signers if they have changed."""
        if not self._quorum.has_signers(signers):
            self._chain.send(self._quorum.set_signers(signers))
        self._chain.send(self._quorum.commit(block, absent, signature))

    def forward_fees(self, tokens: Sequence[int]) -> None:
        """Send fees to the provers' account, and collect what a revert has left uncollected."""
        for token in filter(self._quorum.fees, tokens):
            with suppress(TransactionReverted):  # one frozen token must not hold up the others
                self._chain.send(self._quorum.forward(token))
        if self._chain.owed(self.address):
            self._chain.send(self._chain.pay_owed(self.address))

    def close_state(self) -> None:
        """Close the state of a vault that has stopped."""
        self._chain.send(self._quorum.close())

    def _read(self, at: BlockId) -> HeadView:
        state = self._state
        standing, final, last = state.standing(at), state.final(at), state.last(at)
        numbers = range(final + 1, last + 1)[:PENDING_BLOCKS_MAX]
        pending = {number: state.block(number, at) for number in numbers}
        unproved = {
            number: UnprovedCommit(one.root, one.operator, one.deadline_s)
            for number, one in pending.items()
            if any(one.claims)
        }
        roots = state.final_root(at), *(one.root for one in pending.values())
        outline = StateOutline(standing.entries, standing.is_closed, final, roots, tuple(unproved))
        has_bond = state.bond(self.address) >= standing.terms.bond
        head = HeadView(at.time_s, outline, unproved, self._quorum.commits(at), has_bond)
        if (first := unproved.get(final + 1)) and at.time_s > first.deadline_s:
            step = step_to_revert(state, first.deadline_s, at)
            return head._replace(grace_end_s=None if step.is_announcement else step.from_s)
        return head
