# pragma version 0.4.3
# pragma evm-version prague
"""
@title Creates the contracts of proven states, and records from which code
@license Apache-2.0
@notice A contract's code does not show what its constructor has stored; these hashes do. Neither
    the factory nor its deployer has any right in what it has created.
"""

CONTRACTS: constant(uint256) = 8
CREATION_BYTES_MAX: constant(uint256) = 49_152  # EIP-3860

CREATED: public(immutable(uint256))  # its block
_DEPLOYER: immutable(address)

_hashes: DynArray[bytes32, CONTRACTS]


@deploy
def __init__():
    CREATED = block.number
    _DEPLOYER = msg.sender


@external
def create(index: uint256, creation: Bytes[CREATION_BYTES_MAX]) -> address:
    assert msg.sender == _DEPLOYER, "not the deployer"
    assert index == len(self._hashes), "not the next contract"
    self._hashes.append(keccak256(creation))
    return raw_create(creation)


@external
@view
def hashes() -> DynArray[bytes32, CONTRACTS]:
    return self._hashes
