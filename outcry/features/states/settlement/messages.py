"""The EIP-712 messages that owners sign for a proven state, as in `EvmKey.sign(digest)`."""

from collections.abc import Iterable
from functools import reduce

from outcry.features.states.settlement.connection import BoundContract
from outcry.features.states.settlement.state import StateContract
from outcry.features.states.types.slots import StateOrder
from outcry.primitives.evm.anchors import keccak, word
from outcry.primitives.evm.eip712 import Fields, TypedMessage, contract_separator


def _numbers(*names: str) -> Fields:
    return tuple(("uint256", name) for name in names)


OPEN = TypedMessage("Open", _numbers("state", "key", "nonce", "expires"))
PULL = TypedMessage(
    "Pull", (*_numbers("state"), ("address", "token"), *_numbers("amount", "head", "terms", "hash"))
)
RUN = TypedMessage("Run", (*_numbers("state", "author"), ("bytes32", "words"), *_numbers("nonce")))


def open_digest(state: StateContract, owner: bytes, key: int, expires_s: int) -> bytes:
    """The consent to one new account with this key. It reads the owner's nonce."""
    nonce = state.chain.states.read("nonces", owner)
    return OPEN.digest(_separator(state, state.chain.states), state.number, key, nonce, expires_s)


def pull_digest(state: StateContract, order: StateOrder) -> bytes:
    """The consent to an order, and to taking what it sells from the wallet. It reads the token."""
    taken = state.amount(order.sells, order.most)
    fields = state.number, *taken, order.head, order.terms, order.hash(state.domain)
    return PULL.digest(_separator(state, state.chain.states), *fields)


def run_digest(state: StateContract, author: int, words: Iterable[int], nonce: int = 0) -> bytes:
    """An author's consent to a run of words."""
    separator = _separator(state, state.chain.blocks)
    return RUN.digest(separator, state.number, author, running_hash(words), nonce)


def running_hash(words: Iterable[int]) -> bytes:
    """The contracts' hash of a run, or of a block's payouts."""
    return reduce(lambda before, one: keccak(before + word(one)), words, bytes(32))


def _separator(state: StateContract, contract: BoundContract) -> bytes:
    return contract_separator("Outcry states", state.chain.chain_id, contract.address)
