# pragma version 0.4.3
# pragma evm-version prague
"""
@title BLS signatures over BLS12-381, with small public keys
@license Apache-2.0
@notice Checks what `primitives/bls.py` signs, through the precompiles of EIP-2537.
@dev Keys are 128 bytes and signatures 256: coordinates of 64 bytes, as the precompiles take them.
    They refuse what is no point of the curve, and the pairing check what is outside the groups.
"""

MODEXP: constant(address) = 0x0000000000000000000000000000000000000005
G1ADD: constant(address) = 0x000000000000000000000000000000000000000b
G2ADD: constant(address) = 0x000000000000000000000000000000000000000d
PAIRING_CHECK: constant(address) = 0x000000000000000000000000000000000000000F
MAP_FP2_TO_G2: constant(address) = 0x0000000000000000000000000000000000000011

FIELD_MODULUS: constant(Bytes[48]) = x"1a0111ea397fe69a4b1ba7b6434bacd764774b84f38512bf6730d2a0f6b0f6241eabfffeb153ffffb9feffffffffaaab"
NEGATIVE_G1: constant(Bytes[128]) = x"0000000000000000000000000000000017f1d3a73197d7942695638c4fa9ac0fc3688c4f9774b905a14e3a3f171bac586c55e83ff97a1aeffb3af00adb22c6bb00000000000000000000000000000000114d1d6855d545a8aa7d76c8cf2e21f267816aef1db507c96655b9d5caac42364e6f38ba0ecb751bad54dcd6b939c2ca"
SUITE: constant(Bytes[44]) = b"BLS_SIG_BLS12381G2_XMD:SHA-256_SSWU_RO_POP_\x2b"  # and its length


@internal
@view
def sum_of_keys(one: Bytes[128], other: Bytes[128]) -> Bytes[128]:
    """
    @notice The key that a signature by both holders belongs to.
    @dev Only for keys whose holders have proved that they know the secrets.
    """
    return raw_call(G1ADD, concat(one, other), max_outsize=128, is_static_call=True)


@internal
@view
def is_signed(message: bytes32, key: Bytes[128], signature: Bytes[256]) -> bool:
    """
    @notice Whether `signature` of `message` is by `key`.
    """
    # The identity, whose x is zero, would sign every message with the identity.
    if extract32(key, 32) == empty(bytes32):
        return False
    equal: Bytes[32] = raw_call(
        PAIRING_CHECK,
        concat(key, self._hash_to_g2(message), NEGATIVE_G1, signature),
        max_outsize=32,
        is_static_call=True,
    )
    # A chain without the precompile answers nothing, which makes zero.
    return convert(equal, uint256) == 1


@internal
@view
def _hash_to_g2(message: bytes32) -> Bytes[256]:
    """
    @dev `hash_to_curve` of RFC 9380 for G2: SHA-256 expands the message to four field elements
        of 64 bytes, two and two of which are mapped to a point.
    """
    first: bytes32 = sha256(concat(empty(bytes32), empty(bytes32), message, x"010000", SUITE))
    words: bytes32[8] = empty(bytes32[8])
    word: bytes32 = empty(bytes32)
    for i: uint256 in range(8):
        mixed: uint256 = convert(first, uint256) ^ convert(word, uint256)
        word = sha256(concat(convert(mixed, bytes32), convert(convert(i + 1, uint8), bytes1), SUITE))
        words[i] = word
    points: Bytes[512] = concat(
        self._map_to_g2(words[0], words[1], words[2], words[3]),
        self._map_to_g2(words[4], words[5], words[6], words[7]),
    )
    return raw_call(G2ADD, points, max_outsize=256, is_static_call=True)


@internal
@view
def _map_to_g2(a: bytes32, b: bytes32, c: bytes32, d: bytes32) -> Bytes[256]:
    element: Bytes[128] = concat(self._reduced(a, b), self._reduced(c, d))
    return raw_call(MAP_FP2_TO_G2, element, max_outsize=256, is_static_call=True)


@internal
@view
def _reduced(high: bytes32, low: bytes32) -> Bytes[64]:
    """
    @dev A number of 512 bits modulo the field's, by raising it to the power of one.
    """
    remainder: Bytes[48] = raw_call(
        MODEXP,
        concat(
            convert(64, bytes32),
            convert(1, bytes32),
            convert(48, bytes32),
            high,
            low,
            x"01",
            FIELD_MODULUS,
        ),
        max_outsize=48,
        is_static_call=True,
    )
    return concat(empty(bytes16), remainder)
