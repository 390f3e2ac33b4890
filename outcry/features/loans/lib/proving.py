"""The proof of a liquidation as a question in bytes, which any process with the keys answers.

    proof = answer(keys, question_of(task))

`python -m outcry.features.loans.lib.proving` is a worker that answers them for a node
(`primitives.runtime.worker`). Each takes one core: a round has proofs enough for all.
"""

from dataclasses import astuple
from functools import partial
from pathlib import Path
from typing import Any, Final

import msgspec

from outcry.features.loans.lib.proposals import Task
from outcry.primitives.bn254.field import from_word, to_word
from outcry.primitives.codec import Record
from outcry.primitives.notes.claims import LiquidationClaim
from outcry.primitives.notes.keys import VerifyingKeys
from outcry.primitives.runtime.worker import Handler, work
from outcry.privacy.keys import KeysUnusable, ProvingKeys, kept_keys
from outcry.privacy.statements import LIQUIDATION, LiquidationSecrets, Position

RELEASE: Final = "outcry/liquidations/1"


class Setup(Record):
    """A proving worker's settings: verifying `keys`, proving key `file` (if empty, the user's)."""

    keys: VerifyingKeys
    file: str
    release: str = RELEASE

    def load(self) -> ProvingKeys:
        """Takes a second. Errors: `KeysUnusable`."""
        keys = ProvingKeys.load(Path(self.file), self.keys) if self.file else kept_keys(self.keys)
        if keys is None:
            raise KeysUnusable("there are no proving keys; name their file as keys under [pool]")
        keys.prepare(LIQUIDATION)
        return keys


def question_of(task: Task) -> bytes:
    """All its numbers as words. It has the position's secret."""
    return msgspec.msgpack.encode(_mapped((task.claim, astuple(task.secrets)), to_word))


def answer(keys: ProvingKeys, question: bytes) -> bytes:
    """The proof; takes a tenth of a second, in which other threads run. Errors: `Untrue`."""
    claim, (position, *sums) = _mapped(msgspec.msgpack.decode(question), from_word)
    secrets = LiquidationSecrets(Position(*position), *sums)
    return keys.prove(LIQUIDATION, LiquidationClaim._make(claim), secrets, threads_max=1)


def _mapped(nested: Any, convert: Any) -> Any:
    if isinstance(nested, list | tuple):
        return [_mapped(item, convert) for item in nested]
    return convert(nested)


def _prepare(data: bytes) -> Handler | None:
    setup = msgspec.msgpack.decode(data, type=Setup)
    if setup.release != RELEASE:  # another one was installed while the node runs
        return None
    return partial(answer, setup.load())


if __name__ == "__main__":
    work(_prepare)
