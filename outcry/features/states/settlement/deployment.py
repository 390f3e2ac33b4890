"""Deploys the contracts of proven states, and verifies them from the address of `States` alone.

A factory creates all contracts and records the hashes of their creation code. The verification
compares those, and the factory's own transaction, with what this or an earlier release would send.
"""

from collections.abc import Callable
from pathlib import Path
from typing import Any, Literal, cast

import msgspec
from eth_abi.abi import encode
from eth_utils.abi import get_abi_input_types

from outcry.exchange.types.genesis import DEVELOPMENT_CHAINS
from outcry.features.states.settlement.connection import (
    BoundContract,
    EvmConnection,
    StateCall,
    is_recorded,
)
from outcry.features.states.settlement.faults import StateKeysForgeable, StatesNotGenuine
from outcry.features.states.types.keys import StateKeys, StatementKey, development_circuits
from outcry.features.states.types.ledger import StateLedger
from outcry.primitives.bn254.field import from_word, to_word
from outcry.primitives.bn254.poseidon import table_words
from outcry.primitives.evm.anchors import WORD_BYTES, keccak
from outcry.primitives.notes.keys import NO_CEREMONY
from outcry.primitives.notes.tree import CHILDREN
from outcry.primitives.secp256k1 import checksum_address
from outcry.settlement import artifacts
from outcry.settlement.calls import address_created
from outcry.settlement.deploying.inspection import creation_block
from outcry.settlement.faults import ChainContradiction, PreparedUnusable
from outcry.settlement.reading import view_if_there

FACTORY, *CREATED = artifacts.STATE_CONTRACTS
_KEY_WORDS = 22

StatesVersion = Literal[1, 2]
"""Version 1 has no grace periods, and its exits take proofs instead of Merkle paths."""

Progress = Callable[[int, int], None]
"""A callback with the steps done and their total."""


class StatesPlan(msgspec.Struct, frozen=True):
    """All that a deployer chooses. `bond` and `inbox_fee` are those of the open state 0.

    `inbox_fee` is in wei, and the other amounts are in the stake token's smallest unit. Once a
    missed deadline is announced, an operator has `grace_s` and `grace_blocks` of the chain left.
    """

    keys: StateKeys
    stake_token: bytes
    state_fee: int
    token_fee: int
    seat_stake: int
    bond: int
    inbox_fee: int
    grace_s: int = 0
    grace_blocks: int = 0

    @property
    def has_grace(self) -> bool:
        """Whether a missed deadline has to be announced."""
        return bool(self.grace_s or self.grace_blocks)

    @property
    def has_development_keys(self) -> bool:
        """Whether the keys name no ceremony, or one of them has published secrets."""
        known = {key.verifying for key in development_circuits()}
        is_known = any(key.verifying in known for key in self.keys.each)
        return is_known or self.keys.ceremony == NO_CEREMONY

    def check_keys(self, chain_id: int) -> None:
        """Refuse development keys outside development chains. Errors: `StateKeysForgeable`."""
        if self.has_development_keys and chain_id not in DEVELOPMENT_CHAINS:
            raise StateKeysForgeable(
                f"anybody can forge proofs with these keys, and chain {chain_id} is not one for "
                "development"
            )


class StatesDeployment(msgspec.Struct, frozen=True):
    """The contracts that a `factory` has created. None of their logs is older than `block`."""

    chain_id: int
    factory: bytes
    block: int
    plan: StatesPlan
    version: StatesVersion = 1  # the records of that version do not name it

    @property
    def needs_exit_key(self) -> bool:
        """Whether an exit takes a proof, and so a proving key."""
        return self.version == 1

    def needed_keys(self, *, is_prover: bool) -> list[StatementKey]:
        """The proving keys that an operator or node must have, to serve or to prove with."""
        keys = self.plan.keys
        served = [keys.exit] if self.needs_exit_key else []
        return [*served, *keys.pieces.values()] if is_prover else served

    def address(self, name: str = "States") -> bytes:
        """The address of one of the contracts."""
        return bytes.fromhex(address_created(self.factory, 1 + CREATED.index(name))[2:])

    def creations(self) -> list[bytes]:
        """The creation code of each contract, with its arguments."""
        plan, keys, stake = self.plan, self.plan.keys, self.plan.stake_token
        verifier, registry, burner, _, by_stake, blocks, states, paths = map(self.address, CREATED)
        points = [words_of(key.verifying) for key in keys.each]
        files = [key.file for key in keys.each]
        open_state = by_stake, plan.bond, plan.inbox_fee
        arguments: dict[str, tuple[Any, ...]] = {
            "Verifier": (keys.small.size, keys.large.size, points, keys.ceremony, files),
            "TokenRegistry": (stake, plan.token_fee),
            "Burner": (stake,),
            "ListOperators": (states,),
            "StakeOperators": (blocks, stake, plan.seat_stake),
            "Blocks": (states, verifier, stake, StateLedger().root),
            "States": (blocks, verifier, registry, burner, stake, plan.state_fee, *open_state),
        }
        if self.version == 1:
            return [creation_code(artifact_of(name, 1), *arguments[name]) for name in arguments]
        arguments["Blocks"] += plan.grace_s, plan.grace_blocks
        arguments["States"] += paths, plan.grace_s, plan.grace_blocks
        hasher = _bytecode("Paths") + table_words(CHILDREN + 1)
        return [*(creation_code(name, *arguments[name]) for name in arguments), hasher]


def artifact_of(name: str, version: StatesVersion) -> str:
    """The name of a contract's artifact in a version."""
    return artifacts.FIRST_STATES.get(name, name) if version == 1 else name


def words_of(data: bytes) -> list[int]:
    """Points as the numbers that a contract takes."""
    return [from_word(data[at : at + WORD_BYTES]) for at in range(0, len(data), WORD_BYTES)]


def creation_code(name: str, *arguments: Any) -> bytes:
    """What creates a contract with these arguments."""
    artifact = artifacts.load(name)
    (declared,) = (item for item in artifact.abi if item["type"] == "constructor")
    types = get_abi_input_types(cast(Any, declared))
    return _bytecode(name) + encode(types, arguments)


def _bytecode(name: str) -> bytes:
    return bytes.fromhex(artifacts.load(name).bytecode[2:])


def factory_creation(version: StatesVersion) -> StateCall:
    """The first transaction of a deployment."""
    return StateCall(None, creation_code(artifact_of(FACTORY, version)))


def deploy_states(
    chain: EvmConnection, plan: StatesPlan, folder: Path, on_progress: Progress | None = None
) -> StatesDeployment:
    """Deploy all contracts. With the same `folder`, a repetition sends only what is missing.

    What an earlier release has begun there keeps its version.
    Errors: `StateKeysForgeable`, `PreparedUnusable` for another plan, and those of `send`.
    """
    plan.check_keys(chain.chain_id)
    chain.erc20(plan.stake_token).read("totalSupply")  # fails if it is no token
    record = folder / f"{FACTORY}.json"
    version: StatesVersion = 1 if is_recorded(factory_creation(1), record) else 2
    if version == 1:
        plan = msgspec.structs.replace(plan, grace_s=0, grace_blocks=0)
    receipt = chain.send(factory_creation(version), record)
    if receipt.contract is None:
        raise ChainContradiction("the receipt of a deployment names no contract")
    deployment = StatesDeployment(chain.chain_id, receipt.contract, receipt.block, plan, version)
    factory = BoundContract(chain.web3, FACTORY, deployment.factory)
    hashes = factory.read("hashes")
    for index, creation in enumerate(deployment.creations()):
        if index >= len(hashes):
            chain.send(factory.call("create", index, creation), folder / f"{CREATED[index]}.json")
        elif hashes[index] != keccak(creation):
            raise PreparedUnusable(
                f"its {CREATED[index]} has other code or terms; repeat it with its first options, "
                f"or move {folder} away"
            )
        if on_progress:
            on_progress(index + 1, len(CREATED))
    return deployment


def verify_states(chain: EvmConnection, address: bytes) -> StatesDeployment:
    """The deployment whose `States` is at this address, if code and wiring are a release's.

    It does not show that the keys are those of the ceremony that they name.
    Errors: `StatesNotGenuine`, any other `ChainFault`.
    """
    web3, shown = chain.web3, checksum_address(address)
    registry = view_if_there(web3, shown, "REGISTRY()(address)", "")
    maker = registry and view_if_there(web3, registry, "FACTORY()(address)", "")
    if not maker:
        raise StatesNotGenuine(f"{shown} is not a proven-state contract on chain {chain.chain_id}")
    factory = BoundContract(web3, FACTORY, bytes.fromhex(maker[2:]))
    hashes = factory.read("hashes")
    version: StatesVersion = 2 if len(hashes) == len(CREATED) else 1
    made = checksum_address(factory.address), factory.read("CREATED")
    block = creation_block(web3, *made, factory_creation(version).data)
    if block is None or address_created(factory.address, 1 + CREATED.index("States")) != shown:
        raise StatesNotGenuine(f"{shown} was not created by this release's factory")
    plan = _plan(chain, address, version)
    deployment = StatesDeployment(chain.chain_id, factory.address, block, plan, version)
    for index, creation in enumerate(deployment.creations()):
        if hashes[index : index + 1] != (keccak(creation),):
            raise StatesNotGenuine(f"the {CREATED[index]} of {shown} has other code or wiring")
    return deployment


def _plan(chain: EvmConnection, address: bytes, version: StatesVersion) -> StatesPlan:
    """The plan as the contracts tell it."""
    states = BoundContract(chain.web3, "States", address)
    verifier = BoundContract(chain.web3, "Verifier", states.read("VERIFIER"))
    registry = BoundContract(chain.web3, "TokenRegistry", states.read("REGISTRY"))
    _, operators, bond, inbox_fee = states.read("states", 0)[0]
    keys = (
        StatementKey(
            verifier.read("SIZES", key),
            b"".join(to_word(verifier.read("KEYS", key, at)) for at in range(_KEY_WORDS)),
            verifier.read("FILES", key),
        )
        for key in range(3)
    )
    return StatesPlan(
        keys=StateKeys(verifier.read("CEREMONY"), *keys),
        stake_token=states.read("STAKE_TOKEN"),
        state_fee=states.read("STATE_FEE"),
        token_fee=registry.read("TOKEN_FEE"),
        seat_stake=BoundContract(chain.web3, "StakeOperators", operators).read("SEAT_STAKE"),
        bond=bond,
        inbox_fee=inbox_fee,
        grace_s=states.read("GRACE_S") if version > 1 else 0,
        grace_blocks=states.read("GRACE_BLOCKS") if version > 1 else 0,
    )
