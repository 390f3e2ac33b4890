"""Keeps a direct connection to every peer whose address is known."""

import random
import socket
from collections.abc import Callable, Sequence
from ipaddress import ip_address
from typing import Final

import structlog
import trio
from libp2p.exceptions import BaseLibp2pError
from libp2p.host.basic_host import BasicHost
from libp2p.peer.id import ID
from multiaddr.multiaddr import Multiaddr

from outcry.p2p.addresses import PeerAddress
from outcry.p2p.faults import AddressNotAllowed, PeerUnreachable
from outcry.p2p.logs import warn
from outcry.p2p.peers import Peer
from outcry.p2p.transport.host import OtherPeerAnswered, swarm_of
from outcry.primitives.runtime.hosts import IpNetwork, ip_of, may_dial, transport_of

RECONNECT_DELAY_MS_MIN: Final = 200
RECONNECT_DELAY_MS_MAX: Final = 5_000  # back-off stops growing here
RECONNECT_JITTER: Final = 0.5  # a delay is drawn from delay * (1 -+ this)
DIAL_MS_MAX: Final = 5_000  # an address that takes longer is given up
STABLE_MS: Final = 2_000  # a connection that lived this long resets the back-off
LOOKUPS_MAX: Final = 8  # threads that resolve learned DNS names; more lookups wait

_DIAL_ERRORS: Final = (BaseLibp2pError, trio.TooSlowError, trio.BrokenResourceError, OSError)
_FAMILIES: Final = {"dns4": socket.AF_INET, "dns6": socket.AF_INET6}

log = structlog.get_logger(__name__)


class BackOff:
    """Delays that double from RECONNECT_DELAY_MS_MIN to RECONNECT_DELAY_MS_MAX, with jitter."""

    def __init__(self) -> None:
        self._delay_ms = RECONNECT_DELAY_MS_MIN

    def reset(self) -> None:
        """Begin at the shortest delay again."""
        self._delay_ms = RECONNECT_DELAY_MS_MIN

    def next_s(self) -> float:
        """The next delay, in seconds."""
        delay_ms = self._delay_ms
        self._delay_ms = min(2 * delay_ms, RECONNECT_DELAY_MS_MAX)
        return with_jitter(delay_ms)


def with_jitter(delay_ms: int) -> float:
    """`delay_ms` spread by RECONNECT_JITTER, in seconds, so that peers do not march in step."""
    return delay_ms / 1_000 * random.uniform(1 - RECONNECT_JITTER, 1 + RECONNECT_JITTER)


class Dialler:
    """A dialler replacing libp2p's, which tries one address a peer, then refuses it for 60 s."""

    def __init__(self, host: BasicHost, private_networks: Sequence[IpNetwork]) -> None:
        self._swarm = swarm_of(host)
        self._own = host.get_id()
        self._private_networks = private_networks
        self._lookups = trio.CapacityLimiter(LOOKUPS_MAX)
        self._dialling: dict[str, trio.Event] = {}
        self._resting: dict[str, trio.CancelScope] = {}
        self.dials = 0
        self.failed = 0
        self.nursery: trio.Nursery | None = None
        """Runs the tasks that keep peers connected; None unless the network runs."""
        self.on_other_peer: Callable[[Multiaddr, ID], None] = lambda _address, _peer: None
        """Is called if another peer than the expected one answers at an address."""

    def set_addresses(self, peer: Peer, addresses: list[PeerAddress]) -> None:
        """Keep `peer` connected at these addresses from now on; with none, stop dialling it."""
        if addresses != peer.addresses:
            peer.addresses = addresses
            self.hurry(peer)
        if addresses and not peer.sought and self.nursery is not None:
            peer.sought = True
            self.nursery.start_soon(self._keep_connected, peer)

    async def identify(self, transport: Multiaddr) -> ID:
        """Dial a configured address until a peer answers there, and return its id."""
        back_off, nobody = BackOff(), Peer(self._own, None)
        while (found := await self._dial(nobody, PeerAddress(self._own, transport))) is None:
            await trio.sleep(back_off.next_s())
        return found

    async def _keep_connected(self, peer: Peer) -> None:
        """Dial `peer` whenever it is not connected directly, as long as an address is known."""
        back_off = BackOff()
        # The lower peer id dials first, so that two peers rarely dial each other at once.
        courtesy_ms = RECONNECT_DELAY_MS_MIN if str(self._own) > peer.text else 0
        delay_s = with_jitter(courtesy_ms)
        while peer.addresses:
            if not peer.is_direct:
                await self._rest(peer, delay_s)
            if peer.is_direct:
                joined_at = trio.current_time()
                await peer.direct_lost.wait()
                if trio.current_time() - joined_at >= STABLE_MS / 1_000:
                    back_off.reset()
                    delay_s = with_jitter(courtesy_ms)
                else:
                    delay_s = back_off.next_s()
                continue
            await self._dial_all(peer)
            if not peer.is_direct:
                log.debug("dial_failed", peer=peer.text, reason=peer.dial_error)
                delay_s = back_off.next_s()
        peer.sought = False

    async def _rest(self, peer: Peer, seconds: float) -> None:
        with trio.move_on_after(seconds) as scope:
            self._resting[peer.text] = scope
            await peer.direct_joined.wait()
        del self._resting[peer.text]

    def hurry(self, peer: Peer) -> None:
        """Dial `peer` within RECONNECT_DELAY_MS_MIN if its loop waits to do so later."""
        resting = self._resting.get(peer.text)
        if resting is not None:
            soon = trio.current_time() + RECONNECT_DELAY_MS_MIN / 1_000
            resting.deadline = min(resting.deadline, soon)

    async def connect(self, peer: Peer) -> None:
        """Return when a connection to `peer` stands, and dial it if none does.

        Errors: `PeerUnreachable` when no address answered within DIAL_MS_MAX each.
        """
        if not peer.connected:
            await self._dial_all(peer)
        if not peer.connected:
            raise PeerUnreachable(peer.text, peer.dial_error or "no address is known")

    async def _dial_all(self, peer: Peer) -> None:
        """Try the peer's addresses in turn; one task dials, and others wait for it."""
        while not peer.is_direct and (under_way := self._dialling.get(peer.text)) is not None:
            await under_way.wait()
        if peer.is_direct:
            return
        done = self._dialling[peer.text] = trio.Event()
        try:
            for address in peer.addresses:
                if not peer.is_direct and (other := await self._dial(peer, address)) is not None:
                    self.on_other_peer(address.transport, other)
        finally:
            del self._dialling[peer.text]
            done.set()

    async def _dial(self, peer: Peer, address: PeerAddress) -> ID | None:
        """Dial one address. If another peer answers there, hang up and return its id."""
        try:
            with trio.fail_after(DIAL_MS_MAX / 1_000):
                transport = await self._permitted(address)
                self.dials += 1
                await self._swarm.dial_addr(transport, address.peer)
        except AddressNotAllowed as fault:
            peer.dial_error = f"{fault.code}: {fault.sentence}"
        except OtherPeerAnswered as error:
            self._count_failure(peer, error, f"another peer answers at {address.transport}")
            return error.peer
        except Exception as error:  # noqa: BLE001  # guard: handshake errors have any type
            self._count_failure(peer, error, f"no answer at {address.transport}")
            if not isinstance(error, _DIAL_ERRORS):
                warn(log, "dial_contained", peer=peer.text, error=repr(error))
        else:
            log.debug("dialled", peer=peer.text, address=str(address))
        return None

    def _count_failure(self, peer: Peer, error: Exception, reason: str) -> None:
        self.failed += 1
        peer.failed(error)
        peer.dial_error = reason

    async def _permitted(self, address: PeerAddress) -> Multiaddr:
        """The address to dial. A name is resolved here, so that what is checked is dialled.

        Errors: `AddressNotAllowed`, OSError.
        """
        text = str(address.transport)
        _, kind, name, _, port = text.split("/")
        if (literal := ip_of(text)) is not None:
            hosts = [literal]
        else:
            found = await trio.to_thread.run_sync(  # type: ignore[call-arg]  # outdated stubs
                socket.getaddrinfo,
                *(name, None, _FAMILIES.get(kind, socket.AF_UNSPEC), socket.SOCK_STREAM),
                limiter=self._lookups if address.is_learned else None,
                abandon_on_cancel=True,
            )
            hosts = [ip_address(each[4][0]) for each in found]
        if address.is_learned:
            hosts = [host for host in hosts if may_dial(host, self._private_networks)]
        if not hosts:
            raise AddressNotAllowed(text)
        return Multiaddr(transport_of(str(random.choice(hosts)), int(port)))
