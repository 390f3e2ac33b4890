"""The sets of a network's epochs, agreed on with real keys, and nodes that tell of them.

chain = ChainOfSets(4)
chain.epoch(replaced=[2])                  # a newcomer at place 2, from the next epoch on
node = Teller(chain)                       # or one that lies: Teller(chain, lambda told: ...)
Seals(node, chain.sets[0], NETWORK, EPOCH_MS)
"""

from collections.abc import Callable, Collection, Sequence
from itertools import count
from typing import Any

import msgspec

from outcry.consensus.set_agreement import sign_set
from outcry.exchange.types.network import FIRST_EPOCH, NodeRecord
from outcry.features.staking.types.responses import SealingView
from outcry.primitives import codec
from outcry.primitives.ed25519 import SigningKey
from outcry.primitives.hashing import digest
from outcry.primitives.validator_set import Member, SetCertificate, SetSignature, ValidatorSet

NETWORK = b"\x07" * 32
EPOCH_MS = 60_000


class ChainOfSets:
    """`sets` by epoch from the first on, `certificates` by the epoch that they are for."""

    def __init__(self, members: int) -> None:
        self._numbers = count(1)
        self._keys: dict[bytes, SigningKey] = {}
        first = [self.newcomer(place) for place in range(members)]
        self.sets = [ValidatorSet(FIRST_EPOCH, first)]
        self.certificates: dict[int, SetCertificate] = {}
        self.epoch(agreed=False)

    @classmethod
    def changing(cls, epochs: int, places: int) -> "ChainOfSets":
        """Four validators; in every epoch somebody else has one of the first `places` in turn."""
        made = cls(4)
        for number in range(epochs):
            made.epoch([number % places])
        return made

    @property
    def newest(self) -> ValidatorSet:
        return self.sets[-1]

    def newcomer(self, place: int) -> Member:
        """Somebody with keys that nobody had before."""
        seed = digest("test/newcomer", NETWORK, next(self._numbers).to_bytes(8, "big"))
        key = SigningKey(seed)
        self._keys[key.public] = key
        node = NodeRecord(f"v{place}", "peer", "", seed, bytes(48), seed[:20])
        return Member(seed[:20], place, key.public, 100, 0, codec.encode(node))

    def epoch(self, replaced: Collection[int] = (), *, agreed: bool = True) -> None:
        """One more epoch. Unless its set was `agreed` on in the one before, it is the same."""
        before = self.newest
        if not agreed:
            self.sets.append(before.succeeded(before.epoch + 1))
            return
        members = [
            self.newcomer(item.place) if item.place in replaced else item for item in before.members
        ]
        self.sets.append(ValidatorSet(before.epoch + 1, members))
        self.certificates[self.newest.epoch] = self.certify(self.newest, before.members)

    def certify(self, found: ValidatorSet, signers: Sequence[Member]) -> SetCertificate:
        """What `signers` say in the epoch before `found`, whoever they are."""
        epoch, content = found.epoch - 1, found.digest(NETWORK)
        votes = [
            sign_set(self._keys[item.consensus], NETWORK, epoch, content, item.place)
            for item in signers
        ]
        signatures = [SetSignature(vote.voter, vote.signature) for vote in votes]
        return SetCertificate(epoch, codec.encode(found), signatures)


def shown(certificate: SetCertificate) -> SealingView:
    """What a node says of a set that is agreed on."""
    return SealingView(certificate.epoch + 1, EPOCH_MS, "0x" + codec.encode(certificate).hex())


Lie = Callable[[SealingView], SealingView]


class Teller:
    """A node (`client.transport.http.Nodes`) that answers from a chain; `lie` changes what it
    says."""

    def __init__(self, chain: ChainOfSets, lie: Lie = lambda told: told) -> None:
        self.endpoints = ["http://teller"]
        self.asked = 0
        self.lie = lie
        self._chain = chain

    async def get(self, _path: str, _shape: Any, epoch: int | None = None) -> SealingView:
        self.asked += 1
        known = self._chain.certificates
        running = self._chain.newest.epoch
        wanted = running if epoch is None else epoch
        found = max((number for number in known if number <= wanted), default=None)
        if found is None:
            return self.lie(SealingView(FIRST_EPOCH, EPOCH_MS, ""))
        return self.lie(shown(known[found]))

    async def get_each(self, path: str, shape: Any) -> dict[str, SealingView]:
        told = {}
        for endpoint in tuple(self.endpoints):
            told[endpoint] = await self.get(path, shape)
            self.demote(endpoint)
        return told

    def demote(self, _endpoint: str) -> None:
        self.endpoints.append(self.endpoints.pop(0))


def renamed(told: SealingView, epoch: int) -> SealingView:
    """The same answer, said to be about another epoch."""
    return msgspec.structs.replace(told, epoch=epoch)


# ---- lies ---------------------------------------------------------------------------------------


def invented(chain: ChainOfSets) -> ValidatorSet:
    """For the epoch that runs, keys that only the liar has."""
    return ValidatorSet(chain.newest.epoch, [chain.newcomer(place) for place in range(4)])


def keys_of_its_own(chain: ChainOfSets) -> Lie:
    found = invented(chain)
    return lambda _: shown(chain.certify(found, found.members))


def signatures_of_another_set(chain: ChainOfSets) -> Lie:
    wire, good = codec.encode(invented(chain)), chain.certificates[chain.newest.epoch]
    return lambda _: shown(SetCertificate(good.epoch, wire, good.signatures))


def help_of_a_third(chain: ChainOfSets) -> Lie:
    """One of the four founders helps the liar, and signs as often as the liar likes."""
    found = invented(chain)
    helper = [chain.sets[0].members[1]]
    return lambda _: shown(chain.certify(found, helper * 4 + found.members[2:]))


def another_sealing_key(chain: ChainOfSets) -> Lie:
    good = chain.certificates[chain.newest.epoch]
    first, *others = chain.newest.members
    node = chain.newcomer(0).node
    changed = Member(first.operator, first.place, first.consensus, first.power, first.since, node)
    wire = codec.encode(ValidatorSet(chain.newest.epoch, [changed, *others]))
    return lambda _: shown(SetCertificate(good.epoch, wire, good.signatures))


def an_old_certificate(chain: ChainOfSets) -> Lie:
    old = shown(chain.certificates[3])
    return lambda _: renamed(old, chain.newest.epoch)


def an_old_certificate_for_another_epoch(chain: ChainOfSets) -> Lie:
    old, newest = chain.certificates[3], chain.newest.epoch
    return lambda _: shown(SetCertificate(newest - 1, old.members, old.signatures))


def no_certificate(_: ChainOfSets) -> Lie:
    return lambda told: SealingView(told.epoch, EPOCH_MS, "")


def no_hex(_: ChainOfSets) -> Lie:
    return lambda told: SealingView(told.epoch, EPOCH_MS, "0xyz")


LIES = (
    keys_of_its_own,
    signatures_of_another_set,
    help_of_a_third,
    another_sealing_key,
    an_old_certificate,
    an_old_certificate_for_another_epoch,
    no_certificate,
    no_hex,
)
"""What a node can say, and nobody must believe, of a chain that most of its founders still decide:
what is true of it they have signed."""
