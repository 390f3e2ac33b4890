# pragma version 0.4.3
# pragma evm-version prague
"""
@title The one way in which money leaves the vault, and the two contracts that belong to it
@license Apache-2.0
@dev Their addresses follow from the hashes of their code, so the vault's creation fixes both.
    The pool is paid nothing before the end, and then at most what is no account's.
"""

import disputes
import purse

uses: disputes
uses: purse

interface Losses:
    def settle(account: address, token: uint256, units: uint256) -> uint256: nonpayable

CODE_BYTES_MAX: constant(uint256) = 24_576

guard: public(immutable(address))
pool: public(immutable(address))
hidden: public(HashMap[uint256, uint256])  # by token, what is left for the pool
_is_granted: bool


@deploy
def __init__(guard_hash: bytes32, pool_hash: bytes32):
    guard = self._address_of(guard_hash)
    pool = self._address_of(pool_hash)


@internal
@view
def _address_of(code_hash: bytes32) -> address:
    hash: bytes32 = keccak256(concat(x"ff", convert(self, bytes20), empty(bytes32), code_hash))
    return convert(convert(hash, uint256) % 2**160, address)


@external
@nonreentrant
def complete(code: Bytes[CODE_BYTES_MAX]):
    """
    @notice Create the guard or the pool, unless it exists. Anyone may send it.
    """
    made: address = self._address_of(keccak256(code))
    assert made == guard or made == pool, "wrong code"
    if not made.is_contract:
        made = raw_create(code, salt=empty(bytes32))


@internal
def pay(account: address, token: uint256, units: uint256, fee: uint256):
    """
    @notice Pay what is due of `units` to `account`, but for the `fee`, which the caller gets.
    """
    due: uint256 = units
    if disputes.first_dropped() != 0:
        due = extcall Losses(guard).settle(account, token, units)
    if due > 0:
        purse.share(account, token, due, fee)


@external
@nonreentrant
def collect(account: address, token: uint256):
    """
    @notice Pay an account its part of the losses that were recovered after its last payment.
    """
    self.pay(account, token, 0, 0)


@internal
def grant(hidden: DynArray[uint256, purse.TOKENS_MAX]):
    self._check_pool()
    assert not self._is_granted, "open already"
    self._is_granted = True
    for token: uint256 in range(len(hidden), bound=purse.TOKENS_MAX):
        self.hidden[token] = hidden[token]


@external
@nonreentrant
def release(account: address, token: uint256, units: uint256):
    """
    @notice For the pool: pay out of what was set aside.
    """
    self._check_pool()
    self.hidden[token] -= units
    self.pay(account, token, units, 0)


@external
@payable
@nonreentrant
def take_in(payer: address, token: uint256, units: uint256):
    """
    @notice For the pool: add a debt that its caller, the `payer`, pays to what was set aside.
    """
    self._check_pool()
    purse.take(payer, token, units)
    self.hidden[token] += units


@internal
@view
def _check_pool():
    assert msg.sender == pool, "not the pool"
