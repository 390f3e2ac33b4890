"""Finds and verifies the contracts of a network's proven state."""

from collections.abc import Iterator, Sequence
from contextlib import contextmanager

from outcry.client import parse_address
from outcry.exchange.types.network import NetworkGenesis
from outcry.features.proven.types.terms import provers_address
from outcry.features.states.settlement.chain import StatesChain
from outcry.features.states.settlement.connection import EvmConnection
from outcry.features.states.settlement.deployment import verify_states
from outcry.features.states.settlement.quorum import QuorumContract
from outcry.features.states.settlement.state import StateContract
from outcry.settlement import Web3Signer

Key = bytes | Web3Signer | None


def open_states(
    genesis: NetworkGenesis, endpoints: Sequence[str], contract: str, key: Key = None
) -> StatesChain:
    """The contracts at an address of the vault's chain.

    Errors: `InvalidKey`, `ChainMismatch`, and those of `StatesChain.connect`.
    """
    with EvmConnection(endpoints, chain_id=genesis.exchange.chain_id) as plain:
        return StatesChain(endpoints, verify_states(plain, parse_address(contract)), key)


@contextmanager
def open_quorum(
    genesis: NetworkGenesis, endpoints: Sequence[str], contract: str, state: int, key: Key = None
) -> Iterator[QuorumContract]:
    """The operators of a state. Errors: those of `open_states` and `QuorumContract.verified`."""
    with open_states(genesis, endpoints, contract, key) as chain:
        provers = provers_address(genesis.network_id())
        yield QuorumContract.verified(StateContract(chain, state), genesis.vault, provers)
