"""Mistakes with ephemeral keys that seal many envelopes, and with work in batches.

pad-once  no context is sealed twice under one ephemeral key
unlinked  no two accounts share an ephemeral key
as-alone  in a batch each item gets the verdict that it gets alone
"""

import os
from dataclasses import dataclass
from functools import partial

from outcry.exchange.envelope import SealedEnvelope, seal_envelope
from outcry.primitives import codec
from outcry.primitives.ed25519 import SigningKey
from outcry.primitives.sealing import Sealer, batches
from outcry.primitives.sealing.sealer import _Session
from tests.mutants.engines import BySeed, Finding
from tests.mutants.perpetuals import rewritten
from tests.mutants.registry import Mutant, patched
from tests.primitives.batching.fuzzing import fuzz
from tests.primitives.sealing.world import GROUP


@dataclass(frozen=True)
class Sealing(BySeed):
    """A trader retries, changes account and forks; then damaged batches are opened."""

    seed: int = 0
    kind = "seals"

    def run(self) -> Finding | None:
        ephemeral = partial(_ephemeral, Sealer())
        if ephemeral(1) == ephemeral(1):
            return Finding("pad-once", "a retry has the pads of the first attempt")
        if ephemeral(2) == ephemeral(3, account=b"b" * 20):
            return Finding("unlinked", "a subaccount has the ephemeral key of its owner")
        of_parent = ephemeral(4)
        with patched((os, "getpid", lambda: 0)):
            if ephemeral(5) == of_parent:
                return Finding("pad-once", "a forked process has the key of its parent")
        try:
            fuzz(self.seed, rounds=30)
        except AssertionError:
            return Finding("as-alone", "a batch has another result than its items")
        return None

    def calm(self) -> Finding | None:
        _ephemeral(Sealer(), 1)
        return None


def _ephemeral(sealer: Sealer, nonce: int, account: bytes = b"a" * 20) -> bytes:
    wire = seal_envelope(SigningKey(bytes(32)), bytes(32), account, nonce, 9, [], GROUP, sealer)
    return codec.decode(SealedEnvelope, wire, bytes_max=len(wire)).sealed.ephemeral


def _mutant(name: str, mistake: str, check: str, *change) -> Mutant:
    return Mutant(name, mistake, "own", partial(rewritten, change), Sealing(), check)


MUTANTS = [
    _mutant(
        "context-sealed-twice",
        "An ephemeral key does not remember what it has sealed.",
        "pad-once",
        *(_Session.claim, "self._contexts.add(context)", "pass"),
    ),
    _mutant(
        "ephemeral-key-inherited",
        "A forked process goes on with the ephemeral key of its parent.",
        "pad-once",
        *(Sealer.seal, "os.getpid(), _forks, ", ""),
    ),
    _mutant(
        "ephemeral-key-for-all-accounts",
        "A trading key has one ephemeral key for all of its accounts.",
        "unlinked",
        *(seal_envelope, "network + account + ", "network + "),
    ),
    _mutant(
        "batch-trusts-the-cipher",
        "In a batch, a key that decrypts the payload need not give the commitments.",
        "as-alone",
        *(batches._open_by_keys, "commitments == sealed.commitments and ", ""),
    ),
    _mutant(
        "batch-takes-any-key",
        "In a batch, a proof may name a key that no shares can give.",
        "as-alone",
        *(batches._open_by_keys, " and keys[index] < _NO_KEY", ""),
    ),
]
