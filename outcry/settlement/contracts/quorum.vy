# pragma version 0.4.3
# pragma evm-version prague
"""
@title What more than two thirds of the validators' power have signed
@license Apache-2.0
@dev Signers are one after the other, with a key of 128 bytes and a power of 32 each.
"""

import bls

SIGNERS_MAX: constant(uint256) = 32
SIGNER_BYTES: constant(uint256) = 160
ROLLUP_DOMAIN: constant(bytes32) = keccak256("outcry/rollup/3")


@internal
@view
def check(
    number: uint256,
    content: bytes32,
    signers: Bytes[SIGNERS_MAX * SIGNER_BYTES],
    absent: uint256,
    signature: Bytes[256],
):
    """
    @notice Fail unless they signed that rollup block `number` has this content.
    @param absent A bit for each signer, from the lowest: set for those who did not sign.
    @dev Two contents for one number are proof enough against whoever signed both. The keys' holders
        have proved that they know the secrets, so the keys add up safely.
    """
    digest: bytes32 = keccak256(abi_encode(ROLLUP_DOMAIN, chain.id, self, number, content))
    key: Bytes[128] = b""
    signed: uint256 = 0
    total: uint256 = 0
    for i: uint256 in range(len(signers) // SIGNER_BYTES, bound=SIGNERS_MAX):
        power: uint256 = extract32(signers, i * SIGNER_BYTES + 128, output_type=uint256)
        total += power
        if (absent >> i) & 1 == 1:
            continue
        signed += power
        one: Bytes[128] = slice(signers, i * SIGNER_BYTES, 128)
        key = one if len(key) == 0 else bls.sum_of_keys(key, one)
    assert 3 * signed > 2 * total, "too little power"
    assert bls.is_signed(digest, key, signature), "bad signature"
