"""Asks peers for the signatures of rollup blocks that did not arrive, and answers such requests.

    collector = SignatureCollector(rollups, network)
    collector.serve()
    await collector.run()

Validators push their signatures only to those who are in the set, but any node can be asked.
"""

import random

import structlog
import trio

from outcry.node.agreement.interface import PeerNetwork
from outcry.node.settlement.pending import PendingRollup
from outcry.node.settlement.rollups import Rollups
from outcry.node.sync.wire import (
    PROTOCOL_ROLLUPS,
    ROLLUP_SIGNATURE_BYTES_MAX,
    ROLLUP_SIGNATURES_BYTES_MAX,
    RollupSignature,
    RollupSignatures,
    RollupWanted,
)
from outcry.node.telemetry.repetition import Repeated
from outcry.primitives import codec
from outcry.primitives.faults import RemoteFault
from outcry.primitives.runtime.ticks import next_tick

log = structlog.get_logger(__name__)

COLLECT_MS = 2_000  # signatures that lack for so long are asked for
COLLECT_PEERS_MAX = 4  # who are asked at once; chance chooses them
REQUEST_MS_MAX = 2_000
REQUESTS_PER_SECOND = 5.0  # of one peer


class SignatureCollector:
    """Both sides of the protocol by which nodes ask for the signatures of a rollup block."""

    def __init__(self, rollups: Rollups, network: PeerNetwork) -> None:
        self._rollups = rollups
        self._network = network
        self._refusals = Repeated("rollup_signature_refused", logger=log)

    def serve(self) -> None:
        """Answer who asks for signatures from now on."""
        self._network.serve(
            PROTOCOL_ROLLUPS,
            self._answer,
            request_bytes_max=ROLLUP_SIGNATURE_BYTES_MAX,
            response_bytes_max=ROLLUP_SIGNATURES_BYTES_MAX,
            per_second=REQUESTS_PER_SECOND,
        )

    async def _answer(self, _peer: str, request: bytes) -> bytes:
        """Everybody's signatures of a rollup block, those that are at hand.

        From: any node.
        Checks: shape.
        Effects: none.
        Errors: `Malformed`, `Oversized`.
        """
        wanted = codec.decode(RollupWanted, request, bytes_max=ROLLUP_SIGNATURE_BYTES_MAX)
        return codec.encode(self._rollups.signatures(wanted.number))

    async def run(self) -> None:
        """Ask for signatures that rollup blocks have lacked for a while, for ever."""
        missing: list[PendingRollup] = []
        while True:
            await next_tick(COLLECT_MS / 1_000)
            missing = [item for item in missing if item.complete_s is None]
            if missing:
                await self._ask_for(random.choice(missing))
            missing = self._rollups.incomplete()

    async def _ask_for(self, item: PendingRollup) -> None:
        connected = [peer.peer_id for peer in self._network.peers() if peer.connected]
        async with trio.open_nursery() as nursery:
            for peer in random.sample(connected, min(COLLECT_PEERS_MAX, len(connected))):
                nursery.start_soon(self._ask, peer, item)

    async def _ask(self, peer: str, item: PendingRollup) -> None:
        """Count what a peer has, up to the first signature that is wrong."""
        try:
            answer = await self._network.request(
                peer,
                PROTOCOL_ROLLUPS,
                codec.encode(RollupWanted(item.row.number)),
                deadline_ms=REQUEST_MS_MAX,
                response_bytes_max=ROLLUP_SIGNATURES_BYTES_MAX,
            )
            found: list[RollupSignature] = codec.decode(
                RollupSignatures, answer, bytes_max=ROLLUP_SIGNATURES_BYTES_MAX
            )
        except RemoteFault as fault:
            log.debug("rollup_signatures_refused", peer=peer, code=fault.code)
            return
        for signed in found:
            if not await self._rollups.count(item, signed):
                self._refusals.log(peer, peer=peer, number=item.row.number)
                return
