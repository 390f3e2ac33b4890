"""Mistakes in how a client proves to whom it seals, met by nodes that lie."""

from contextlib import AbstractContextManager
from dataclasses import dataclass
from types import SimpleNamespace
from typing import cast

import trio

from outcry.client import KeysUnproven
from outcry.client.envelopes import sealing
from outcry.client.envelopes.sealing import Seals
from outcry.client.transport.http import Nodes
from outcry.exchange.types.network import group_of
from outcry.primitives import codec, ed25519, skipping
from outcry.primitives.hashing import digest
from outcry.primitives.sealing import Group
from outcry.primitives.validator_set import SET_DOMAIN, SetCertificate
from tests.client.envelopes.chain_of_sets import EPOCH_MS, LIES, NETWORK, ChainOfSets, Teller, shown
from tests.mutants.engines import BySeed, Finding
from tests.mutants.registry import Mutant, patched


@dataclass(frozen=True)
class Tellers(BySeed):
    """A chain of `4 + seed` epochs, and every lie about it; calm, its nodes tell the truth."""

    seed: int = 0

    @property
    def kind(self) -> str:
        return "lying nodes"

    def run(self) -> Finding | None:
        chain = ChainOfSets.changing(4 + self.seed, places=1)
        for lying in LIES:
            if _group(_seals(chain, Teller(chain, lying(chain)))) is not None:
                return Finding("proven", f"a node was believed: {lying.__name__}")
        node = Teller(chain)
        seals = _seals(chain, node)
        newest = _group(seals)
        node.lie = lambda _: shown(chain.certificates[3])
        seals.forget(newest)
        if _group(seals) != newest:
            return Finding("proven", "an old set took the place of a newer one")
        return None

    def calm(self) -> Finding | None:
        chain = ChainOfSets.changing(4 + self.seed, places=4)
        if _group(_seals(chain, Teller(chain))) != group_of(chain.newest):
            return Finding("provable", "an honest node was not believed")
        return None


def _seals(chain: ChainOfSets, node: Teller) -> Seals:
    return Seals(cast(Nodes, node), chain.sets[0], NETWORK, EPOCH_MS)


def _group(seals: Seals) -> Group | None:
    try:
        return trio.run(seals.group)
    except KeysUnproven:
        return None


def believe_any_signature() -> AbstractContextManager[None]:
    return patched((skipping, "ed25519", SimpleNamespace(verify=lambda *_: True)))


def _vouching(signatures, is_enough):
    """Count the power behind these `signatures` of a certificate, and decide otherwise."""

    def is_vouched_for(certificate, known, network):
        message = digest(SET_DOMAIN, network, certificate.body(network))
        power = 0
        for item in signatures(certificate):
            member = known.at(item.voter)
            if member and ed25519.verify(member.consensus, message, item.signature):
                power += member.power
        return is_enough(power, sum(known.powers()))

    return patched((skipping, "is_vouched_for", is_vouched_for))


def count_each_signature() -> AbstractContextManager[None]:
    return _vouching(lambda told: told.signatures, lambda power, total: 3 * power > total)


def believe_one_member() -> AbstractContextManager[None]:
    return _vouching(
        lambda told: {item.voter: item for item in told.signatures}.values(),
        lambda power, _: power > 0,
    )


def take_a_certificate_for_any_epoch() -> AbstractContextManager[None]:
    def certificate(told):
        wire = bytes.fromhex(told.certificate.removeprefix("0x"))
        return codec.decode(SetCertificate, wire, bytes_max=len(wire))

    return patched((sealing, "_certificate", certificate))


def go_back_to_old_sets() -> AbstractContextManager[None]:
    prove = Seals._prove

    async def prove_any(self, told):
        self._known = self._known.succeeded(min(self._known.epoch, told.epoch - 1))
        await prove(self, told)

    return patched((Seals, "_prove", prove_any))


MUTANTS = [
    Mutant(
        "set-signatures-not-checked",
        "A client counts who is said to have signed a set, and checks no signature.",
        "own",
        believe_any_signature,
        Tellers(),
        "proven",
    ),
    Mutant(
        "one-signer-vouches-often",
        "A client counts one validator's signature of a set as often as it is shown.",
        "own",
        count_each_signature,
        Tellers(),
        "proven",
    ),
    Mutant(
        "one-member-vouches-alone",
        "A client takes a set that a single member of the known one has signed.",
        "own",
        believe_one_member,
        Tellers(),
        "proven",
    ),
    Mutant(
        "old-set-under-a-new-epoch",
        "A client takes the certificate of an old set for that of the present one.",
        "own",
        take_a_certificate_for_any_epoch,
        Tellers(),
        "proven",
    ),
    Mutant(
        "back-to-an-old-set",
        "A client that knows a newer set takes an old one, if a node still names it.",
        "own",
        go_back_to_old_sets,
        Tellers(),
        "proven",
    ),
]
