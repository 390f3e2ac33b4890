# pragma version 0.4.3
# pragma evm-version prague
# Code for a pool or token that has gone bad. It answers every call with `words` times one `word`;
# without words it reverts, and with too many it burns all gas.

word: immutable(uint256)
words: immutable(uint256)


@deploy
def __init__(repeated: uint256, count: uint256):
    word = repeated
    words = count


@external
@raw_return
def __default__() -> Bytes[2048]:
    assert words > 0
    assert words <= 64, UNREACHABLE
    answer: uint256[64] = empty(uint256[64])
    for n: uint256 in range(words, bound=64):
        answer[n] = word
    return slice(abi_encode(answer), 0, 32 * words)
