"""Attacks on sealed envelopes, with the network's real cryptography.

    vault = Vault(5, rng)
    vault.reads(1)                       # whether one colluder holds enough shares: it does not
    vault.opened_early(payload, 1)       # whether it can read a payload when it tries

The only file of the lab that knows `primitives.sealing`.
"""

from collections.abc import Callable
from functools import cached_property

from nacl.bindings import crypto_scalarmult_base
from numpy.random import Generator

from outcry.primitives.hashing import digest
from outcry.primitives.sealing import BadBox, Group, Sealed, allocate, open_box, open_sealed, seal

_NETWORK = b"attack lab".ljust(32)
_SHARE_BYTES = 16
_CONTEXT = "outcry/attack-lab/1"


class Vault:
    """A simulated set of validators with equal power and sealing keys; the last ones collude."""

    def __init__(self, validators: int, rng: Generator) -> None:
        self._random: Callable[[int], bytes] = rng.bytes
        self._private = [rng.bytes(32) for _ in range(validators)]
        self._allocation = allocate([1] * validators)

    @cached_property
    def _group(self) -> Group:
        return Group(1, tuple(map(crypto_scalarmult_base, self._private)), self._allocation)

    def reads(self, colluders: int) -> bool:
        """Whether so many colluders can open an envelope by themselves."""
        shares = self._allocation.shares
        return sum(shares[len(shares) - colluders :]) >= self._allocation.threshold

    def opened_early(self, payload: bytes, colluders: int) -> bool:
        """Whether colluders read a sealed `payload` before anybody else releases a share.

        They try their keys on everybody's boxes, and guess the shares that are missing.
        """
        context, sealed = self._sealed(payload, b"victim")
        found: dict[int, bytes] = {}
        for private in self._private[len(self._private) - colluders :]:
            for place in self._allocation.holders:
                shares = self._box(sealed, context, place, private)
                if shares is not None:
                    found[place] = shares
        guesses = {
            place: self._random(_SHARE_BYTES * self._allocation.shares[place])
            for place in self._allocation.holders
            if place not in found
        }
        return self._opened(sealed, context, found, guesses) == payload

    def copied(self, payload: bytes, colluders: int) -> bool:
        """Whether a copy of an envelope under the attacker's account can be sequenced.

        It needs the reports of nearly all. The honest report it only if their own box opens.
        """
        _, sealed = self._sealed(payload, b"victim")
        context = digest(_CONTEXT, _NETWORK, b"copier")
        count = len(self._private)
        opened = [
            self._box(sealed, context, place, self._private[place]) is not None
            for place in range(count - colluders)
        ]
        return sum(opened) + colluders >= count - (count - 1) // 4

    def withheld(self, payload: bytes, colluders: int) -> bool:
        """Whether colluders change what is read by giving or keeping back their shares.

        The honest open it alone; then each colluder's shares are used before those of others.
        """
        context, sealed = self._sealed(payload, b"victim")
        shares = {
            place: open_box(sealed, context, self._group, place, self._private[place])
            for place in self._allocation.holders
        }
        loyal = len(self._private) - colluders
        honest = {place: held for place, held in shares.items() if place < loyal}
        read = {self._opened(sealed, context, honest, {})}
        for place in range(loyal, len(self._private)):
            read.add(self._opened(sealed, context, {place: shares[place]}, honest))
        return read != {payload}

    def _opened(
        self, sealed: Sealed, context: bytes, first: dict[int, bytes], more: dict[int, bytes]
    ) -> bytes | None:
        """The payload that opens with the shares `first`, and as many of `more` as are needed."""
        used = dict(first)
        for place, shares in more.items():
            if self._held(used) < self._allocation.threshold:
                used[place] = shares
        if self._held(used) < self._allocation.threshold:
            return None
        return open_sealed(sealed, context, self._group, used).plain

    def _held(self, shares: dict[int, bytes]) -> int:
        return sum(self._allocation.shares[place] for place in shares)

    def _sealed(self, payload: bytes, account: bytes) -> tuple[bytes, Sealed]:
        context = digest(_CONTEXT, _NETWORK, account)
        return context, seal(payload, context, self._group, self._random)

    def _box(self, sealed: Sealed, context: bytes, place: int, private: bytes) -> bytes | None:
        try:
            return open_box(sealed, context, self._group, place, private)
        except BadBox:
            return None
