# pragma version 0.4.3
# pragma evm-version prague
"""
@title The verifying keys of all proven states
@license Apache-2.0
@dev A key is alpha, beta, gamma and delta, then a point for the constant and for three inputs.
"""

import groth16

PROOFS_MAX: constant(uint256) = 16

SIZES: public(immutable(uint256[3]))  # by key, the slots of its piece; 0 for the exit
KEYS: public(immutable(uint256[22][3]))
CEREMONY: public(immutable(bytes32))  # zero for keys whose secrets are known
FILES: public(immutable(bytes32[3]))  # the SHA-256 of each proving key


@deploy
def __init__(
    small: uint256, large: uint256, keys: uint256[22][3], ceremony: bytes32, files: bytes32[3]
):
    """
    @param keys For the exit and both sizes. Without a large size, give the small one twice.
    """
    for key: uint256[22] in keys:
        assert key[6] != key[10], "unsound key"
    SIZES = [0, small, large]
    KEYS = keys
    CEREMONY = ceremony
    FILES = files


@external
@view
def holds(
    number: uint256,
    claims: DynArray[uint256[3], PROOFS_MAX],
    proofs: DynArray[uint256[8], PROOFS_MAX],
) -> bool:
    """
    @notice Whether each claim has its proof under the key with this `number`.
    @dev One call of the pairing checks all. The weights follow from all proofs and claims, so the
        errors of wrong ones cannot cancel.
    """
    key: uint256[22] = KEYS[number]
    seed: bytes32 = keccak256(abi_encode(number, claims, proofs))
    pairs: DynArray[uint256[6], PROOFS_MAX + 3] = []
    sums: uint256[4] = empty(uint256[4])
    c: uint256[2] = [0, 0]
    for claim: uint256[3] in claims:
        proof: uint256[8] = proofs[len(pairs)]
        seed = keccak256(seed)
        weight: uint256 = (convert(seed, uint256) >> 128) + 1
        a: uint256[2] = ecmul([proof[0], proof[1]], groth16.ORDER - weight)
        pairs.append([a[0], a[1], proof[2], proof[3], proof[4], proof[5]])
        c = ecadd(c, ecmul([proof[6], proof[7]], weight))
        sums[0] += weight
        for i: uint256 in range(3):
            assert claim[i] < groth16.ORDER, "no scalar"
            term: uint256 = uint256_mulmod(weight, claim[i], groth16.ORDER)
            sums[i + 1] = uint256_addmod(sums[i + 1], term, groth16.ORDER)
    inputs: uint256[2] = [0, 0]
    for i: uint256 in range(4):
        inputs = ecadd(inputs, ecmul([key[14 + 2 * i], key[15 + 2 * i]], sums[i]))
    at: uint256 = 2
    for point: uint256[2] in [ecmul([key[0], key[1]], sums[0]), inputs, c]:
        pairs.append([point[0], point[1], key[at], key[at + 1], key[at + 2], key[at + 3]])
        at += 4
    is_one: Bytes[32] = raw_call(
        groth16.PAIRING,
        slice(abi_encode(pairs), 64, 192 * len(pairs)),
        max_outsize=32,
        is_static_call=True,
    )
    return convert(is_one, uint256) == 1
