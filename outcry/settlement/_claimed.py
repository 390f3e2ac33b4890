"""A batched query of which withdrawals of many rollup blocks the vault has paid. Synchronous."""

from collections.abc import Collection

from web3 import Web3

from outcry.primitives.evm.anchors import WORD_BYTES
from outcry.primitives.evm.calldata import calldata
from outcry.settlement import artifacts
from outcry.settlement.reading import RpcRefused, ask, decoded, view

NUMBERS_PER_CALL_MAX = 256  # NUMBERS_MAX of contracts/Claimed.vy
CLAIMED_THREADS_MAX = 2  # anybody can ask through the API: the inbox must not wait behind that
CLAIMED = "claimed(uint256)(uint256)"
_SELECTOR_BYTES = 4


def read_claimed(web3: Web3, vault: str, numbers: Collection[int]) -> dict[int, int]:
    """A bit for each paid withdrawal, from the lowest, by the number of its rollup block.

    Errors: `ChainContradiction`, what the endpoints raise.
    """
    requested, found = sorted(numbers), list[int]()
    for start in range(0, len(requested), NUMBERS_PER_CALL_MAX):
        found += _read(web3, vault, requested[start : start + NUMBERS_PER_CALL_MAX])
    return dict(zip(requested, found, strict=True))


def _read(web3: Web3, vault: str, numbers: list[int]) -> list[int]:
    """If the endpoint does not run a creation in `eth_call`, each rollup block takes a call."""
    arguments = calldata("create(address,uint256[])", vault, numbers)[_SELECTOR_BYTES:]
    creation = {"data": artifacts.load("Claimed").bytecode + arguments.hex()}
    try:
        code = ask(web3, "eth_call", [creation, "latest"], str)
    except RpcRefused:
        return [view(web3, vault, CLAIMED, number) for number in numbers]
    words = code[-2 * WORD_BYTES * NUMBERS_PER_CALL_MAX :]
    return list(decoded(["uint256"] * NUMBERS_PER_CALL_MAX, words)[: len(numbers)])
