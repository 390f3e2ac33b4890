"""The shares that simulated peers hold in sealed envelopes and seeds."""

from collections.abc import Sequence
from functools import cache

from outcry.exchange import SealedEnvelope, claimed
from outcry.exchange.types.network import NetworkGenesis, group_of
from outcry.node.keys import NodeKeys
from outcry.node.orders.unsealing.groups import Locked
from outcry.primitives.sealing import agree, open_box_by


class ShareBook:
    """Opens the boxes of all founders, and finds their shares again by those of the first one."""

    def __init__(self, genesis: NetworkGenesis, keys: Sequence[NodeKeys]) -> None:
        founders = genesis.first_set()
        if founders is None:
            raise ValueError("a network without staking has no sealed orders")
        self.group = group_of(founders)
        self._domain = genesis.domain()
        self._keys = [item.sealing for item in keys]
        self._agree = cache(agree)
        self._none = [b""] * len(keys)
        self._known: dict[bytes, list[bytes]] = {}

    def in_envelope(self, wire: bytes) -> list[bytes]:
        """The shares in an envelope by place; empty ones if it is not sealed."""
        envelope = claimed(wire, self._domain).transaction
        return self.in_seal(envelope) if isinstance(envelope, SealedEnvelope) else self._none

    def in_seal(self, locked: Locked) -> list[bytes]:
        """The shares in a sealed envelope or a seed, by place."""
        sealed, context = locked.sealed, locked.context
        return [
            open_box_by(sealed, context, self.group, place, self._agree(key, sealed.ephemeral))
            for place, key in enumerate(self._keys)
        ]

    def remember(self, shares: list[bytes]) -> None:
        """Keep the shares in one seal for `beside`."""
        self._known[shares[0]] = shares

    def beside(self, first: bytes) -> list[bytes]:
        """All shares in the seal in which the first validator holds `first`."""
        return self._known.get(first, self._none)
