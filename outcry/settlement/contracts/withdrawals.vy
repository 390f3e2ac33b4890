# pragma version 0.4.3
# pragma evm-version prague
"""
@title The withdrawals of rollup blocks, each paid once
@license Apache-2.0
"""

import disputes
import proofs
import purse

uses: disputes
uses: purse

event Withdrawn:
    number: indexed(uint256)
    index: indexed(uint256)
    account: indexed(address)
    token: uint256
    units: uint256
    fee: uint256

PAYMENT_GAS_MAX: constant(uint256) = 100_000  # who needs more claims by himself

_roots: HashMap[uint256, bytes32]
claimed: public(HashMap[uint256, uint256])  # a bit for each withdrawal of a rollup block


@internal
def add(number: uint256, root: bytes32):
    self._roots[number] = root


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
    disputes.check_final(number)
    payout: proofs.Payout = proofs.Payout(account=account, token=token, units=units, fee=fee)
    leaf: bytes32 = proofs.withdrawal_leaf(number, index, payout)
    assert proofs.root(leaf, index, proof) == self._roots[number], "wrong proof"
    claimed: uint256 = self.claimed[number]
    assert (claimed >> index) & 1 == 0, "already claimed"
    self.claimed[number] = claimed | (1 << index)
    purse.share(account, token, units, fee)
    self._log_withdrawn(number, index, payout)


@external
@nonreentrant
def claim_all(
    number: uint256, payouts: DynArray[proofs.Payout, proofs.PAYOUTS_MAX], chosen: uint256
) -> uint256:
    """
    @notice Pay those withdrawals of rollup block `number` that `chosen` has a bit for, but for what
        was claimed, or is refused by its token or its receiver. The caller gets their fees.
    @param payouts All withdrawals of the rollup block, in order: that takes less than proofs.
    @return A bit for each that was paid now: who asks before he sends knows what is in vain.
    """
    disputes.check_final(number)
    assert proofs.withdrawal_root(number, payouts) == self._roots[number], "wrong payouts"
    claimed: uint256 = self.claimed[number]
    paid: uint256 = 0
    fees: uint256[purse.TOKENS_MAX] = empty(uint256[purse.TOKENS_MAX])
    tokens: uint256 = 0
    for i: uint256 in range(len(payouts), bound=proofs.PAYOUTS_MAX):
        if (chosen >> i) & 1 == 0 or (claimed >> i) & 1 == 1:
            continue
        one: proofs.Payout = payouts[i]
        fee: uint256 = purse.bounded(one.fee, one.units)
        is_paid: bool = raw_call(
            self,
            abi_encode(
                one.account,
                one.token,
                one.units - fee,
                method_id=method_id("pay(address,uint256,uint256)"),
            ),
            gas=PAYMENT_GAS_MAX,
            revert_on_failure=False,
        )
        if is_paid:
            paid |= 1 << i
            fees[one.token] += fee
            tokens = max(tokens, one.token + 1)
            self._log_withdrawn(number, i, one)
    self.claimed[number] = claimed | paid
    for token: uint256 in range(tokens, bound=purse.TOKENS_MAX):
        if fees[token] > 0:
            purse.pay(msg.sender, token, fees[token])
    return paid


@external
def pay(account: address, token: uint256, units: uint256):
    """
    @dev For the vault alone, so that one payment can fail without the others.
    """
    assert msg.sender == self, "not the vault"
    purse.pay(account, token, units)


@external
@view
def is_claimed(number: uint256, index: uint256) -> bool:
    return index < proofs.PAYOUTS_MAX and (self.claimed[number] >> index) & 1 == 1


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
