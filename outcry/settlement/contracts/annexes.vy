# pragma version 0.4.3
# pragma evm-version prague
"""
@title What a rollup block says beside the balances of accounts
@license Apache-2.0
@dev `primitives/annex.py` holds the other half. The annex is the right child of the balance root.
    Its leaf begins with 0x02, so it can pass neither for an account nor for an inner node.
"""

import purse

struct Annex:
    notes: bytes32  # the root of the tree of notes and positions
    nullifiers: bytes32  # the root of the tree of gaps between those that were used
    keys: bytes32  # the hash of the verifying keys
    tokens: bytes32  # the running hash of those that came after the founding
    loans: bytes32  # the hash of their terms; zero if there are none
    hidden: DynArray[uint256, purse.TOKENS_MAX]  # by token, the units that are no account's


@internal
@pure
def balance_root(annex: Annex, accounts_root: bytes32) -> bytes32:
    leaf: bytes32 = keccak256(
        concat(
            x"02",
            abi_encode(annex.notes, annex.nullifiers, annex.keys, annex.tokens, annex.loans),
            slice(abi_encode(annex.hidden), 64, 32 * len(annex.hidden)),
        )
    )
    return keccak256(concat(x"01", accounts_root, leaf))
