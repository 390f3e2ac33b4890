"""The signatures of the next commit. The validator whose turn it is asks the others for theirs.

Each signs with its present and its earlier anchor keys, even after it has left the set: the vault
learns of a new set only with a later rollup block.
"""

import random
from collections.abc import Sequence
from contextlib import suppress
from typing import Annotated, Final

import msgspec
import trio

from outcry.exchange.governance.quorum import is_quorum
from outcry.exchange.types.network import AnchorPublic
from outcry.features.proven.service.duties.faults import CommitUnsigned
from outcry.node.agreement.interface import PeerNetwork
from outcry.node.agreement.members import Members
from outcry.node.settlement.signers import Signers
from outcry.primitives import bls, codec
from outcry.primitives.faults import RemoteFault
from outcry.primitives.runtime.threads import in_thread

PROTOCOL: Final = "proven/1"
DIGEST_BYTES: Final = 32  # a request is a digest
KEYS_ITEMS_MAX: Final = 6  # of one validator; beyond this or the next two, an answer is dropped
RESPONSE_BYTES_MAX: Final = 1_024
REQUEST_MS_MAX: Final = 2_000
REQUESTS_PER_SECOND: Final = 5.0  # of one peer; more are refused
OUTSIDERS_ITEMS_MAX: Final = 8  # peers outside the set that are asked at once; chance chooses them

_Signed = Annotated[list[tuple[AnchorPublic, bytes]], msgspec.Meta(max_length=KEYS_ITEMS_MAX)]


class CommitSignatures:
    """This validator's signatures of one digest, and those that it has checked.

    Since its start it has `signed` so many digests, and `refused` so many wrong signatures.
    """

    def __init__(self, network: PeerNetwork, members: Members) -> None:
        self._network, self._members = network, members
        self._digest, self._own, self._checked = b"", b"", dict[bytes, bytes]()
        self.signed = self.refused = 0

    def serve(self) -> None:
        """Answer requests from now on."""
        self._network.serve(
            PROTOCOL,
            self._answer,
            request_bytes_max=DIGEST_BYTES,
            response_bytes_max=RESPONSE_BYTES_MAX,
            per_second=REQUESTS_PER_SECOND,
        )

    async def sign(self, digest: bytes, keys: Sequence[bls.AnchorKey]) -> None:
        """Offer signatures of this digest, and of no other."""
        if digest != self._digest:
            own = [(key.public, await in_thread(key.sign, digest)) for key in keys[:KEYS_ITEMS_MAX]]
            self._digest, self._own, self._checked = digest, codec.encode(own), dict(own)
            self.signed += 1

    def withdraw(self) -> None:
        """Offer none."""
        self._digest, self._checked = b"", {}

    async def collect(self, digest: bytes, signers: Signers) -> tuple[int, bytes]:
        """A bit for each absent signer, and the others' aggregate. Errors: `CommitUnsigned`."""
        checked = self._checked if digest == self._digest else {}

        async def ask(peer: str) -> None:
            with suppress(RemoteFault):
                await self._ask(peer, digest, signers, checked)
            if _has_quorum(signers, checked):
                nursery.cancel_scope.cancel()

        async with trio.open_nursery() as nursery:
            for peer in () if _has_quorum(signers, checked) else self._peers():
                nursery.start_soon(ask, peer)
        found = [checked[key] for key, _ in signers if key in checked]
        if not _has_quorum(signers, checked):
            raise CommitUnsigned(f"{len(found)} of {len(signers)} have signed the next block")
        absent = sum(1 << place for place, (key, _) in enumerate(signers) if key not in checked)
        return absent, await in_thread(bls.aggregate, found)

    async def _answer(self, peer: str, digest: bytes) -> bytes:
        """The own signatures, if a validator of the set asks for the digest that is offered."""
        is_offered = digest and digest == self._digest and peer in self._members.peers()
        return self._own if is_offered else codec.encode([])

    def _peers(self) -> list[str]:
        connected = {peer.peer_id for peer in self._network.peers() if peer.connected}
        others = list(connected - self._members.peers().keys())
        chosen = random.sample(others, min(OUTSIDERS_ITEMS_MAX, len(others)))
        return [*connected.difference(others), *chosen]

    async def _ask(
        self, peer: str, digest: bytes, signers: Signers, checked: dict[bytes, bytes]
    ) -> None:
        """Add a peer's signatures to `checked`, up to its first wrong one."""
        answer = await self._network.request(
            peer,
            PROTOCOL,
            digest,
            deadline_ms=REQUEST_MS_MAX,
            response_bytes_max=RESPONSE_BYTES_MAX,
        )
        signed: _Signed = codec.decode(_Signed, answer, bytes_max=RESPONSE_BYTES_MAX)
        for key, signature in signed:
            if key in dict(signers) and key not in checked:
                if not await in_thread(bls.verify, key, digest, signature):
                    self.refused += 1
                    return
                checked[key] = signature


def _has_quorum(signers: Signers, checked: dict[bytes, bytes]) -> bool:
    signed = sum(power for key, power in signers if key in checked)
    return is_quorum(signed, sum(power for _, power in signers))
