"""Mistakes in what becomes of an order before it is executed: its place, and who can read it."""

import random
from contextlib import AbstractContextManager
from dataclasses import dataclass
from hashlib import sha256
from types import SimpleNamespace

import numpy as np
from nacl.bindings import crypto_scalarmult_base

from outcry.consensus import sequencer
from outcry.consensus.committee import Committee, Validator
from outcry.consensus.fair_order import Standing
from outcry.consensus.sequencer import HELD_MS_MAX, Sequencer
from outcry.exchange import envelope
from outcry.exchange.envelope import seal_envelope
from outcry.node.validators import beacon
from outcry.primitives.codec import decode, encode
from outcry.primitives.ed25519 import SigningKey
from outcry.primitives.sealing import (
    BadBox,
    Group,
    allocate,
    allocation,
    open_box,
    open_sealed,
    opening,
    shamir,
)
from outcry.primitives.sealing import sealed as sealing
from tests.mutants.engines import BySeed, Finding
from tests.mutants.registry import Mutant, patched

NETWORK = bytes(32)
ITEMS = 12
STEP_MS = 30


@dataclass(frozen=True)
class Reports(BySeed):
    """Reports of honest validators and liars; leaders let them into the chain as they like."""

    seed: int = 0
    validators: int = 13
    worlds: int = 60

    @property
    def kind(self) -> str:
        return f"reports, n = {self.validators}"

    def run(self) -> Finding | None:
        dice = random.Random(self.seed)
        found = (self._play(dice, (self.validators - 1) // 4) for _ in range(self.worlds))
        return next((finding for finding in found if finding is not None), self._bait())

    def _bait(self) -> Finding | None:
        """A quorum reports two envelopes, but for one validator that never got the first."""
        bait, other = (bytes([item]) * 32 for item in range(2))
        made, quorum = self._sequencer(), 2 * self.validators // 3 + 1
        links = [
            SimpleNamespace(author=author, items=[bait, other] if author else [other], shut=[])
            for author in range(quorum)
        ]
        made.commit(SimpleNamespace(links=links, height=1, time_ms=0))
        if made.commit(SimpleNamespace(links=[], height=2, time_ms=HELD_MS_MAX)):
            return None
        return Finding("held-briefly", f"an envelope still waits after {HELD_MS_MAX} ms")

    def _sequencer(self) -> Sequencer:
        everybody = [Validator(bytes(32), 1) for _ in range(self.validators)]
        return Sequencer(Committee(NETWORK, 1, everybody))

    def calm(self) -> Finding | None:
        return self._play(random.Random(self.seed), 0, spread=0)

    def _play(self, dice: random.Random, liars: int, spread: int = 4) -> Finding | None:
        names = [bytes([item]) * 32 for item in range(ITEMS)]
        lists = []
        for author in range(self.validators):
            places = [item + dice.uniform(0, spread) for item in range(ITEMS)]
            order = sorted(names, key=lambda name: places[name[0]])
            lists.append(order[::-1][: ITEMS // 2] if author < liars else order)
        made = self._sequencer()
        place: dict[bytes, int] = {}
        shown, number = [0] * self.validators, 0
        while len(place) < ITEMS and number < 4 * ITEMS:
            links = []
            for author, list_ in enumerate(lists):
                step = dice.randint(0, 3) if spread else 1
                items = list_[shown[author] : shown[author] + step]
                shown[author] += step
                links.append(SimpleNamespace(author=author, items=items, shut=[]))
            # Time stands still: nothing goes first because others waited for long.
            time_ms = min(number * STEP_MS, HELD_MS_MAX - 1)
            block = SimpleNamespace(links=links, height=number + 1, time_ms=time_ms)
            for circle in made.commit(block):
                place |= dict.fromkeys(circle.names, len(place))
            number += 1
        return self._judge(names, lists[liars:], place)

    @staticmethod
    def _judge(
        names: list[bytes], honest: list[list[bytes]], place: dict[bytes, int]
    ) -> Finding | None:
        for one in names:
            if one not in place:
                return Finding("all-placed", f"item {one[0]}, which all report, has no place")
            for other in names:
                agreed = all(list_.index(one) < list_.index(other) for list_ in honest)
                if agreed and other in place and place[one] > place[other]:
                    told = f"all honest saw item {one[0]} before {other[0]}, which comes first"
                    return Finding("fair-order", told)
        return None


@dataclass(frozen=True)
class Seals(BySeed):
    """Sealed orders, coalitions that want to open them, and senders that copy them."""

    seed: int = 0
    validators: int = 7
    worlds: int = 40

    @property
    def kind(self) -> str:
        return f"seals, n = {self.validators}"

    def run(self) -> Finding | None:
        dice = random.Random(self.seed)
        worlds = ([dice.randint(1, 60) for _ in range(self.validators)] for _ in range(self.worlds))
        found = (self._play(dice, powers) for powers in worlds)
        return next((finding for finding in found if finding is not None), None)

    def calm(self) -> Finding | None:
        """One order, opened by everybody."""
        sealed, group, private = self._seal([1] * self.validators)
        shares = {
            place: open_box(sealed.sealed, sealed.context, group, place, key)
            for place, key in enumerate(private)
        }
        plain = open_sealed(sealed.sealed, sealed.context, group, shares).plain
        return None if plain is not None else Finding("opens", "an honest order is void")

    def _seal(self, powers: list[int]) -> tuple[envelope.SealedEnvelope, Group, list[bytes]]:
        private = [bytes([place + 1]) * 32 for place in range(self.validators)]
        group = Group(1, tuple(map(crypto_scalarmult_base, private)), allocate(powers))
        key = SigningKey(bytes(32))
        wire = seal_envelope(key, NETWORK, b"a" * 20, 0, 9, [], group)
        found = decode(envelope.Transaction, wire, bytes_max=10**5)  # type: ignore[arg-type]
        assert isinstance(found, envelope.SealedEnvelope)
        return found, group, private

    def _play(self, dice: random.Random, powers: list[int]) -> Finding | None:
        sealed, group, private = self._seal(powers)
        shares = group.allocation.shares
        for _ in range(20):
            coalition = [place for place in range(self.validators) if dice.random() < 0.45]
            power = sum(powers[place] for place in coalition)
            can = sum(shares[place] for place in coalition) >= group.allocation.threshold
            if can and 3 * power < sum(powers):
                return Finding("sealed", f"{power} of {sum(powers)} power reads an order early")
            if not can and 12 * power > 5 * sum(powers):
                return Finding("opens", f"{power} of {sum(powers)} power cannot open an order")
        if finding := self._open_misdealt(dice, group, private):
            return finding
        copied = type(sealed)(
            sealed.network, b"b" * 20, *(getattr(sealed, n) for n in sealed.__struct_fields__[2:])
        )
        try:
            open_box(copied.sealed, copied.context, group, group.allocation.holders[0], private[0])
        except (BadBox, IndexError):
            return None
        return Finding("bound", "a copy under another account opens")

    @staticmethod
    def _open_misdealt(dice: random.Random, group: Group, private: list[bytes]) -> Finding | None:
        """Shares that lie on no one line, and two coalitions that open them."""

        def misdeal(key, context, allocation):
            shares = list(shamir.deal(key, context, allocation))
            wrong = allocation.holders[0]
            shares[wrong] = bytes(len(shares[wrong]))
            return tuple(shares)

        with patched((sealing, "deal", misdeal)):
            sealed = sealing.seal(b"payload", bytes(32), group, dice.randbytes)
        shares = {
            place: open_box(sealed, bytes(32), group, place, private[place])
            for place in group.allocation.holders
        }
        orders = sorted(shares), sorted(shares, reverse=True)
        found = set()
        for order in orders:
            some, count = {}, 0
            for place in order:
                if count < group.allocation.threshold:
                    some[place] = shares[place]
                    count += group.allocation.shares[place]
            found.add(open_sealed(sealed, bytes(32), group, some).plain)
        if found != {None}:
            return Finding("one-verdict", "what was sealed wrongly opens for some, or for all")
        return None


@dataclass(frozen=True)
class Secrets(BySeed):
    """What nobody may know before he has done his part: the keys of a circle, and of the beacon."""

    seed: int = 0

    @property
    def kind(self) -> str:
        return "secrets"

    def run(self) -> Finding | None:
        return self._try_ties(random.Random(self.seed)) or self._try_seeds(1_000, blocks=20)

    def calm(self) -> Finding | None:
        """One validator deals, and the epoch is half over."""
        return self._try_seeds(0, blocks=1)

    @staticmethod
    def _try_ties(dice: random.Random) -> Finding | None:
        """A ring of three, and a leader that wants to know how it ends."""
        names = [dice.randbytes(32) for _ in range(3)]
        made = Sequencer(Committee(NETWORK, 1, [Validator(bytes(32), 1) for _ in names]))
        links = [
            SimpleNamespace(author=author, items=names[author:] + names[:author], shut=[])
            for author in range(3)
        ]
        circles = made.commit(SimpleNamespace(links=links, height=1, time_ms=0))
        keys = ({names[0]: dice.randbytes(16)} for _ in range(50))
        orders = {tuple(sequencer.final_order(circles, known, NETWORK)) for known in keys}
        if len(orders) == 1:
            return Finding("ties-unknown", "the order in a circle is known before it is opened")
        return None

    @staticmethod
    def _try_seeds(epoch_ms: int, blocks: int) -> Finding | None:
        """Leaders deal one after the other; the last one would like to know the others' keys."""
        seeds, opened = beacon.Seeds(NETWORK, epoch_ms), False
        sealed, *_ = Seals()._seal([1] * 7)
        for number in range(blocks):
            block = SimpleNamespace(
                epoch=1,
                author=number % 7,
                time_ms=number * 40,
                seed=encode(sealed.sealed),
                change=None,
            )
            found = [seed.place for seed in seeds.see(block)]
            if opened and found:
                return Finding(
                    "seeds-unknown", f"validator {found[-1]} dealt when others had shown"
                )
            opened = opened or bool(found)
        return None if opened else Finding("seeds-opened", "nobody's key is ever opened")


def wait_for_nobody() -> AbstractContextManager[None]:
    return patched((Standing, "held", lambda _self, others: others))


def order_by_hash() -> AbstractContextManager[None]:
    def by_hash(_self, taken):
        items = np.flatnonzero(taken).tolist()
        return [[item] for item in sorted(items, key=lambda item: sha256(b"%d" % item).digest())]

    return patched((Standing, "components", by_hash), (sequencer, "agreed", lambda *_: ()))


def be_ready_for_few() -> AbstractContextManager[None]:
    return patched((Committee, "is_quorum", lambda self, power: 4 * power >= self.total))


def deal_one_share_too_many() -> AbstractContextManager[None]:
    threshold = allocation._threshold

    def lower(powers, shares):
        return max(1, threshold(powers, shares) - 1) if threshold(powers, shares) else 0

    return patched((allocation, "_threshold", lower))


def ask_for_all_shares() -> AbstractContextManager[None]:
    def all_of_them(_powers, shares):
        return sum(shares)

    return patched((allocation, "_threshold", all_of_them))


def bind_the_seal_to_nothing() -> AbstractContextManager[None]:
    return patched((envelope, "_context", lambda *_: bytes(32)))


def break_ties_by_name() -> AbstractContextManager[None]:
    final_order = sequencer.final_order

    def without_keys(circles, _keys, network):
        return final_order(circles, {}, network)

    return patched((sequencer, "final_order", without_keys))


def wait_for_ever() -> AbstractContextManager[None]:
    return patched((sequencer, "HELD_MS_MAX", 2**40))


def believe_any_shares() -> AbstractContextManager[None]:
    return patched((opening, "_derives", lambda *_: True))


def open_seeds_at_once() -> AbstractContextManager[None]:
    return patched((beacon.Seeds, "see", lambda _, block: (beacon.seed_in(block, NETWORK),)))


MUTANTS = [
    Mutant(
        "held-for-ever",
        "An envelope waits for one that a third never sees, as long as it takes.",
        "own",
        wait_for_ever,
        Reports(),
        "held-briefly",
    ),
    Mutant(
        "any-shares-believed",
        "The key that some shares give is taken without looking whether it gives all the others.",
        "own",
        believe_any_shares,
        Seals(),
        "one-verdict",
    ),
    Mutant(
        "ties-by-name",
        "Ties in a circle go by the envelopes' ids, so that a sender can try out which one wins.",
        "own",
        break_ties_by_name,
        Secrets(),
        "ties-unknown",
    ),
    Mutant(
        "seeds-opened-at-once",
        "The keys for the beacon are opened with their blocks: the last one to deal chooses.",
        "own",
        open_seeds_at_once,
        Secrets(),
        "seeds-unknown",
    ),
    Mutant(
        "place-without-waiting",
        "An envelope takes its place while one that all honest saw earlier is still on its way.",
        "own",
        wait_for_nobody,
        Reports(),
        "fair-order",
    ),
    Mutant(
        "ready-for-few",
        "An envelope takes its place when a quarter of the power has reported it.",
        "own",
        be_ready_for_few,
        Reports(),
        "fair-order",
    ),
    Mutant(
        "order-by-hash",
        "What takes its place together is ordered by a hash alone.",
        "own",
        order_by_hash,
        Reports(),
        "fair-order",
    ),
    Mutant(
        "threshold-too-low",
        "One share less than allocated opens an order.",
        "own",
        deal_one_share_too_many,
        Seals(),
        "sealed",
    ),
    Mutant(
        "all-shares-needed",
        "An order opens only with the shares of every validator.",
        "own",
        ask_for_all_shares,
        Seals(),
        "opens",
    ),
    Mutant(
        "seal-bound-to-nobody",
        "The seal is not bound to its sender, so that others can send the same order.",
        "own",
        bind_the_seal_to_nothing,
        Seals(),
        "bound",
    ),
]
