"""The two rounds in which validators object to a rollup block that the exchange has not cut.

    objection = Objection(genesis, number, signers, keys)
    objection.receive(signed, sender)
    await objection.count()
    suspicion = await objection.sign(SUSPICION)

The vault accepts a quorum of objections against any rollup block with that number, for ever. So a
validator first signs a suspicion, which means nothing to the vault, and objects only if a quorum
suspects. A minority that lags, or whose endpoints lie, thus signs nothing that could be replayed.

A validator does not suspect a number that it is known to have signed, nor while it is silent. After
objecting it signs no rollup block with that number, so a kept objection finds none to dispute. A
suspicion signs the hash of `SUSPICION` and the 32 bytes that the objection signs.
"""

from collections.abc import Mapping
from typing import Final

import trio

from outcry.exchange.types.network import NetworkGenesis
from outcry.node.settlement.pending import Tally
from outcry.node.settlement.signers import Signers
from outcry.node.sync.wire import RollupSignature
from outcry.primitives import bls
from outcry.primitives.evm.anchors import OBJECTION, WORD_BYTES, keccak, rollup_digest

SUSPICION: Final = b"outcry/suspicion/1".ljust(WORD_BYTES, b"\x00")
"""Marks a `RollupSignature` of the first round. It is never signed as a rollup block's content."""


class Objection:
    """The suspicions and objections under one number; `keys` are this validator's anchor keys."""

    def __init__(
        self,
        genesis: NetworkGenesis,
        number: int,
        signers: Signers,
        keys: Mapping[bytes, bls.AnchorKey],
    ) -> None:
        digest = rollup_digest(genesis.exchange.chain_id, genesis.vault, number, OBJECTION)
        self.number = number
        self.suspicions = Tally(signers, keccak(SUSPICION + digest))
        self.objections = Tally(signers, digest)
        self.place = self.objections.place_of(keys)
        self._keys = keys
        self._rounds = {SUSPICION: self.suspicions, OBJECTION: self.objections}
        self._arrived: dict[tuple[int, bytes], RollupSignature] = {}

    def receive(self, signed: RollupSignature, sender: int) -> None:
        """Keep a validator's newest signature of each round until the next `count`."""
        if signed.number == self.number:
            self._arrived[sender, signed.content] = signed

    async def count(self) -> int:
        """Check the signatures that have arrived, and return how many were wrong."""
        arrived, self._arrived, wrong = self._arrived, {}, 0
        for signed in arrived.values():
            tally = self._rounds[signed.content]
            if signed.signer in tally.signatures:
                continue
            if await tally.is_signed(signed, tally.digest):
                tally.put(signed.signer, signed.signature)
            else:
                wrong += 1
        return wrong

    async def sign(self, content: bytes) -> RollupSignature:
        """Sign and count this validator's `SUSPICION` or `OBJECTION`; it must have a `place`."""
        tally, place = self._rounds[content], self.place
        assert place is not None
        if place not in tally.signatures:
            key = self._keys[tally.signers[place][0]]
            tally.put(place, await trio.to_thread.run_sync(key.sign, tally.digest))
        return RollupSignature(self.number, content, place, tally.signatures[place])
