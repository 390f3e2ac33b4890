"""Write the verifying keys of development networks; run this after a statement has changed.

    .venv/bin/python scripts/development_keys.py

Networks that were founded with the keys before cannot prove with the new ones.
"""

from outcry.primitives import codec
from outcry.primitives.notes.development import FILE
from outcry.privacy.keys import DEVELOPMENT_TRAPDOOR, ProvingKeys

LINE_BYTES = 48

if __name__ == "__main__":
    encoded = codec.encode(ProvingKeys.derived(DEVELOPMENT_TRAPDOOR).verifying)
    FILE.write_text(encoded.hex("\n", -LINE_BYTES) + "\n")
