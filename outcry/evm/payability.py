"""Simulates whether a holder can pay out an ERC-20 token, which its issuer may have frozen.

    found = run_steps(try_payment(token, vault, [receiver], amount), call)

`call` sends its argument as an `eth_call`, and returns the result, or None if the call reverts.
"""

import re
from collections.abc import Generator, Sequence
from itertools import product
from typing import Final, NamedTuple, TypeVar

from outcry.primitives.evm.anchors import keccak
from outcry.primitives.evm.calldata import calldata
from outcry.primitives.secp256k1 import checksum_address

STRANGER: Final = keccak(b"outcry/payability")[12:]  # an address that no issuer has frozen
_WORD: Final = re.compile(r"0x[0-9a-fA-F]{64}")

T = TypeVar("T")
Calls = Generator[dict[str, str], str | None, T]


class Payability(NamedTuple):
    """The smallest units that are `held`, and whether the token refuses to move them."""

    held: int
    is_frozen: bool


def try_payment(
    token: bytes, holder: bytes, receivers: Sequence[bytes], amount: int
) -> Calls[Payability]:
    """Try to pay `amount`, or else the whole balance, to any of the `receivers`.

    A payout between two calls can make that fail, so a refusal is tried once more.
    """
    found = yield from _try_once(token, holder, receivers, amount)
    if found.is_frozen:
        found = yield from _try_once(token, holder, receivers, amount)
    return found


def _try_once(
    token: bytes, holder: bytes, receivers: Sequence[bytes], amount: int
) -> Calls[Payability]:
    held = _word((yield _call(token, holder, "balanceOf(address)", holder)))
    if held is None:
        return Payability(0, is_frozen=True)
    for receiver, tried in product(receivers, sorted({min(amount, held), held})):
        if (yield from _transfers(token, holder, receiver, tried)):
            return Payability(held, is_frozen=False)
    # Some tokens refuse an empty transfer from anybody.
    return Payability(held, held > 0 or (yield from _transfers(token, STRANGER, receivers[0], 0)))


def _transfers(token: bytes, sender: bytes, receiver: bytes, amount: int) -> Calls[bool]:
    """Whether a transfer would succeed. Some tokens, such as USDT, return nothing."""
    result = yield _call(token, sender, "transfer(address,uint256)", receiver, amount)
    return result is not None and _word(result) != 0


def _call(token: bytes, sender: bytes, function: str, owner: bytes, *more: int) -> dict[str, str]:
    data = "0x" + calldata(function, checksum_address(owner), *more).hex()
    return {"from": checksum_address(sender), "to": checksum_address(token), "data": data}


def _word(result: str | None) -> int | None:
    return int(found[0], 16) if (found := _WORD.match(result or "")) else None
