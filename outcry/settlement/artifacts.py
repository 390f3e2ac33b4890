"""The compiled contracts that this package carries.

    data = artifacts.load("Vault").calldata("stop", 0)

`settlement/compile.py` writes them; a test compiles the sources again and compares the bytes.
"""

from functools import cache
from importlib import resources
from typing import Any, cast

import msgspec

from outcry.primitives.evm.calldata import calldata
from outcry.settlement.faults import ArtifactUnreadable

STATE_CONTRACTS = (
    "StatesFactory",  # creates the others, in this order
    "Verifier",
    "TokenRegistry",
    "Burner",
    "ListOperators",
    "StakeOperators",
    "Blocks",
    "States",
    "Paths",  # from version 2 on
)
QUORUM = "QuorumOperators"  # one for each network whose validators operate a proven state
THIRD_VAULT = ("Vault3", "Guard")
CONTRACTS = (
    *("Claimed", "FundExit", "Pool", "TestToken", "Trial", "Vault"),
    *THIRD_VAULT,
    *STATE_CONTRACTS,
    QUORUM,
)
FIRST_VAULT = "Vault1"  # has no source any more, and never changes: networks run on it
VAULTS = {1: FIRST_VAULT, 2: "Vault", 3: "Vault3"}  # by version
# The contracts of proven states that version 2 has replaced. They too are kept without sources.
FIRST_STATES = {name: f"{name}1" for name in ("StatesFactory", "Blocks", "States", QUORUM)}
DIRECTORY = "artifacts"


class Artifact(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """One compiled contract; `bytecode` is the deployment code as 0x-prefixed hex."""

    contract: str
    compiler: str
    evm_version: str
    abi: list[dict[str, Any]]
    bytecode: str

    def calldata(self, function: str, *arguments: Any) -> bytes:
        """The call of one of its functions, by name."""
        from eth_utils.abi import abi_to_signature  # slow to import; the API needs only `abi`

        (declared,) = (
            item
            for item in self.abi
            if item.get("name") == function and len(item["inputs"]) == len(arguments)
        )
        return calldata(abi_to_signature(cast(Any, declared)), *arguments)


def encode(artifact: Artifact) -> bytes:
    """The bytes of an artifact's file: indented JSON with a final newline."""
    return msgspec.json.format(msgspec.json.encode(artifact), indent=1) + b"\n"


@cache
def load(name: str) -> Artifact:
    """The artifact of the contract called `name`.

    Errors: `ArtifactUnreadable` when the package does not hold it, or it is damaged.
    """
    file = resources.files(__package__ or "") / DIRECTORY / f"{name}.json"
    try:
        artifact = msgspec.json.decode(file.read_bytes(), type=Artifact)
    except FileNotFoundError:
        raise ArtifactUnreadable(name, "it is not in this package") from None
    except msgspec.DecodeError as error:
        raise ArtifactUnreadable(name, str(error)) from None
    if artifact.contract != name:
        raise ArtifactUnreadable(name, f"it is that of {artifact.contract}")
    return artifact
