"""The proving keys of all statements, and their file.

    keys = ProvingKeys.load(path, expected=terms.keys)
    proof = keys.prove(TRANSACTION, claim, secrets)

The file has the compiled rows, too: so no process describes a circuit in order to prove.
"""

from collections.abc import Mapping
from contextlib import suppress
from functools import cache, cached_property
from hashlib import sha256
from pathlib import Path
from typing import Final, Self

from outcry.primitives import codec
from outcry.primitives.codec import Bytes32, Record
from outcry.primitives.notes.development import development_keys
from outcry.primitives.notes.keys import FILE_BYTES_MAX, NO_CEREMONY, VerifyingKeys
from outcry.primitives.runtime.durable import replace_file
from outcry.privacy.cache import cache_folder, turn_at
from outcry.privacy.circuit.statement import ClaimT, SecretsT, Statement
from outcry.privacy.groth16.faults import KeysDiffer as KeysDiffer
from outcry.privacy.groth16.faults import KeysUnusable as KeysUnusable
from outcry.privacy.groth16.prover import THREADS_MAX, OnProgress, Prover
from outcry.privacy.groth16.proving_key import ProvingKey
from outcry.privacy.groth16.setup import Trapdoor, derive
from outcry.privacy.statements import STATEMENTS

DEVELOPMENT_TRAPDOOR: Final = Trapdoor.from_seed(b"outcry/notes/development/1")


class _File(Record, tag="outcry/notes/proving-keys/1"):
    ceremony: Bytes32
    transaction: ProvingKey
    liquidation: ProvingKey
    opening: ProvingKey
    association: ProvingKey


class ProvingKeys:
    """A key for each statement, by its name, and the hash of the `ceremony` that has made them."""

    def __init__(self, ceremony: bytes, keys: Mapping[str, ProvingKey]) -> None:
        self.ceremony = ceremony
        self.keys = {statement.name: keys[statement.name] for statement in STATEMENTS}
        self._provers: dict[str, Prover] = {}

    @staticmethod
    def development() -> "ProvingKeys":
        """Those of development networks. A user's first call takes seconds; then they are kept."""
        return _development()

    @classmethod
    def derived(cls, trapdoor: Trapdoor) -> Self:
        """Keys whose secrets are known, labelled as such."""
        return cls(
            NO_CEREMONY, {each.name: derive(each.compile(), trapdoor) for each in STATEMENTS}
        )

    @classmethod
    def load(cls, path: Path, expected: VerifyingKeys | None = None) -> Self:
        """Read proving keys from a file.

        Errors: `KeysUnusable`; `KeysDiffer` if they do not belong to the `expected` ones.
        """
        try:
            with path.open("rb") as file:
                content = file.read(FILE_BYTES_MAX + 1)
        except OSError as error:
            raise KeysUnusable(f"cannot read proving keys from {path}: {error.strerror}") from None
        try:
            return cls.from_bytes(content, expected)
        except KeysUnusable as fault:
            raise type(fault)(f"{path}: {fault.sentence}") from None

    @classmethod
    def from_bytes(cls, content: bytes, expected: VerifyingKeys | None = None) -> Self:
        """What `to_bytes` gave. Errors: those of `load`."""
        try:
            file = codec.decode(_File, content, bytes_max=FILE_BYTES_MAX)
        except (codec.Malformed, codec.Oversized):
            raise KeysUnusable("this is not a complete file of proving keys") from None
        keys = cls(file.ceremony, {each.name: getattr(file, each.name) for each in STATEMENTS})
        keys.verifying = keys._verifying(content)
        if expected is not None and keys.verifying != expected:
            found, wanted = keys.verifying.proving.hex(), expected.proving.hex()
            if found == wanted:
                raise KeysDiffer("these proving keys have other verifying keys than the network")
            raise KeysDiffer(f"these proving keys have the SHA-256 {found}, not {wanted}")
        return keys

    def to_bytes(self) -> bytes:
        """The content of their file."""
        return codec.encode(_File(self.ceremony, **self.keys))

    def save(self, path: Path) -> None:
        """Write their file, all of it or nothing."""
        replace_file(path, self.to_bytes())

    @cached_property
    def verifying(self) -> VerifyingKeys:
        """What a network needs to know of them."""
        return self._verifying(self.to_bytes())

    def prove(
        self,
        statement: Statement[ClaimT, SecretsT],
        claim: ClaimT,
        secrets: SecretsT,
        on_progress: OnProgress | None = None,
        threads_max: int = THREADS_MAX,
    ) -> bytes:
        """128 bytes that show the claim; they have passed their check. See `Prover.prove`.

        Errors: `Untrue` if the secrets do not make the claim true; `KeyUnfit`, `KernelMissing`.
        """
        return self.prepare(statement).prove(statement, claim, secrets, on_progress, threads_max)

    def prepare(self, statement: Statement[ClaimT, SecretsT]) -> Prover:
        """Make its key ready, as its first proof would. Errors: `KeyUnfit`, `KernelMissing`."""
        if statement.name not in self._provers:
            self._provers[statement.name] = Prover(self.keys[statement.name])
        return self._provers[statement.name]

    def _verifying(self, content: bytes) -> VerifyingKeys:
        each = {name: key.verifying for name, key in self.keys.items()}
        return VerifyingKeys(self.ceremony, sha256(content).digest(), **each)


def kept_at(verifying: VerifyingKeys) -> Path:
    """Where the user's cache has the proving keys for these, if it has them."""
    return cache_folder() / f"{verifying.proving.hex()}.keys"


def kept_keys(verifying: VerifyingKeys) -> ProvingKeys | None:
    """The proving keys for these, if this machine has them or can derive them."""
    if verifying == development_keys():
        return ProvingKeys.development()
    try:
        return ProvingKeys.load(kept_at(verifying), verifying)
    except KeysUnusable:
        return None


@cache
def _development() -> ProvingKeys:
    expected = development_keys()
    path = kept_at(expected)
    with turn_at(path):
        with suppress(KeysUnusable):
            return ProvingKeys.load(path, expected)
        keys = ProvingKeys.derived(DEVELOPMENT_TRAPDOOR)
        if keys.verifying != expected:
            raise KeysDiffer("the statements have changed; run scripts/development_keys.py")
        with suppress(OSError):  # without a cache, the next process derives them again
            keys.save(path)
        return keys
