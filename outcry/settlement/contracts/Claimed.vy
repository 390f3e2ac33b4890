# pragma version 0.4.3
# pragma evm-version prague
"""
@title Which withdrawals of many rollup blocks a vault has paid, in one call
@license Apache-2.0
@notice It is on no chain: `eth_call` of its creation returns its code, which ends with `CLAIMED`.
"""

interface Vault:
    def claimed(number: uint256) -> uint256: view

NUMBERS_MAX: constant(uint256) = 256  # _claimed.NUMBERS_PER_CALL_MAX
CLAIMED: immutable(uint256[NUMBERS_MAX])


@deploy
def __init__(vault: address, numbers: DynArray[uint256, NUMBERS_MAX]):
    found: uint256[NUMBERS_MAX] = empty(uint256[NUMBERS_MAX])
    for i: uint256 in range(len(numbers), bound=NUMBERS_MAX):
        found[i] = staticcall Vault(vault).claimed(numbers[i])
    CLAIMED = found
