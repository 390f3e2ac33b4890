# pragma version 0.4.3
# pragma evm-version prague
"""
@title Who bears what dropped rollup blocks have paid
@license Apache-2.0
@dev It is deducted from what the vault owes its receivers, and all holders of the token bear the
    rest in proportion. Each deduction raises everybody's part, and those who were paid before it
    can collect the difference. So the order of exits does not matter.
"""

from ethereum.ercs import IERC20

import guarded
import proofs
import purse

uses: guarded

struct Loss:
    overpaid: uint256
    recovered: uint256
    paid: uint256  # to all holders since the drop

struct Holder:
    debt: uint256  # what it got from dropped rollup blocks, as far as that is not deducted yet
    claims: uint256  # after deductions
    paid: uint256

event Settled:
    account: indexed(address)
    token: uint256
    units: uint256
    deducted: uint256
    paid: uint256

charges_until: public(uint256)  # a token with a loss is not paid before
_charges_until_block: uint256  # nor before this block of the chain
charged: public(HashMap[uint256, uint256])  # a bit for each withdrawal of a dropped rollup block
holders: public(HashMap[address, HashMap[uint256, Holder]])  # by account and token
_losses: HashMap[uint256, Loss]  # by token


@internal
def begin():
    self.charges_until = block.timestamp + staticcall guarded.vault.window_s()
    self._charges_until_block = block.number + staticcall guarded.vault.blocks_min()


@external
def charge(number: uint256, payouts: DynArray[proofs.Payout, proofs.PAYOUTS_MAX], chosen: uint256):
    """
    @notice Note the paid withdrawals of a dropped rollup block as debts. Anyone may send it.
    @param payouts All withdrawals of the rollup block; `chosen` has a bit for each to note.
    @dev Noting receivers with each payment would double its gas. A fee is no debt, because thieves
        could take it in another's name.
    """
    vault: guarded.Vault = guarded.vault
    disputed: uint256 = staticcall vault.disputed()
    assert disputed != 0 and number >= disputed, "not dropped"
    root: bytes32 = proofs.withdrawal_root(number, payouts)
    assert root == staticcall vault.withdrawal_roots(number), "wrong payouts"
    new: uint256 = chosen & staticcall vault.claimed(number) & ~self.charged[number]
    self.charged[number] |= new
    for i: uint256 in range(len(payouts), bound=proofs.PAYOUTS_MAX):
        if (new >> i) & 1 == 1:
            one: proofs.Payout = payouts[i]
            received: uint256 = one.units - purse.bounded(one.fee, one.units)
            self.holders[one.account][one.token].debt += received


@external
def settle(account: address, token: uint256, units: uint256) -> uint256:
    """
    @notice For the vault, after a drop: add `units` to an account's claims.
    @return The units to pay now.
    """
    guarded.check_caller()
    loss: Loss = self._loss(token)
    if loss.overpaid == 0:
        return units
    # Until the last rollup block is final, it can be dropped as well, and the loss can grow.
    last: uint256 = staticcall guarded.vault.disputed() - 1
    assert block.timestamp >= staticcall guarded.vault.payable_from(last), "not final yet"
    assert block.timestamp >= self.charges_until, "not final yet"
    assert block.number >= self._charges_until_block, "not final yet"
    holder: Holder = self.holders[account][token]
    deducted: uint256 = min(holder.debt, units)
    due: uint256 = self._due(token, loss, holder, units)
    self.holders[account][token] = Holder(
        debt=holder.debt - deducted, claims=holder.claims + units - deducted, paid=holder.paid + due
    )
    loss.recovered += deducted
    loss.paid += due
    self._losses[token] = loss
    log Settled(account=account, token=token, units=units, deducted=deducted, paid=due)
    return due


@external
@view
def due(account: address, token: uint256, units: uint256) -> uint256:
    """
    @return What `settle` would have the vault pay; for zero units, what there is to collect.
    """
    loss: Loss = self._loss(token)
    if loss.overpaid == 0:
        return units
    return self._due(token, loss, self.holders[account][token], units)


@internal
@view
def _loss(token: uint256) -> Loss:
    loss: Loss = self._losses[token]
    if loss.overpaid == 0:
        loss.overpaid = staticcall guarded.vault.overpaid(token)
    return loss


@internal
@view
def _due(token: uint256, loss: Loss, holder: Holder, units: uint256) -> uint256:
    """
    @dev All claims add up to at most `assets + missing`. Rounded down once for each holder.
    """
    kind: purse.Token = staticcall guarded.vault.token(token)
    held: uint256 = guarded.vault.address.balance
    if kind.contract != purse.COIN:
        held = staticcall IERC20(kind.contract).balanceOf(guarded.vault.address)
    assets: uint256 = held // kind.scale + loss.paid
    deducted: uint256 = min(holder.debt, units)
    missing: uint256 = loss.overpaid - loss.recovered - deducted
    part: uint256 = (holder.claims + units - deducted) * assets // max(1, assets + missing)
    return part - min(part, holder.paid)
