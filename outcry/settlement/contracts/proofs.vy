# pragma version 0.4.3
# pragma evm-version prague
"""
@title Proofs of what rollup blocks say, and of what an owner offers
@license Apache-2.0
@dev `primitives/keccak_tree.py` and `eip712.py` hold the other half. Leaves begin with 0x00 and
    inner nodes with 0x01, so neither can pass for the other. A tree is filled up with zeros.
"""

import purse

struct Payout:
    account: address
    token: uint256
    units: uint256
    fee: uint256  # of these units, for whoever has them paid

DEPTH_MAX: constant(uint256) = 32
WITHDRAWAL_TREE_DEPTH_MAX: constant(uint256) = 8  # anchors.WITHDRAWAL_TREE_DEPTH_MAX
PAYOUTS_MAX: constant(uint256) = 2**WITHDRAWAL_TREE_DEPTH_MAX
DOMAIN_TYPE: constant(bytes32) = keccak256(
    "EIP712Domain(string name,uint256 chainId,address verifyingContract)"
)
EXIT_TYPE: constant(bytes32) = keccak256("Exit(uint256 account,uint256 token,uint256 fee)")


@internal
@pure
def root(leaf: bytes32, index: uint256, proof: DynArray[bytes32, DEPTH_MAX]) -> bytes32:
    """
    @dev Leaves hold their own index, so none can be proved at another place.
    """
    node: bytes32 = leaf
    position: uint256 = index
    for sibling: bytes32 in proof:
        if position & 1 == 1:
            node = keccak256(concat(x"01", sibling, node))
        else:
            node = keccak256(concat(x"01", node, sibling))
        position = position >> 1
    return node


@internal
@pure
def balance_leaf(
    index: uint256, owner: address, units: DynArray[uint256, purse.TOKENS_MAX]
) -> bytes32:
    return keccak256(
        concat(x"00", abi_encode(index, owner), slice(abi_encode(units), 64, 32 * len(units)))
    )


@internal
@pure
def withdrawal_leaf(number: uint256, index: uint256, payout: Payout) -> bytes32:
    return keccak256(concat(x"00", abi_encode(number, index, payout)))


@internal
@pure
def withdrawal_root(number: uint256, payouts: DynArray[Payout, PAYOUTS_MAX]) -> bytes32:
    """
    @notice The root over all withdrawals of a rollup block.
    """
    level: bytes32[PAYOUTS_MAX] = empty(bytes32[PAYOUTS_MAX])
    count: uint256 = len(payouts)
    for i: uint256 in range(count, bound=PAYOUTS_MAX):
        level[i] = self.withdrawal_leaf(number, i, payouts[i])
    nothing: bytes32 = empty(bytes32)  # each level has its own
    for _: uint256 in range(WITHDRAWAL_TREE_DEPTH_MAX):
        if count <= 1:
            break
        if count & 1 == 1:
            level[count] = nothing
        count = (count + 1) // 2
        for i: uint256 in range(count, bound=PAYOUTS_MAX // 2):
            level[i] = keccak256(concat(x"01", level[2 * i], level[2 * i + 1]))
        nothing = keccak256(concat(x"01", nothing, nothing))
    return level[0]


@internal
@view
def is_offered(
    index: uint256, owner: address, token: uint256, fee: uint256, signature: Bytes[65]
) -> bool:
    """
    @notice Whether an owner signed that whoever sends his exit gets `fee` units of it (EIP-712).
    """
    if len(signature) != 65:
        return False
    domain: bytes32 = keccak256(
        abi_encode(DOMAIN_TYPE, keccak256("Outcry vault"), chain.id, self)
    )
    offer: bytes32 = keccak256(abi_encode(EXIT_TYPE, index, token, fee))
    signer: address = ecrecover(
        keccak256(concat(x"1901", domain, offer)),
        convert(slice(signature, 64, 1), uint256),
        extract32(signature, 0, output_type=uint256),
        extract32(signature, 32, output_type=uint256),
    )
    return signer == owner and owner != empty(address)
