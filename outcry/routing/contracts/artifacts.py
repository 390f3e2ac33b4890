"""The compiled contracts of this folder. `scripts/routing_contracts.py` writes them."""

from functools import cache
from importlib import resources
from typing import NamedTuple

import msgspec


class Bytecode(NamedTuple):
    """The code that creates a contract, and the code that it has then."""

    creation: bytes
    runtime: bytes


@cache
def bytecode(contract: str) -> Bytecode:
    """The code of a contract, such as `Aggregator`."""
    file = resources.files(__package__ or "") / "artifacts" / f"{contract}.json"
    found = msgspec.json.decode(file.read_bytes())
    return Bytecode(*(bytes.fromhex(found[key][2:]) for key in ("bytecode", "bytecode_runtime")))
