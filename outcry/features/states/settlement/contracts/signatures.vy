# pragma version 0.4.3
# pragma evm-version prague
"""
@title Owners' signatures of EIP-712 messages for this contract
@license Apache-2.0
"""

struct Signature:
    v: uint8
    r: bytes32
    s: bytes32

DOMAIN: constant(bytes32) = keccak256(
    "EIP712Domain(string name,uint256 chainId,address verifyingContract)"
)


@internal
@view
def check(signer: address, message: bytes32, signature: Signature):
    domain: bytes32 = keccak256(abi_encode(DOMAIN, keccak256("Outcry states"), chain.id, self))
    digest: bytes32 = keccak256(concat(b"\x19\x01", domain, message))
    assert signer != empty(address), "no signer"
    assert ecrecover(digest, signature.v, signature.r, signature.s) == signer, "wrong signature"
