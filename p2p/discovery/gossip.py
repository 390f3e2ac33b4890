"""Push-pull gossip of address records.

Two peers exchange their books when they connect, and again if one has a record that the other has
not seen. Each also tells the other at which IP address it sees it. Nothing is pushed to strangers:
they pull. GossipSub does not suit these records, because it delivers a message once, and a node
can only accept a record after it has learned that the author is a validator.
"""

import random
from dataclasses import dataclass, field
from typing import Annotated, Final

import structlog
import trio
from msgspec import Meta

from outcry.p2p._requests import Requests
from outcry.p2p.configuration import NetworkConfig
from outcry.p2p.discovery.book import BOOK_BYTES_MAX, AddressBook, Records
from outcry.p2p.discovery.outside import outside_addresses
from outcry.p2p.discovery.records import RELAYS_MAX, RelayAddress, SignedRecord, verify_record
from outcry.p2p.discovery.targets import DialTargets
from outcry.p2p.faults import AddressRecordInvalid
from outcry.p2p.logs import warn
from outcry.p2p.peers import Peer, PeerTable
from outcry.primitives import codec
from outcry.primitives.faults import RemoteFault
from outcry.primitives.runtime.durable import replace_file
from outcry.primitives.runtime.hosts import ip_of, is_public, may_dial

PROTOCOL: Final = "addresses/1"
PUSH_PAUSE_MS: Final = 500  # changes within this time leave together
PULL_INTERVAL_MS: Final = 10_000  # how often a node asks one peer although nothing has changed
EXCHANGE_MS_MAX: Final = 5_000  # an exchange that takes longer is repeated with the next pull
EXCHANGES_PER_SECOND: Final = 4.0  # of one peer; more are refused with E536
IP_CHARACTERS_MAX: Final = 64  # an IPv6 address with its zone; more are refused with E544

log = structlog.get_logger(__name__)


class BookMessage(codec.Record, frozen=True):
    """Request and response: the sender's book, and the IP address at which it sees the receiver."""

    observed: Annotated[str, Meta(max_length=IP_CHARACTERS_MAX)]
    records: Records


@dataclass
class _Partner:
    """What this node knows of a peer with which it exchanges records."""

    seen: set[SignedRecord] = field(default_factory=set)  # what the peer was last sent
    observed: str = ""
    transports: tuple[str, ...] = ()  # what a configured gateway announces
    is_asked: bool = False
    has_failed: bool = False


class AddressGossip:
    """Keeps the address book up to date, and this node's own record in it."""

    def __init__(
        self,
        config: NetworkConfig,
        peers: PeerTable,
        book: AddressBook,
        targets: DialTargets,
        requests: Requests,
    ) -> None:
        self._config = config
        self._peers = peers
        self._book = book
        self._targets = targets
        self._requests = requests
        self._partners: dict[Peer, _Partner] = {}
        self._changed = trio.Event()
        self._saved = book.encode()
        requests.serve(
            config.protocol(PROTOCOL),
            self._serve,
            request_bytes_max=BOOK_BYTES_MAX,
            response_bytes_max=BOOK_BYTES_MAX,
            per_second=EXCHANGES_PER_SECOND,
        )

    def on_connection(self, peer: Peer) -> None:
        """Begin anew with a peer whose connections have changed."""
        if self._partners.pop(peer, None) or peer.is_known:
            self._changed.set()

    def on_validators(self) -> None:
        """Exchange with all peers again: records that were ignored may count now."""
        for partner in self._partners.values():
            partner.seen = set()
        self._changed.set()

    async def run(self, port: int) -> None:
        """Announce a node that listens on `port`, and exchange records until cancelled."""
        async with trio.open_nursery() as nursery:
            nursery.start_soon(self._pull)
            while True:
                self._changed = trio.Event()
                self._announce(port)
                records = set(self._book.signed())
                for peer in self._peers:
                    partner = self._partner(peer)
                    if partner and not partner.is_asked and not records <= partner.seen:
                        partner.is_asked = True
                        nursery.start_soon(self._exchange, peer, partner)
                await self._save()
                await trio.sleep(PUSH_PAUSE_MS / 1_000)
                await self._changed.wait()

    async def _pull(self) -> None:
        """Now and then repeat the exchanges that have failed, and ask one peer at random."""
        while True:
            await trio.sleep(PULL_INTERVAL_MS / 1_000)
            for partner in self._partners.values():
                if partner.has_failed:
                    partner.seen = set()
            if peers := list(self._partners) or [each for each in self._peers if each.is_direct]:
                peer = random.choice(peers)
                await self._exchange(peer, self._partner(peer) or _Partner())

    def _partner(self, peer: Peer) -> _Partner | None:
        if peer.is_direct and peer.is_known:
            return self._partners.setdefault(peer, _Partner())
        return None

    async def _exchange(self, peer: Peer, partner: _Partner) -> None:
        try:
            response = await self._requests.request(
                peer.text,
                self._config.protocol(PROTOCOL),
                self._message(peer, partner),
                deadline_ms=EXCHANGE_MS_MAX,
                response_bytes_max=BOOK_BYTES_MAX,
            )
            self._receive(peer, partner, response)
            partner.has_failed = False
        except RemoteFault as fault:  # releases up to 0.3.0 do not know the protocol
            log.debug("address_exchange_failed", peer=peer.text, code=fault.code)
            partner.has_failed = True
        partner.is_asked = False
        self._changed.set()

    async def _serve(self, sender: str, request: bytes) -> bytes:
        """Take a peer's records, and answer with this node's.

        From: any peer.
        Checks: shape; of each new record the author, the signature and the rate of updates.
        Effects: new records are dialled, saved and passed on.
        Errors: `AddressRecordInvalid`, which is held against the peer.
        """
        peer = self._peers.get(sender)
        assert peer is not None  # connected peers are never forgotten
        partner = self._partner(peer) or _Partner()
        self._receive(peer, partner, request)
        return self._message(peer, partner)

    def _message(self, peer: Peer, partner: _Partner) -> bytes:
        records = self._book.signed()
        partner.seen = set(records)
        return codec.encode(BookMessage(peer.ip if peer.is_direct else "", records))

    def _receive(self, peer: Peer, partner: _Partner, data: bytes) -> None:
        added: list[SignedRecord] = []
        try:
            message = _decode(data)
            for signed in message.records:
                if self._book.add(signed, trio.current_time()):
                    added.append(signed)
            if message.records and _is_configured_gateway(peer):
                verify_record(message.records[0], self._config.network)
                partner.transports = message.records[0].record.transports
        except AddressRecordInvalid as fault:
            peer.refuse(fault)
            raise
        finally:
            if added:
                partner.seen.update(added)
                self._targets.update(renewed=[at for one in added for at in one.record.transports])
                self._changed.set()
        peer.knows_circuits = True
        if peer.is_trusted or peer.is_configured:
            partner.observed = message.observed
            self._changed.set()

    def _announce(self, port: int) -> None:
        observed = (partner.observed for partner in self._partners.values())
        transports = outside_addresses(self._config, port, observed, self._book.own.transports)
        gateways = sorted(filter(_is_configured_gateway, self._partners), key=lambda one: one.text)
        self._book.announce(transports, tuple(map(self._relay_address, gateways[:RELAYS_MAX])))

    def _relay_address(self, gateway: Peer) -> RelayAddress:
        """Where others can dial a gateway, which this node may know only by a private address."""
        configured = (str(each.transport) for each in gateway.addresses if not each.is_learned)
        ranked: list[tuple[bool, int, str]] = []
        for transport in (*configured, *self._partners[gateway].transports):
            host = ip_of(transport)
            if host is None or may_dial(host, self._config.private_networks):
                ranked.append((host is None or not is_public(host), len(ranked), transport))
        return RelayAddress(gateway.text, min(ranked)[2] if ranked else "")

    async def _save(self) -> None:
        path, data = self._config.address_book, self._book.encode()
        if path is None or data == self._saved:
            return
        try:
            await trio.to_thread.run_sync(replace_file, path, data)
            self._saved = data
        except OSError as error:
            warn(log, "address_book_not_saved", path=str(path), reason=error.strerror)


def _decode(data: bytes) -> BookMessage:
    try:
        message = codec.decode(BookMessage, data, bytes_max=BOOK_BYTES_MAX)
    except codec.Malformed as fault:
        raise AddressRecordInvalid("its encoding is wrong") from fault
    if len({signed.record.peer for signed in message.records}) < len(message.records):
        raise AddressRecordInvalid("its book has two records of one peer")
    return message


def _is_configured_gateway(peer: Peer) -> bool:
    return peer.validator is None and peer.is_configured
