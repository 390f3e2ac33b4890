# pragma version 0.4.3
# pragma evm-version prague
"""
@title The formats on which the vault and its guard agree
@license Apache-2.0
@dev A rollup block's statement is a `Head` and its terms, and its content is the hash of that.
    Terms are empty, or three words and then the allowances that change. The words are the root of
    a new tree of validators, and the count and the running hash of the entries that the exchange
    has executed, if it has not consumed them all. Zeros say nothing.
    `primitives/evm/guard.py` holds the other half.
"""

import allowances

struct Head:
    height: uint256
    state_root: bytes32
    balance_root: bytes32
    withdrawal_root: bytes32
    entries: uint256
    accumulator: bytes32
    data_hash: bytes32
    signers_hash: bytes32

interface Guard:
    def add_tree(root: bytes32): nonpayable
    def check_quorum(
        number: uint256,
        content: bytes32,
        signers: Bytes[SIGNERS_BYTES_MAX],
        absent: uint256,
        signature: Bytes[256],
    ) -> bool: view

HEAD_BYTES: constant(uint256) = 256
CHANGES_START: constant(uint256) = 96
TERMS_BYTES_MAX: constant(uint256) = CHANGES_START + allowances.CHANGES_BYTES_MAX
STATEMENT_BYTES_MAX: constant(uint256) = HEAD_BYTES + TERMS_BYTES_MAX
SIGNERS_MAX: constant(uint256) = 64
SIGNER_BYTES: constant(uint256) = 160  # a key of 128 bytes, and a power
SIGNERS_BYTES_MAX: constant(uint256) = SIGNERS_MAX * SIGNER_BYTES
