# pragma version 0.4.3
# pragma evm-version prague
"""
@title The units of each token that all rollup blocks together can pay before they are final
@license Apache-2.0
@dev Rollup blocks state the allowances, because the vault's balance also has deposits and unclaimed
    withdrawals, which a thief can choose. A lower one counts at once, and a higher one when its
    rollup block is final. A payment counts against the allowance for up to two windows.
"""

import disputes
import packed
import purse

uses: disputes
uses: packed

CHANGE_BYTES: constant(uint256) = 9  # a token's id in one byte, and its units in eight
CHANGES_BYTES_MAX: constant(uint256) = CHANGE_BYTES * purse.TOKENS_MAX
PARTS: constant(uint256) = 10  # a payment takes at most 1/N of what is left; a larger one waits
RING: constant(uint256) = 1_024  # bounds the work of `overpaid`

# Both have the number of a rollup block, and below it 64 bits with units.
_stated: HashMap[uint256, uint256]  # by token, its newest allowance
_paid: HashMap[uint256, uint256[RING]]  # by token and number, the sum of the early payments


@internal
def state(number: uint256, changes: Bytes[CHANGES_BYTES_MAX]):
    for i: uint256 in range(len(changes) // CHANGE_BYTES, bound=purse.TOKENS_MAX):
        change: uint256 = convert(slice(changes, i * CHANGE_BYTES, CHANGE_BYTES), uint256)
        token: uint256 = change >> 64
        units: uint256 = change & packed.MASK_64
        usage: packed.Usage = packed.usage(token)
        usage.limit = min(self._raised(token, usage.limit), units)
        packed.set_usage(token, usage)
        self._stated[token] = number << 64 | units


@internal
@view
def _raised(token: uint256, limit: uint256) -> uint256:
    stated: uint256 = self._stated[token]
    units: uint256 = stated & packed.MASK_64
    return units if units > limit and disputes.is_over(stated >> 64) else limit


@internal
@view
def usage_for(number: uint256, token: uint256) -> packed.Usage:
    """
    @dev The first payment of a newer rollup block frees what has become final.
    """
    usage: packed.Usage = packed.usage(token)
    if number > usage.newest:
        if disputes.is_over(usage.boundary):
            usage.limit = self._raised(token, usage.limit)
            usage.older = 0 if disputes.is_over(usage.newest) else usage.newer
            usage.newer = 0
            usage.boundary = usage.newest
        usage.newest = number
    return usage


@internal
@view
def payment_max(number: uint256, token: uint256, usage: packed.Usage) -> uint256:
    occupant: uint256 = self._paid[token][number % RING] >> 64
    if disputes.disputed != 0 or (occupant != number and not disputes.is_over(occupant)):
        return 0
    return (usage.limit - min(usage.limit, usage.older + usage.newer)) // PARTS


@internal
def spend(number: uint256, token: uint256, usage: packed.Usage, units: uint256):
    """
    @dev `units` are above zero, and at most `payment_max`.
    """
    usage.newer += units
    packed.set_usage(token, usage)
    self._paid[token][number % RING] = max(self._paid[token][number % RING], number << 64) + units


@external
@view
def allowance(number: uint256, token: uint256) -> (uint256, uint256, uint256):
    """
    @return A token's allowance, the units that count against it, and the largest withdrawal that
        rollup block `number` can pay before it is final. That may be the next rollup block.
    """
    usage: packed.Usage = self.usage_for(number, token)
    return usage.limit, usage.older + usage.newer, self.payment_max(number, token, usage)


@external
@view
def overpaid(token: uint256) -> uint256:
    """
    @return The units that dropped rollup blocks have paid.
    """
    newest: uint256 = packed.usage(token).newest
    if not disputes.is_dropped(newest):
        return 0
    units: uint256 = 0
    for i: uint256 in range(min(newest - disputes.disputed + 1, RING), bound=RING):
        paid: uint256 = self._paid[token][(newest - i) % RING]
        if disputes.is_dropped(paid >> 64):
            units += paid & packed.MASK_64
    return units
