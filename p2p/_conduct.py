"""Penalties for peers that break the rules: they are disconnected, and banned for a while.

    fault = bans.judge(peer)             # now and then, of every connected peer
    bans.is_refused(peer)                # when it comes back
    bans.is_host_refused(host)           # before anybody knows which peer it is

Each fault that no honest peer commits counts, and is forgiven after a time. Validators of the set
and peers that the operator named are never refused: agreement needs the ones, and what they sign
can be held against them; the others are the operator's business.
"""

from collections import OrderedDict
from typing import Final

import trio

from outcry.p2p.faults import PeerRefused
from outcry.p2p.peers import FAULTS_MAX, Peer, PeerTable

FORGIVEN_MS: Final = 10_000  # one fault is forgiven after so long
REFUSED_S_MIN: Final = 30.0  # a peer is refused for so long at first, then twice as long
REFUSED_S_MAX: Final = 3_600.0  # it stops growing here; who is good for so long is forgiven
HOST_PEERS_MAX: Final = 3  # refused lately, of one address; more: the address is refused
TERMS_ITEMS_MAX: Final = 4_096  # peers and addresses that are remembered; more: the oldest go


class Terms:
    """Ban durations by name: twice as long each time, until the name was quiet for long."""

    def __init__(self) -> None:
        self._terms: OrderedDict[str, tuple[float, int]] = OrderedDict()

    def begin(self, name: str, now_s: float) -> float:
        """Refuse `name` from now on; for how many seconds."""
        times = self.times(name, now_s) + 1
        seconds = min(REFUSED_S_MIN * 2.0 ** (times - 1), REFUSED_S_MAX)
        self._terms[name] = now_s + seconds, times
        self._terms.move_to_end(name)
        if len(self._terms) > TERMS_ITEMS_MAX:
            self._terms.popitem(last=False)
        return seconds

    def is_running(self, name: str, now_s: float) -> bool:
        """Whether `name` is refused now."""
        return self._terms.get(name, (now_s, 0))[0] > now_s

    def times(self, name: str, now_s: float) -> int:
        """How often it was refused lately."""
        until_s, times = self._terms.get(name, (0.0, 0))
        return times if until_s + REFUSED_S_MAX > now_s else 0


class BanPolicy:
    """Decides which peers and hosts are banned for repeated faults."""

    def __init__(self, peers: PeerTable) -> None:
        self._peers = peers
        self._refused = Terms()
        self._hosts = Terms()  # begins a term with each peer of an address that is refused

    def judge(self, peer: Peer, passed_s: float) -> PeerRefused | None:
        """Forgive what is old; the fault that ends the peer's connections, if it did too much.

        The more peers of its address were refused lately, the less is forgiven.
        """
        now_s = trio.current_time()
        is_too_much = peer.blame > FAULTS_MAX / (1 + self._hosts.times(peer.host, now_s))
        peer.blame = max(0.0, peer.blame - passed_s * 1_000 / FORGIVEN_MS)
        if not is_too_much or peer.is_trusted:
            return None
        peer.blame = 0.0
        self._hosts.begin(peer.host, now_s)
        return PeerRefused(self._refused.begin(peer.text, now_s))

    def is_refused(self, peer: Peer) -> bool:
        """Whether the connections of `peer` are to be closed."""
        return not peer.is_trusted and self._refused.is_running(peer.text, trio.current_time())

    def is_host_refused(self, host: str) -> bool:
        """Whether nobody is let in from an address: one peer after the other did wrong there, and
        nobody is known there who is trusted."""
        now_s = trio.current_time()
        if self._hosts.times(host, now_s) <= HOST_PEERS_MAX:
            return False
        is_shared = any(peer.is_trusted and host in peer.hosts for peer in self._peers)
        return self._hosts.is_running(host, now_s) and not is_shared
