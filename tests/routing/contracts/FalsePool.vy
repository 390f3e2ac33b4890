# pragma version 0.4.3
# pragma evm-version prague
# Claims to be a pool of Uniswap v3: pays nothing, and makes the calls that a test has planned.

calls: DynArray[Bytes[1024], 2]


@deploy
def __init__(calls: DynArray[Bytes[1024], 2]):
    self.calls = calls


@external
def __default__() -> (int256, int256):
    for data: Bytes[1024] in self.calls:
        raw_call(msg.sender, data)
    return 0, 0
