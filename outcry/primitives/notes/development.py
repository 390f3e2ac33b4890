"""The verifying keys of development networks. Their secrets are public: anybody can forge.

`scripts/development_keys.py` writes them into the file beside this one, so that creating such a
network derives nothing. `privacy.keys.ProvingKeys.development` has the proving keys.
"""

from functools import cache
from pathlib import Path
from typing import Final

from outcry.primitives import codec
from outcry.primitives.notes.keys import VerifyingKeys

FILE: Final = Path(__file__).with_suffix(".hex")


@cache
def development_keys() -> VerifyingKeys:
    """The same on every machine."""
    encoded = bytes.fromhex(FILE.read_text(encoding="ascii"))
    return codec.decode(VerifyingKeys, encoded, bytes_max=len(encoded))
