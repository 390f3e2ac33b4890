"""Write the verifying keys of development networks; run this after a statement has changed.

    .venv/bin/python scripts/development_keys.py

Networks and proven states that were founded with the keys before cannot prove with the new ones.
"""

from hashlib import sha256
from pathlib import Path

from outcry.features.states.lib.keys import derived_file, keep_key, statement_of
from outcry.features.states.types.keys import DEVELOPMENT_FILE, DEVELOPMENT_SIZES, StatementKey
from outcry.primitives import codec
from outcry.primitives.notes.development import FILE
from outcry.privacy.keys import DEVELOPMENT_TRAPDOOR, ProvingKeys

LINE_BYTES = 48


def write(path: Path, keys: object) -> None:
    """Write encoded keys as lines of hex."""
    path.write_text(codec.encode(keys).hex("\n", -LINE_BYTES) + "\n")


def state_key(size: int) -> tuple[StatementKey, bytes]:
    """A key of proven states and the hash of its rows. The proving key goes into the cache."""
    key, content = derived_file(size)
    keep_key(key, content)
    return key, sha256(statement_of(size).compile().encode()).digest()


if __name__ == "__main__":
    write(FILE, ProvingKeys.derived(DEVELOPMENT_TRAPDOOR).verifying)
    write(DEVELOPMENT_FILE, [state_key(size) for size in DEVELOPMENT_SIZES])
