"""An operator's reads and transactions. They block, and each can be repeated after a crash."""

from functools import cached_property
from pathlib import Path
from typing import Final

from outcry.features.states.settlement.messages import run_digest
from outcry.features.states.settlement.state import AuthoredRun, StateContract
from outcry.features.states.settlement.upkeep import StateUpkeep
from outcry.features.states.types.blocks import StateBlock
from outcry.features.states.types.slots import Target
from outcry.primitives.evm.anchors import keccak
from outcry.primitives.secp256k1 import EvmKey

TURN_BLOCKS: Final = 128  # as in StakeOperators
HANDOVER_BLOCKS: Final = 8  # at the end of a turn, for committing what is matched


class OperatorCalls(StateUpkeep):
    """Calls to a state whose connection pays with `wallet`. Errors: `ChainFault`."""

    def __init__(self, state: StateContract, wallet: EvmKey, folder: Path) -> None:
        super().__init__(state)
        self._wallet, self._folder = wallet, folder

    def post_bond(self) -> None:
        """Post the bond, unless it is there or the state is closed."""
        if not (self._has_bond() or self._state.standing().is_closed):
            self._chain.send(self._state.post_bond())

    def obstacle(self) -> str:
        """Why the contracts would take no block from this operator; or empty."""
        if not self._has_bond():
            return "it has no bond, and posts one only when it starts"
        if not self._state.may_commit(self._wallet.address):
            return "it is not listed, or waits for its turn"
        return ""

    def is_turn_ending(self, height: int) -> bool:
        """Whether another holder of seats may soon lead."""
        state, by_stake = self._state, self._chain.by_stake
        return (
            _is_handover(height)
            and self._has_turns
            and by_stake.read("total", state.number) > state.seats(self._wallet.address)
        )

    def has_turn_changed(self, before: int, height: int) -> bool:
        """Whether a turn, or the handover at its end, has begun between two heights."""
        phases = {(one // TURN_BLOCKS, _is_handover(one)) for one in (before, height)}
        return len(phases) > 1 and self._has_turns

    def commit(self, block: StateBlock) -> None:
        """Commit a block, by the same transaction however often this is called."""
        call = self._state.commit(block, self._runs(block))
        record = self._folder / f"commit-{keccak(call.data).hex()}.json"
        for earlier in set(self._folder.glob("commit-*.json")) - {record}:
            earlier.unlink()
        self._chain.send(call, record)

    @cached_property
    def _has_turns(self) -> bool:
        return self._state.standing().terms.operators == self._chain.by_stake.address

    def _has_bond(self) -> bool:
        return self._state.bond(self._wallet.address) >= self._state.standing().terms.bond

    def _runs(self, block: StateBlock) -> list[AuthoredRun]:
        """A run over all words, if any names the operator as author: nobody can reuse a part."""
        runs, others = [], {slot.other for slot, _ in block.slots() if slot.target != Target.PAYEE}
        for author in others - {0}:
            nonce = self._state.author_nonce(author) + 1
            signature = self._wallet.sign(run_digest(self._state, author, block.words, nonce))
            runs.append(AuthoredRun(author, 0, len(block.words), nonce, signature))
        return runs


def _is_handover(height: int) -> bool:
    return height % TURN_BLOCKS >= TURN_BLOCKS - HANDOVER_BLOCKS
