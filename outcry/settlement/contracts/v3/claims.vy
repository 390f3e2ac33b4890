# pragma version 0.4.3
# pragma evm-version prague
"""
@title The withdrawals of rollup blocks, each paid once: when it is final, or from the allowance
@license Apache-2.0
"""

import allowances
import disputes
import packed
import payments
import proofs
import purse

uses: allowances
uses: disputes
uses: packed
uses: payments

event Withdrawn:
    number: indexed(uint256)
    index: indexed(uint256)
    account: indexed(address)
    token: uint256
    units: uint256
    fee: uint256

PAYMENT_GAS_MAX: constant(uint256) = 100_000  # a receiver that needs more uses `claim`
SETTLEMENT_GAS_MAX: constant(uint256) = 300_000  # the same after a drop, with the guard's work

withdrawal_roots: public(HashMap[uint256, bytes32])


@external
@nonreentrant
def claim(
    number: uint256,
    index: uint256,
    account: address,
    token: uint256,
    units: uint256,
    fee: uint256,
    proof: DynArray[bytes32, proofs.WITHDRAWAL_TREE_DEPTH_MAX],
):
    """
    @notice Pay withdrawal `index` of rollup block `number` to `account`, once. Anyone may send it.
    @param fee Those of the `units` that the caller gets.
    @param proof The siblings of the withdrawal's leaf, lowest first.
    """
    is_early: bool = self._is_early(number)
    payout: proofs.Payout = proofs.Payout(account=account, token=token, units=units, fee=fee)
    leaf: bytes32 = proofs.withdrawal_leaf(number, index, payout)
    assert proofs.root(leaf, index, proof) == self.withdrawal_roots[number], "wrong proof"
    assert not packed.is_claimed(number, index), "already claimed"
    packed.note_claims(number, 1 << index)
    if is_early:
        usage: uint256 = allowances.usage_after(number, token, units)
        assert usage != 0, "not final yet"
        allowances.spend(number, token, units, usage)
    payments.pay(account, token, units, fee)
    self._log_withdrawn(number, index, payout)


@external
@nonreentrant
def claim_all(
    number: uint256, payouts: DynArray[proofs.Payout, proofs.PAYOUTS_MAX], chosen: uint256
) -> uint256:
    """
    @notice Pay those withdrawals of rollup block `number` that `chosen` has a bit for, but for what
        was claimed, has to wait, or is refused by its token or its receiver. The caller gets their
        fees.
    @param payouts All withdrawals of the rollup block, in order: that takes less than proofs.
    @return A bit for each that was paid now: who asks before he sends knows what is in vain.
    """
    is_early: bool = self._is_early(number)
    assert proofs.withdrawal_root(number, payouts) == self.withdrawal_roots[number], "wrong payouts"
    wanted: uint256 = chosen & ~packed.claimed(number, len(payouts))
    gas_max: uint256 = PAYMENT_GAS_MAX if disputes.first_dropped() == 0 else SETTLEMENT_GAS_MAX
    paid: uint256 = 0
    fees: uint256[purse.TOKENS_MAX] = empty(uint256[purse.TOKENS_MAX])
    tokens: uint256 = 0
    for i: uint256 in range(len(payouts), bound=proofs.PAYOUTS_MAX):
        if (wanted >> i) & 1 == 0:
            continue
        one: proofs.Payout = payouts[i]
        usage: uint256 = 0
        if is_early:
            usage = allowances.usage_after(number, one.token, one.units)
            if usage == 0:
                continue
        fee: uint256 = purse.bounded(one.fee, one.units)
        is_paid: bool = raw_call(
            self,
            abi_encode(
                one.account,
                one.token,
                one.units - fee,
                method_id=method_id("pay(address,uint256,uint256)"),
            ),
            gas=gas_max,
            revert_on_failure=False,
        )
        if is_paid:
            if is_early:
                allowances.spend(number, one.token, one.units, usage)
            paid |= 1 << i
            fees[one.token] += fee
            tokens = max(tokens, one.token + 1)
            self._log_withdrawn(number, i, one)
    packed.note_claims(number, paid)
    for token: uint256 in range(tokens, bound=purse.TOKENS_MAX):
        if fees[token] > 0:
            payments.pay(msg.sender, token, fees[token], 0)
    return paid


@external
def pay(account: address, token: uint256, units: uint256):
    """
    @dev For the vault alone, so that one payment can fail without the others.
    """
    assert msg.sender == self, "not the vault"
    payments.pay(account, token, units, 0)


@external
@view
def is_claimed(number: uint256, index: uint256) -> bool:
    return index < proofs.PAYOUTS_MAX and packed.is_claimed(number, index)


@external
@view
def claimed(number: uint256) -> uint256:
    """
    @return A bit for each withdrawal of a rollup block that was paid.
    """
    return packed.claimed(number, proofs.PAYOUTS_MAX)


@internal
@view
def _is_early(number: uint256) -> bool:
    assert not disputes.is_dropped(number), "disputed"
    return not disputes.is_over(number)


@internal
def _log_withdrawn(number: uint256, index: uint256, payout: proofs.Payout):
    log Withdrawn(
        number=number,
        index=index,
        account=payout.account,
        token=payout.token,
        units=payout.units,
        fee=payout.fee,
    )
