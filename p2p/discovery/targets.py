"""Decides which peers a node keeps connected, and at which addresses it dials them.

Addresses come from the operator, from address records, and from the validators' registrations.
If another peer than the expected one answers at an address, as it does after a key rotation, the
address passes to that peer. The operator's trust does not pass with it.
"""

from collections.abc import Iterable, Iterator, Mapping
from contextlib import suppress
from dataclasses import replace
from typing import Final

import trio
from libp2p.peer.id import ID
from multiaddr.multiaddr import Multiaddr

from outcry.p2p.addresses import PeerAddress, parse_address, parse_transport
from outcry.p2p.configuration import NetworkConfig
from outcry.p2p.discovery.book import AddressBook
from outcry.p2p.faults import AddressesExceeded, AddressMalformed
from outcry.p2p.peers import PEERS_MAX, Peer, PeerTable
from outcry.p2p.transport.dialler import Dialler
from outcry.primitives.rates import RateTable
from outcry.primitives.runtime.hosts import ip_of, is_public

ADDRESSES_PER_PEER_MAX: Final = 8  # that the operator configures; more are refused with E543
DIALLED_PEERS_MAX: Final = 256  # that the operator configures; more are refused with E543
PASS_INTERVAL_S: Final = 4  # an address passes to another peer at most this often


class DialTargets:
    """Derives the addresses of all peers from their sources, whenever one of these changes."""

    def __init__(
        self, config: NetworkConfig, peers: PeerTable, book: AddressBook, dialler: Dialler
    ) -> None:
        self._has_sentries = bool(config.sentries)
        self._peers = peers
        self._book = book
        self._dialler = dialler
        self._configured: list[PeerAddress] = []
        self._registered: dict[ID, PeerAddress] = {}
        self._followed: Mapping[str, str] = {}
        self._is_exclusive = False
        self._answered_by: dict[Multiaddr, ID] = {}
        self._passes = RateTable(1 / PASS_INTERVAL_S, PEERS_MAX)
        dialler.on_other_peer = self._pass_address

    def configure(self, text: str) -> Peer:
        """Trust a peer that the operator has named, and keep it connected.

        Errors: `AddressMalformed`, `AddressesExceeded`.
        """
        address = parse_address(text)
        if address not in self._configured:
            named = [each.peer for each in (*self._configured, address)]
            if len(set(named)) > DIALLED_PEERS_MAX:
                raise AddressesExceeded(DIALLED_PEERS_MAX, "of different peers")
            if named.count(address.peer) > ADDRESSES_PER_PEER_MAX:
                raise AddressesExceeded(ADDRESSES_PER_PEER_MAX, "of this peer")
            self._configured.append(address)
        peer = self._peers.of(address.peer)
        peer.named = True
        self.update(renewed=[str(address.transport)])
        return peer

    async def configure_anonymous(self, transport: Multiaddr) -> None:
        """Keep whichever peer answers at an address connected, without trusting it."""
        peer = await self._dialler.identify(transport)
        self._configured.append(PeerAddress(peer, transport))
        self.update()

    def register(self, text: str) -> None:
        """Use the address in a validator's registration. Errors: `AddressMalformed`."""
        address = replace(parse_address(text), is_learned=True)
        if self._registered.get(address.peer) != address:
            self._registered[address.peer] = address
            self.update()

    def unregister(self, peers: Iterable[Peer]) -> None:
        """Forget the registrations of validators that have left the set."""
        for peer in peers:
            self._registered.pop(peer.id, None)
        self.update()

    def follow(self, addresses: Mapping[str, str], *, is_exclusive: bool) -> list[Peer]:
        """See `Network.follow`. Return the peers that are no longer dialled."""
        if (addresses, is_exclusive) == (self._followed, self._is_exclusive):
            return []
        dialled = [peer for peer in self._peers if peer.addresses]
        self._followed, self._is_exclusive = addresses, is_exclusive
        self.update()
        return [peer for peer in dialled if not peer.addresses]

    def update(self, renewed: Iterable[str] = ()) -> None:
        """Give each peer its addresses. The `renewed` ones return to the peers that claim them."""
        claimed = self._in_dialling_order([*self._configured, *self._learned()])
        kept = {address.transport for address in claimed} - set(map(parse_transport, renewed))
        self._answered_by = {at: peer for at, peer in self._answered_by.items() if at in kept}
        found: dict[ID, dict[Multiaddr, PeerAddress]] = {}
        for address in claimed:
            owner = self._answered_by.get(address.transport, address.peer)
            if self._is_needed(str(owner), address):
                owned = replace(address, peer=owner)
                found.setdefault(owner, {}).setdefault(address.transport, owned)
        clients: dict[ID, set[str]] = {}
        for record in self._book.others():
            for relay in record.relays:
                clients.setdefault(ID.from_string(relay.peer), set()).add(record.peer)
        wanted_before = {peer.id for peer in self._peers if peer.is_wanted}
        for name in wanted_before | found.keys() | clients.keys():
            if str(name) != self._book.own.peer:
                peer = self._peers.of(name)
                peer.relays_for = clients.get(name, set())
                self._dialler.set_addresses(peer, list(found.get(name, {}).values()))
        for peer in self._peers:
            is_unused = self._is_exclusive and peer.text not in self._followed
            peer.is_spared = is_unused and peer.validator is not None

    def _is_needed(self, peer: str, address: PeerAddress) -> bool:
        if not self._is_exclusive or self._has_sentries or peer in self._followed:
            return True
        return not address.is_learned and self._peers.validator(peer) is None

    def _in_dialling_order(self, addresses: list[PeerAddress]) -> list[PeerAddress]:
        """Put public IP addresses last that no record announces: their peer may have moved."""
        announced = {at for record in self._book.others() for at in record.transports}

        def may_be_outdated(address: PeerAddress) -> bool:
            host = ip_of(text := str(address.transport))
            return host is not None and is_public(host) and text not in announced

        return sorted(addresses, key=may_be_outdated)

    def _learned(self) -> Iterator[PeerAddress]:
        """The addresses that others have stated. A node behind sentries dials none of them."""
        if self._has_sentries:
            return
        records = self._book.others()
        for record in records:
            for transport in record.transports:
                yield _learned_address(record.peer, transport)
        yield from self._registered.values()
        yield from self._followed_addresses()
        for record in records:
            for relay in record.relays:
                # A validator's addresses are only its own to state.
                if relay.transport and self._peers.validator(relay.peer) is None:
                    yield _learned_address(relay.peer, relay.transport)

    def _followed_addresses(self) -> list[PeerAddress]:
        """Their owners have stated them, so one that is malformed or another peer's is ignored."""
        found = []
        for peer, text in self._followed.items():
            with suppress(AddressMalformed):
                if text and str((address := parse_address(text)).peer) == peer:
                    found.append(replace(address, is_learned=True))
        return found

    def _pass_address(self, transport: Multiaddr, peer: ID) -> None:
        if self._passes.take(transport, trio.current_time()):
            self._answered_by[transport] = peer
            self.update()


def _learned_address(peer: str, transport: str) -> PeerAddress:
    return PeerAddress(ID.from_string(peer), parse_transport(transport), is_learned=True)
