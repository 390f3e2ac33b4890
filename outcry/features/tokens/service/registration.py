"""Shows admitted tokens to the vault, which takes deposits of them only after that.

The vault believes only its last rollup block, and the exchange may have cut newer ones. So the
proofs of the last few are kept. Validators take turns, as for rollup blocks.
"""

from collections import deque
from functools import partial
from typing import Final, NamedTuple

import structlog
import trio

from outcry.node.node import Node
from outcry.node.settlement.anchor import Anchor
from outcry.primitives.evm.pool_commitment import LaterToken, PoolCommitment
from outcry.settlement.deploying.discovery import is_registered
from outcry.settlement.pool import register_call

log = structlog.get_logger(__name__)

PROOFS_ITEMS_MAX: Final = 16  # if the vault lags further, tokens wait until it has caught up


class _Proof(NamedTuple):
    """What shows that rollup block `number` names these `tokens`."""

    number: int
    commitment: PoolCommitment
    accounts_root: bytes
    tokens: list[LaterToken]


class Registration:
    """One validator's calls of the vault's `register`."""

    def __init__(self, node: Node, anchor: Anchor) -> None:
        self._node, self._anchor, self._chain = node, anchor, anchor.chain
        self._proofs: deque[_Proof] = deque(maxlen=PROOFS_ITEMS_MAX)
        self._checked = 0  # the rollup block at which the vault had all its tokens last
        self._missed_s: float | None = None  # since when it lacks one
        self._seen: set[int] = set()  # the ids of the tokens that it had at one check
        self._confirmed: set[int] = set()  # and at two in a row

    async def step(self, place: int) -> None:
        """Register what the vault lacks, if it is this validator's turn. Errors: `ChainFault`."""
        proof = self._proof()
        if proof is None or proof.number == self._checked or self._anchor.is_stopped:
            return
        if self._missed_s is not None and not self._is_turn(place, self._missed_s):
            return
        for at, token in enumerate(proof.tokens):
            if token.id in self._confirmed:
                continue
            vault = self._chain.deployment.vault
            if await self._chain.inspect(partial(is_registered, vault=vault, number=token.id)):
                continue
            self._seen.discard(token.id)  # the chain may have taken it back
            self._missed_s = self._missed_s or trio.current_time()
            if not self._is_turn(place, self._missed_s):
                return
            call = register_call(proof.commitment, proof.accounts_root, proof.tokens, at)
            receipt = await self._chain.send(call)
            log.info("token_registered", token=token.id, tx="0x" + receipt.tx.hex())
        self._confirmed, self._seen = self._seen, {token.id for token in proof.tokens}
        self._checked, self._missed_s = proof.number, None

    def _is_turn(self, place: int, since_s: float) -> bool:
        ahead = sum(other < place for other in self._node.members.peers().values())
        return trio.current_time() >= since_s + ahead * self._node.config.evm.turn_ms / 1_000

    def _proof(self) -> _Proof | None:
        """Keep that of the newest rollup block, and find that of the vault's last one."""
        rollups, proofs = self._node.exchange.rollups, self._proofs
        is_new = rollups.draft is None and (not proofs or proofs[-1].number != rollups.number)
        if is_new and (tokens := rollups.vault_tokens) and (commitment := rollups.commitment):
            proofs.append(_Proof(rollups.number, commitment, rollups.accounts_root, tokens))
        return next((one for one in proofs if one.number == self._anchor.committed), None)
