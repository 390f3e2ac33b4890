# pragma version 0.4.3
# pragma evm-version prague
"""
@title Proofs of Groth16 on BN254, by the precompiles of EIP-196 and EIP-197
@license Apache-2.0
@dev `primitives/groth16.py` holds the other half. A key is alpha, beta, gamma and delta, then a
    point for the constant and one for each input. The precompiles refuse what is not in its group.
"""

struct Proof:
    a: uint256[2]
    b: uint256[4]
    c: uint256[2]

PRIME: constant(uint256) = (
    21888242871839275222246405745257275088696311157297823662689037894645226208583
)
ORDER: constant(uint256) = (
    21888242871839275222246405745257275088548364400416034343698204186575808495617
)
PAIRING: constant(address) = 0x0000000000000000000000000000000000000008
G1_BYTES: constant(uint256) = 64
G2_BYTES: constant(uint256) = 128
GAMMA_AT: constant(uint256) = G1_BYTES + G2_BYTES
DELTA_AT: constant(uint256) = GAMMA_AT + G2_BYTES
CONSTANT_AT: constant(uint256) = DELTA_AT + G2_BYTES
INPUTS_MAX: constant(uint256) = 24
KEY_BYTES_MAX: constant(uint256) = CONSTANT_AT + (1 + INPUTS_MAX) * G1_BYTES


@internal
@view
def check(key: Bytes[KEY_BYTES_MAX], proof: Proof, inputs: DynArray[uint256, INPUTS_MAX]):
    """
    @notice Fail unless the proof holds for these inputs; those that are left out are zero.
    @dev An input plus the order would hold as well, and be another nullifier. If gamma is delta,
        anybody can prove anything.
    """
    gamma: Bytes[G2_BYTES] = slice(key, GAMMA_AT, G2_BYTES)
    delta: Bytes[G2_BYTES] = slice(key, DELTA_AT, G2_BYTES)
    assert gamma != delta, "unsound key"
    at: uint256 = CONSTANT_AT
    claimed: uint256[2] = abi_decode(slice(key, at, G1_BYTES), uint256[2])
    for scalar: uint256 in inputs:
        assert scalar < ORDER, "no scalar"
        at += G1_BYTES
        claimed = ecadd(claimed, ecmul(abi_decode(slice(key, at, G1_BYTES), uint256[2]), scalar))
    pairs: Bytes[4 * (G1_BYTES + G2_BYTES)] = concat(
        abi_encode(proof.a[0], (PRIME - proof.a[1]) % PRIME, proof.b),
        slice(key, 0, GAMMA_AT),
        abi_encode(claimed),
        gamma,
        abi_encode(proof.c),
        delta,
    )
    is_one: Bytes[32] = raw_call(PAIRING, pairs, max_outsize=32, is_static_call=True)
    assert convert(is_one, uint256) == 1, "wrong proof"
