"""Finds a relay for each validator to which this node has no direct connection.

A validator connects through that relay. Any other node only probes it: so a candidate knows before
it joins whom it will reach, and a gateway can tell which validators are missing.
"""

import random
from typing import Final

import structlog
import trio

from outcry.p2p.peers import Peer, PeerTable
from outcry.p2p.relay.service import RelayService
from outcry.p2p.relay.stream import CIRCUIT_ERRORS
from outcry.p2p.transport.dialler import STABLE_MS, BackOff

HEAD_START_MS: Final = 500  # of direct dials over circuits, and of the lower peer id over the other
RELAYS_TRIED_MAX: Final = 4  # in one attempt; the next attempt draws others
PROBE_INTERVAL_MS: Final = 10_000  # how often a route that is only probed is confirmed

log = structlog.get_logger(__name__)


class Routes:
    """Runs one task for each other validator, which looks for a relay whenever one is needed."""

    def __init__(self, peers: PeerTable, service: RelayService, own: str) -> None:
        self._peers = peers
        self._service = service
        self._own = own
        self._changed = trio.Event()

    def on_validators(self) -> None:
        """Follow the set of validators in the table of peers."""
        self._changed.set()

    async def run(self) -> None:
        """Keep routes until cancelled. Circuits outlive the set in which they were opened."""
        async with trio.open_nursery() as circuits:
            while True:
                self._changed = trio.Event()
                async with trio.open_nursery() as searches:
                    for peer in self._peers:
                        if peer.validator is not None and peer.text != self._own:
                            searches.start_soon(self._keep_route, peer, circuits)
                    await self._changed.wait()
                    searches.cancel_scope.cancel()

    async def _keep_route(self, target: Peer, circuits: trio.Nursery) -> None:
        back_off, failed = BackOff(), ""
        head_start_s = HEAD_START_MS / 1_000 * (1 if self._own < target.text else 2)
        delay_s = head_start_s
        while True:
            with trio.move_on_after(delay_s):
                await target.joined.wait()
            if not (target.connected or target.is_spared):
                await self._find_relay(target, failed, circuits)
            if target.connected:
                failed, since_s = target.relay, trio.current_time()
                await target.lost.wait()
                if trio.current_time() - since_s >= STABLE_MS / 1_000:
                    back_off.reset()
            is_probed = bool(target.relay)
            delay_s = PROBE_INTERVAL_MS / 1_000 if is_probed else back_off.next_s()
            delay_s = max(delay_s, head_start_s)

    async def _find_relay(self, target: Peer, failed: str, circuits: trio.Nursery) -> None:
        found = ""
        for relay in self._candidates(target, failed):
            if target.connected:
                return
            try:
                if self._peers.validator(self._own) is None:
                    await self._service.probe(relay, target)
                    found = relay.text
                else:
                    await self._service.connect(relay, target, circuits)
                break
            except CIRCUIT_ERRORS as error:
                log.debug("relay_failed", peer=target.text, relay=relay.text, error=repr(error))
        if not target.connected:
            target.relay = found

    def _candidates(self, target: Peer, failed: str) -> list[Peer]:
        """The relays to try, in this order: the one that is known to have a route, the target's own
        gateways, others at random, and the one whose circuit has `failed` last."""
        relays = [peer for peer in self._peers if peer.is_direct and peer.is_known]
        relays = [peer for peer in relays if peer.knows_circuits]
        random.shuffle(relays)
        relays.sort(key=lambda one: (one.text != target.relay, target.text not in one.relays_for))
        return sorted(relays[:RELAYS_TRIED_MAX], key=lambda one: one.text == failed)
