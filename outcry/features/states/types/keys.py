"""The keys of proven states as the contract `Verifier` publishes them.

    keys = development_state_keys()         # or (1, 2) in tests; it derives nothing
    keys.pieces[11].verifying

`features.states.lib.keys` has the proving keys.
"""

from functools import cache
from pathlib import Path
from typing import Final

from outcry.features.states.types.blocks import PIECES_MAX, SMALL_PIECE
from outcry.primitives import codec
from outcry.primitives.codec import Bytes32, Record, Unsigned
from outcry.primitives.notes.keys import NO_CEREMONY, VerifyingKey

EXIT_SIZE: Final = 0  # stands for the exit among the sizes of pieces
DEVELOPMENT_SIZES: Final = (EXIT_SIZE, 1, 2, SMALL_PIECE)
DEVELOPMENT_FILE: Final = Path(__file__).with_name("development.hex")
KEY_BYTES_PER_SLOT_MAX: Final = 12 << 20  # a longer file of a proving key: refused with E773


class StatementKey(Record):
    """The verifying key for pieces of `size` slots, and the SHA-256 of its proving key's `file`."""

    size: Unsigned
    verifying: VerifyingKey
    file: Bytes32

    @property
    def file_name(self) -> str:
        """The name of that file among a ceremony's results."""
        return "exit.key" if self.size == EXIT_SIZE else f"piece-{self.size}.key"

    @property
    def file_bytes_max(self) -> int:
        """The limit for reading or fetching that file."""
        return (1 + self.size) * KEY_BYTES_PER_SLOT_MAX


class StateKeys(Record):
    """The keys of one `Verifier`. Without a large size, `large` is `small`."""

    ceremony: Bytes32
    exit: StatementKey
    small: StatementKey
    large: StatementKey

    @property
    def each(self) -> tuple[StatementKey, StatementKey, StatementKey]:
        """All three, in the contract's order."""
        return self.exit, self.small, self.large

    @property
    def pieces(self) -> dict[int, StatementKey]:
        """The one or two keys for pieces, by size."""
        return {key.size: key for key in (self.large, self.small)}

    def piece_size(self, slots: int) -> int:
        """The size of pieces for a block of so many slots. Validators have to agree on it."""
        small, large = self.small.size, self.large.size
        return small if slots < min(large, PIECES_MAX * small) else large


def development_state_keys(small: int = SMALL_PIECE, large: int | None = None) -> StateKeys:
    """Keys with which anybody can forge. Errors: KeyError outside `DEVELOPMENT_SIZES`."""
    keys = {key.size: key for key in development_circuits()}
    return StateKeys(NO_CEREMONY, keys[EXIT_SIZE], keys[small], keys[large or small])


@cache
def development_circuits() -> dict[StatementKey, bytes]:
    """Each development key with the SHA-256 of its rows, from `scripts/development_keys.py`."""
    encoded = bytes.fromhex(DEVELOPMENT_FILE.read_text(encoding="ascii"))
    return dict(codec.decode(list[tuple[StatementKey, bytes]], encoded, bytes_max=len(encoded)))
