"""Derives the addresses of an owner's subaccounts.

    address = subaccount_address(network, owner, 2)

A subaccount is an account like any other, at an address that no key can have. So it has its own
balances, orders and limits, and can be paid into from the chain. Its owner is the main account,
which has number 0; the keys of all accounts are kept there, see `exchange.money.accounts`. Each has
the limits of an account, so an owner can have 17 times as many open orders.
"""

from typing import Annotated

import msgspec

from outcry.primitives.hashing import digest

SUBACCOUNTS_PER_OWNER_MAX = 16  # a higher number is refused with E101

AccountNumber = Annotated[int, msgspec.Meta(ge=0, le=SUBACCOUNTS_PER_OWNER_MAX)]

_SUBACCOUNT = "outcry/subaccount/1"


def subaccount_address(network: bytes, owner: bytes, number: int) -> bytes:
    """The 20 bytes of an owner's account with this number; 0 is the main account."""
    if not number:
        return owner
    return digest(_SUBACCOUNT, network, owner, bytes([number]))[:20]
