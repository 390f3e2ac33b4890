"""Deploys the contracts of proven states, and verifies them from the address of `States` alone.

A factory creates all contracts and records the hashes of their creation code. The verification
compares those, and the factory's own transaction, with what this release would send.
"""

from collections.abc import Callable
from pathlib import Path
from typing import Any, cast

import msgspec
from eth_abi.abi import encode
from eth_utils.abi import get_abi_input_types

from outcry.exchange.types.genesis import DEVELOPMENT_CHAINS
from outcry.features.states.settlement.connection import BoundContract, EvmConnection, StateCall
from outcry.features.states.settlement.faults import StateKeysForgeable, StatesNotGenuine
from outcry.features.states.types.keys import StateKeys, StatementKey, development_circuits
from outcry.features.states.types.ledger import StateLedger
from outcry.primitives.bn254.field import from_word, to_word
from outcry.primitives.evm.anchors import WORD_BYTES, keccak
from outcry.primitives.notes.keys import NO_CEREMONY
from outcry.primitives.secp256k1 import checksum_address
from outcry.settlement import artifacts
from outcry.settlement.calls import address_created
from outcry.settlement.deploying.inspection import creation_block
from outcry.settlement.faults import ChainContradiction, PreparedUnusable
from outcry.settlement.reading import view_if_there

FACTORY, *CREATED = artifacts.STATE_CONTRACTS
_KEY_WORDS = 22

Progress = Callable[[int, int], None]
"""A callback with the steps done and their total."""


class StatesPlan(msgspec.Struct, frozen=True):
    """All that a deployer chooses. `bond` and `inbox_fee` are those of the open state 0.

    `inbox_fee` is in wei, and the other amounts are in the stake token's smallest unit.
    """

    keys: StateKeys
    stake_token: bytes
    state_fee: int
    token_fee: int
    seat_stake: int
    bond: int
    inbox_fee: int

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

    def address(self, name: str = "States") -> bytes:
        """The address of one of the contracts."""
        return bytes.fromhex(address_created(self.factory, 1 + CREATED.index(name))[2:])

    def creations(self) -> list[bytes]:
        """The creation code of each contract, with its arguments."""
        plan, keys, stake = self.plan, self.plan.keys, self.plan.stake_token
        verifier, registry, burner, _, by_stake, blocks, states = map(self.address, CREATED)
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
        return [creation_code(name, *arguments[name]) for name in CREATED]


def words_of(data: bytes) -> list[int]:
    """Points as the numbers that a contract takes."""
    return [from_word(data[at : at + WORD_BYTES]) for at in range(0, len(data), WORD_BYTES)]


def creation_code(name: str, *arguments: Any) -> bytes:
    """What creates a contract with these arguments."""
    artifact = artifacts.load(name)
    (declared,) = (item for item in artifact.abi if item["type"] == "constructor")
    types = get_abi_input_types(cast(Any, declared))
    return bytes.fromhex(artifact.bytecode[2:]) + encode(types, arguments)


def deploy_states(
    chain: EvmConnection, plan: StatesPlan, folder: Path, on_progress: Progress | None = None
) -> StatesDeployment:
    """Deploy all contracts. With the same `folder`, a repetition sends only what is missing.

    Errors: `StateKeysForgeable`, `PreparedUnusable` for another plan, and those of `send`.
    """
    plan.check_keys(chain.chain_id)
    chain.erc20(plan.stake_token).read("totalSupply")  # fails if it is no token
    receipt = chain.send(StateCall(None, creation_code(FACTORY)), folder / f"{FACTORY}.json")
    if receipt.contract is None:
        raise ChainContradiction("the receipt of a deployment names no contract")
    deployment = StatesDeployment(chain.chain_id, receipt.contract, receipt.block, plan)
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
    """The deployment whose `States` is at this address, if code and wiring are this release's.

    It does not show that the keys are those of the ceremony that they name.
    Errors: `StatesNotGenuine`, any other `ChainFault`.
    """
    web3, shown = chain.web3, checksum_address(address)
    registry = view_if_there(web3, shown, "REGISTRY()(address)", "")
    maker = registry and view_if_there(web3, registry, "FACTORY()(address)", "")
    if not maker:
        raise StatesNotGenuine(f"{shown} is not a proven-state contract on chain {chain.chain_id}")
    factory = BoundContract(web3, FACTORY, bytes.fromhex(maker[2:]))
    made = checksum_address(factory.address), factory.read("CREATED"), creation_code(FACTORY)
    block = creation_block(web3, *made)
    if block is None or address_created(factory.address, len(CREATED)) != shown:
        raise StatesNotGenuine(f"{shown} was not created by this release's factory")
    deployment = StatesDeployment(chain.chain_id, factory.address, block, _plan(chain, address))
    hashes = factory.read("hashes")
    for index, creation in enumerate(deployment.creations()):
        if hashes[index : index + 1] != (keccak(creation),):
            raise StatesNotGenuine(f"the {CREATED[index]} of {shown} has other code or wiring")
    return deployment


def _plan(chain: EvmConnection, address: bytes) -> StatesPlan:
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
    )
