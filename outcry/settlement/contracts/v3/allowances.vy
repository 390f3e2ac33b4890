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

CHANGE_BYTES: constant(uint256) = 9  # a token's id in one byte, and its units in eight
CHANGES_BYTES_MAX: constant(uint256) = CHANGE_BYTES * purse.TOKENS_MAX
PARTS: constant(uint256) = 10  # a payment takes at most 1/N of what is left; a larger one waits
RING: constant(uint256) = 1_024  # bounds the work of `overpaid`

# A token's usage is one word. Its lowest 32 bits have the newest rollup block that has paid early,
# and its other fields begin at these bits:
BOUNDARY: constant(uint256) = 32  # a rollup block; when it is final, only recent units count
RECENT: constant(uint256) = 64  # the units that were paid early since that was the newest
USED: constant(uint256) = 128  # all units that count against the allowance
LIMIT: constant(uint256) = 192  # the allowance, unless the stated one is final
_usages: HashMap[uint256, uint256]

# Both have the number of a rollup block, and below it 64 bits with units.
_stated: HashMap[uint256, uint256]  # by token, its newest allowance
_paid: HashMap[uint256, uint256[RING]]  # by token and number, the sum of the early payments


@deploy
def __init__(changes: Bytes[CHANGES_BYTES_MAX]):
    for i: uint256 in range(len(changes) // CHANGE_BYTES, bound=purse.TOKENS_MAX):
        change: uint256 = convert(slice(changes, i * CHANGE_BYTES, CHANGE_BYTES), uint256)
        self._stated[change >> 64] = change & packed.MASK_64


@internal
def state(number: uint256, changes: Bytes[CHANGES_BYTES_MAX]):
    for i: uint256 in range(len(changes) // CHANGE_BYTES, bound=purse.TOKENS_MAX):
        change: uint256 = convert(slice(changes, i * CHANGE_BYTES, CHANGE_BYTES), uint256)
        token: uint256 = change >> 64
        units: uint256 = change & packed.MASK_64
        limit: uint256 = min(self._limit(token), units)
        self._usages[token] = limit << LIMIT | self._usages[token] % 2**LIMIT
        self._stated[token] = number << 64 | units


@internal
@view
def _limit(token: uint256) -> uint256:
    number: uint256 = self._stated[token] >> 64
    if disputes.is_over(number) and not disputes.is_dropped(number):
        return self._stated[token] & packed.MASK_64
    return self._usages[token] >> LIMIT


@internal
@view
def _usage(number: uint256, token: uint256) -> uint256:
    """
    @dev The first payment of a newer rollup block moves the boundary on, if that is final.
    """
    usage: uint256 = self._usages[token]
    newest: uint256 = usage & packed.MASK_32
    if number <= newest:
        return usage
    if not disputes.is_over(usage >> BOUNDARY & packed.MASK_32):
        return usage & ~packed.MASK_32 | number
    recent: uint256 = usage >> RECENT & packed.MASK_64
    return usage >> LIMIT << LIMIT | recent << USED | newest << BOUNDARY | number


@internal
@view
def _refreshed(token: uint256, usage: uint256) -> uint256:
    """
    @dev This can only make room, so a payment that fits without it saves the gas.
    """
    field: uint256 = RECENT if disputes.is_over(usage >> BOUNDARY & packed.MASK_32) else USED
    return self._limit(token) << LIMIT | (usage >> field & packed.MASK_64) << USED | usage % 2**USED


@internal
@pure
def _payment_max(usage: uint256) -> uint256:
    used: uint256 = usage >> USED & packed.MASK_64
    return (max(usage >> LIMIT, used) - used) // PARTS


@internal
@view
def _can_pay(number: uint256, token: uint256) -> bool:
    occupant: uint256 = self._paid[token][number % RING] >> 64
    return disputes.first_dropped() == 0 and (occupant == number or disputes.is_over(occupant))


@internal
@view
def usage_after(number: uint256, token: uint256, units: uint256) -> uint256:
    """
    @return The token's usage with this early payment, or zero if the payment has to wait.
    """
    if units == 0 or not self._can_pay(number, token):
        return 0
    usage: uint256 = self._usage(number, token)
    if units > self._payment_max(usage):
        usage = self._refreshed(token, usage)
        if units > self._payment_max(usage):
            return 0
    return usage + (units << USED | units << RECENT)


@internal
def spend(number: uint256, token: uint256, units: uint256, usage: uint256):
    """
    @param usage The answer of `usage_after`.
    """
    self._usages[token] = usage
    self._paid[token][number % RING] = max(self._paid[token][number % RING], number << 64) + units


@external
@view
def allowance(number: uint256, token: uint256) -> (uint256, uint256, uint256):
    """
    @return A token's allowance, the units that count against it, and the largest withdrawal that
        rollup block `number` can pay before it is final. That may be the next rollup block.
    """
    usage: uint256 = self._refreshed(token, self._usage(number, token))
    largest: uint256 = self._payment_max(usage) if self._can_pay(number, token) else 0
    return usage >> LIMIT, usage >> USED & packed.MASK_64, largest


@external
@view
def overpaid(token: uint256) -> uint256:
    """
    @return The units that dropped rollup blocks have paid.
    """
    newest: uint256 = self._usages[token] & packed.MASK_32
    if not disputes.is_dropped(newest):
        return 0
    units: uint256 = 0
    for i: uint256 in range(min(newest - disputes.first_dropped() + 1, RING), bound=RING):
        paid: uint256 = self._paid[token][(newest - i) % RING]
        if disputes.is_dropped(paid >> 64):
            units += paid & packed.MASK_64
    return units
