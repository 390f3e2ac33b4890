# pragma version 0.4.3
# pragma evm-version prague
"""
@title The fields of a slot's word, as in `primitives/states/slots.py`
@license Apache-2.0
"""

GOT_AT: constant(uint256) = 63
NUMBER_AT: constant(uint256) = 126  # where an order's head begins
OTHER_AT: constant(uint256) = 182
BUYS_AT: constant(uint256) = 206
SELLS_AT: constant(uint256) = 214
ACCOUNT_AT: constant(uint256) = 222
KIND_AT: constant(uint256) = 246
UNTIL_AT: constant(uint256) = 158  # in an order's terms

UNITS: constant(uint256) = 2**63 - 1
TIME: constant(uint256) = 2**32 - 1
ACCOUNT: constant(uint256) = 2**24 - 1
TOKEN: constant(uint256) = 2**8 - 1
HEAD: constant(uint256) = 2**122 - 1

# A kind is four times a source, plus a target.
KEY: constant(uint256) = 1
REGISTERED: constant(uint256) = 2
PAYEE: constant(uint256) = 1
WALLET: constant(uint256) = 2
CREDIT: constant(uint256) = 0
FILL: constant(uint256) = 4
DEPOSIT: constant(uint256) = 12
FORCED: constant(uint256) = 14
REKEY: constant(uint256) = 15

# A payout is a credit's word, or this kind for the burner.
BURN: constant(uint256) = 1


@internal
@pure
def credit(account: uint256, token: uint256, units: uint256) -> uint256:
    return account << ACCOUNT_AT | token << BUYS_AT | units << GOT_AT
