"""The peers that are or were known, and what each of them did."""

import math
import time
from collections import Counter, OrderedDict
from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass, field
from functools import partial
from typing import Final

import structlog
import trio
from libp2p.peer.id import ID

from outcry.p2p.addresses import PeerAddress
from outcry.p2p.faults import BLAMED
from outcry.p2p.logs import warn
from outcry.p2p.outbox import OutboxStatistics
from outcry.p2p.statistics import PeerStatus
from outcry.primitives.faults import RemoteFault

PEERS_MAX: Final = 1_024  # more: the disconnected peer unused for longest is forgotten
ERROR_CHARACTERS_MAX: Final = 256  # longer error texts are cut
FAULTS_MAX: Final = 8  # faults of a peer that are not forgiven yet; more: disconnected with E512

_NOTHING_WAITS: Final = OutboxStatistics(0, 0)

log = structlog.get_logger(__name__)


class Peer:
    """One peer: its addresses, its connections as notified, its counters.

    `joined` is set while a connection stands, `lost` while none does. `direct_joined` and
    `direct_lost` say the same of connections that pass no relay. `named` says that the operator
    has named it. `sought` is true while a task keeps the peer connected. `streams_due` counts
    the streams that it may open whatever the rate, to bring what it was asked for. `blame` counts
    what no honest peer does, and falls with time. `ip` is the address that it came from, and `host`
    the part of that by which limits count. `relays_for` has the validators whose records name it
    as their relay; for `relay` see `PeerStatus`. A validator `is_spared` while this node neither
    dials nor probes it, see `Network.follow`. For `suspected_s` see `suspect_connections`.
    """

    def __init__(self, peer: ID, validator: int | None) -> None:
        self.id = peer
        self.text = str(peer)
        self.validator = validator
        self.addresses: list[PeerAddress] = []
        self.ip = self.host = ""
        self.relay = ""
        self.knows_circuits = False  # nodes of releases up to 0.3.0 do not
        self.relays_for: set[str] = set()
        self.blame = 0.0
        self.connections = 0
        self.linked = False
        self.named = False
        self.sought = False
        self.is_spared = False
        self.since_ms = 0
        self.suspected_s = -math.inf
        self.joined = trio.Event()
        self.lost = trio.Event()
        self.lost.set()
        self.direct_joined = trio.Event()
        self.direct_lost = trio.Event()
        self.direct_lost.set()
        self.bytes_in = self.bytes_out = 0
        self.messages_in = self.messages_out = 0
        self.frames_in = self.frames_out = 0
        self.streams = 0
        self.streams_due = 0
        self.requests = 0
        self.pings = 0
        self.dropped: Counter[str] = Counter()
        self.refused: Counter[str] = Counter()
        self.last_error = self.dial_error = ""

    @property
    def connected(self) -> bool:
        """Whether any connection stands."""
        return self.connections > 0

    @property
    def is_direct(self) -> bool:
        """Whether a connection stands that passes no relay."""
        return self.direct_joined.is_set()

    @property
    def is_configured(self) -> bool:
        """Whether it has an address that the operator has configured."""
        return any(not address.is_learned for address in self.addresses)

    @property
    def is_wanted(self) -> bool:
        """Whether this node dials it, or needs it as a validator's relay."""
        return bool(self.addresses or self.relays_for)

    @property
    def is_known(self) -> bool:
        """Whether the operator, the set of validators or an address record leads to it."""
        return self.is_trusted or self.is_wanted

    @property
    def unused(self) -> bool:
        """Whether nothing needs this record: its peer is not at hand, nor to be sought."""
        return not (self.connected or self.sought or self.is_known)

    @property
    def is_trusted(self) -> bool:
        """Whether it is a validator, or was named by the operator: then it is never shut out."""
        return self.validator is not None or self.named

    @property
    def hosts(self) -> set[str]:
        """The addresses at which it is or was."""
        return {self.host, *(address.host for address in self.addresses if not address.is_learned)}

    def set_connections(self, count: int, relay: str = "") -> None:
        """Take note that `count` connections stand now. With a `relay`, none of them is direct."""
        self.relay = relay
        if count and not relay:
            if not self.is_direct:
                self.dial_error = ""
                self.direct_lost = trio.Event()
                self.direct_joined.set()
        elif self.is_direct:
            self.direct_joined = trio.Event()
            self.direct_lost.set()
        before, self.connections = self.connections, count
        if (before > 0) == (count > 0):
            return
        self.since_ms = time.time_ns() // 1_000_000
        if count:
            self.lost = trio.Event()
            self.joined.set()
        else:
            self.joined = trio.Event()
            self.lost.set()

    def suspect_connections(self) -> None:
        """Have the guard close each connection on which nothing more arrives.

        Two validators that dial each other at once have two connections, and one that moves dials
        again before the other has noticed. A dead connection that still counts keeps both from
        dialling, or swallows a link's messages, until a ping on it goes unanswered.
        """
        self.suspected_s = trio.current_time()

    def received(self, size: int, messages: int = 1) -> None:
        """Count `messages` payloads of `size` bytes in total from this peer."""
        self.bytes_in += size
        self.messages_in += messages

    def sent(self, size: int, messages: int = 1) -> None:
        """Count `messages` payloads of `size` bytes in total to this peer."""
        self.bytes_out += size
        self.messages_out += messages

    def failed(self, error: BaseException) -> None:
        """Remember why the last thing tried with this peer failed."""
        self.last_error = f"{type(error).__name__}: {error}"[:ERROR_CHARACTERS_MAX]

    def refuse(self, fault: RemoteFault) -> None:
        """Count a fault of this peer; of all with its code, some are warnings in the log."""
        first = not self.refused[fault.code]
        self.refused[fault.code] += 1
        self.blame += isinstance(fault, BLAMED)
        self.failed(fault)
        write = partial(warn, log, kind=fault.code) if first else log.debug
        write(
            "peer_refused", peer=self.text, host=self.host, code=fault.code, reason=fault.sentence
        )

    def drop(self, reason: str, messages: int = 1) -> None:
        """Count messages that this peer will not get."""
        if messages:
            self.dropped[reason] += messages

    def status(self, queue: OutboxStatistics = _NOTHING_WAITS) -> PeerStatus:
        """This peer at this instant; `queue` is what waits in its outbox."""
        return PeerStatus(
            peer_id=self.text,
            address=str(self.addresses[0]) if self.addresses else "",
            validator=self.validator,
            connected=self.connected,
            linked=self.linked,
            since_ms=self.since_ms,
            connections=self.connections,
            bytes_in=self.bytes_in,
            bytes_out=self.bytes_out,
            messages_in=self.messages_in,
            messages_out=self.messages_out,
            frames_in=self.frames_in,
            frames_out=self.frames_out,
            queue_messages=queue.messages,
            queue_bytes=queue.bytes,
            dropped=dict(self.dropped),
            refused=dict(self.refused),
            last_error=self.last_error,
            relay=self.relay,
            dial_error=self.dial_error,
        )


@dataclass
class Totals:
    """What was counted over several peers since start."""

    bytes_in: int = 0
    bytes_out: int = 0
    messages_in: int = 0
    messages_out: int = 0
    frames_in: int = 0
    frames_out: int = 0
    dropped: Counter[str] = field(default_factory=Counter)
    refused: Counter[str] = field(default_factory=Counter)

    def add(self, other: "Peer | Totals") -> None:
        """Add what `other` counted."""
        self.bytes_in += other.bytes_in
        self.bytes_out += other.bytes_out
        self.messages_in += other.messages_in
        self.messages_out += other.messages_out
        self.frames_in += other.frames_in
        self.frames_out += other.frames_out
        self.dropped.update(other.dropped)
        self.refused.update(other.refused)


class PeerTable:
    """All peers that are remembered; validators and dialled peers are never forgotten."""

    def __init__(self, validators: Mapping[str, int]) -> None:
        self._validators: dict[str, int] = {}
        self._peers: OrderedDict[str, Peer] = OrderedDict()
        self._forgotten = Totals()
        self.is_expected: Callable[[str], bool] = lambda _peer: False
        self.set_validators(validators)

    def __iter__(self) -> Iterator[Peer]:
        return iter(list(self._peers.values()))

    def __len__(self) -> int:
        return len(self._peers)

    def set_validators(self, validators: Mapping[str, int]) -> list[Peer]:
        """Take note of who has which place from now on; returns those who had one before."""
        self._validators = dict(validators)
        left = [
            peer
            for peer in self._peers.values()
            if peer.validator is not None and peer.text not in validators
        ]
        for peer in left:
            peer.validator = None
            if not peer.connected:
                peer.relay = ""
        for text, place in validators.items():
            self.of(ID.from_string(text)).validator = place
        return left

    def of(self, peer: ID) -> Peer:
        """The record of `peer`, made when there is none."""
        text = str(peer)
        known = self._peers.get(text)
        if known is None:
            self._make_room()
            known = self._peers[text] = Peer(peer, self._validators.get(text))
        else:
            self._peers.move_to_end(text)
        return known

    def get(self, text: str) -> Peer | None:
        """The record of the peer written as `text`, if there is one."""
        return self._peers.get(text)

    def validator(self, text: str) -> Peer | None:
        """The record of the peer written as `text`, if it is a validator."""
        return self._peers[text] if text in self._validators else None

    def surplus(self, connections_max: int) -> Peer | None:
        """The stranger that has to go if strangers hold more connections than that.

        It is the newest of the address that holds most: so others find room, whatever one does.
        Wanted and expected strangers count towards the limit, but may keep a connection each way.
        """
        held: Counter[str] = Counter()
        guests = [peer for peer in self._peers.values() if peer.connected and not peer.is_trusted]
        for peer in guests:
            held[peer.host] += peer.connections
        if held.total() <= connections_max:
            return None
        expected = {peer for peer in guests if connections_max and self.is_expected(peer.text)}
        guests = [p for p in guests if not (p.is_wanted or p in expected) or p.connections > 2]
        if not guests:
            return None
        return max(guests, key=lambda peer: (held[peer.host], peer.since_ms, peer.connections))

    def refuse_unknown(self, fault: RemoteFault) -> None:
        """Count a fault of somebody who has not said who it is."""
        self._forgotten.refused[fault.code] += 1

    def totals(self) -> Totals:
        """What was counted over all peers, the forgotten ones included."""
        totals = Totals()
        totals.add(self._forgotten)
        for peer in self._peers.values():
            totals.add(peer)
        return totals

    def forget_unused(self, peer: Peer) -> bool:
        """Keep only the counts of a peer that is neither validator, connected nor dialled."""
        if not peer.unused or self._peers.get(peer.text) is not peer:
            return False
        self._forgotten.add(peer)
        del self._peers[peer.text]
        return True

    def _make_room(self) -> None:
        if len(self._peers) < PEERS_MAX:
            return
        for peer in self._peers.values():
            if self.forget_unused(peer):
                return
