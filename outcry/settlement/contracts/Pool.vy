# pragma version 0.4.3
# pragma evm-version prague
"""
@title The way out for what is no account's: notes, positions, and what lenders own
@license Apache-2.0
@notice Does nothing while the exchange runs. After its end anybody opens the pool, once, and from
    then on it has the vault pay by proofs like those of the exchange. Anyone may send any call.
@dev The vault makes it, and gives it no more than the last rollup block calls `hidden`: no mistake
    here or in a proof can reach the money of accounts. In the same way no proof of a note or a
    pledge reaches what lenders own. `primitives/notes/` holds the other half of every formula.
    There is no owner and no pause.
"""

import annexes
import groth16
import lending
import proofs
import purse

interface Vault:
    def set_aside(annex: annexes.Annex, accounts_root: bytes32): nonpayable
    def release(account: address, token: uint256, units: uint256): nonpayable
    def take_in(payer: address, token: uint256, units: uint256): payable
    def hidden(token: uint256) -> uint256: view

struct Keys:
    used: Bytes[groth16.KEY_BYTES_MAX]  # the verifying key of the statement at hand
    other: bytes32  # the hash of that of the other statement

struct Gap:
    low: uint256  # no nullifier between these two was used in the exchange
    high: uint256
    place: uint256
    siblings: DynArray[bytes32, proofs.DEPTH_MAX]

struct Notes:
    token: uint256
    units: uint256
    nullifiers: uint256[2]
    rest: uint256[6]  # the inputs between these and the context: what the exchange would make

struct Position:
    nullifier: uint256
    pledges: uint256[lending.PLEDGES]
    debt: uint256

event Opened:
    loans: lending.Loans

event NotesTaken:
    recipient: indexed(address)
    token: uint256
    units: uint256
    fee: uint256
    nullifiers: uint256[2]

event Repaid:
    nullifier: indexed(uint256)
    units: uint256

event Settled:
    nullifier: indexed(uint256)
    seized: uint256[lending.PLEDGES]

event Unlocked:
    nullifier: indexed(uint256)
    recipient: indexed(address)
    token: uint256
    units: uint256

event Presented:
    lender: indexed(address)
    shares: uint256

event Collected:
    lender: indexed(address)
    token: uint256
    units: uint256

EXIT_DOMAIN: constant(bytes32) = keccak256("outcry/notes/exit/1")
GRACE_S: constant(uint256) = 180 * 86_400  # from the opening on; then debts can be settled

vault: public(immutable(Vault))
opened: public(uint256)  # when; zero until then
_accounts_root: bytes32
_notes_root: uint256
_gaps_root: bytes32
_keys: bytes32
_loans: lending.Loans

is_spent: public(HashMap[uint256, bool])  # by the nullifier of a note
is_cleared: public(HashMap[uint256, bool])  # by that of a position: its debt is no more
_gone: HashMap[uint256, uint256[lending.PLEDGES]]  # of its pledges, to lenders or to its owner

is_presented: public(HashMap[uint256, bool])  # by the index of an account
shares: public(HashMap[address, uint256])  # by lender
_fund: HashMap[uint256, uint256]  # by token, all that lenders have got together so far
_collected: HashMap[address, HashMap[uint256, uint256]]  # of that, by lender and token
_reserved: HashMap[uint256, uint256]  # of the vault's `hidden`, what is in no note or position


@deploy
def __init__():
    vault = Vault(msg.sender)


@external
@nonreentrant
def open(annex: annexes.Annex, accounts_root: bytes32, loans: lending.Loans):
    """
    @notice Read the annex of the last rollup block, once the vault has stopped and that is final.
        The vault refuses a second time.
    @param loans What the annex has the hash of; not looked at if it has none.
    """
    extcall vault.set_aside(annex, accounts_root)
    self.opened = block.timestamp
    self._accounts_root = accounts_root
    self._notes_root = convert(annex.notes, uint256)
    self._gaps_root = annex.nullifiers
    self._keys = annex.keys
    if annex.loans != empty(bytes32):
        assert keccak256(abi_encode(loans)) == annex.loans, "wrong loans"
        self._loans = loans
        self._give_lenders(loans.token, loans.cash)
        for slot: uint256 in range(lending.PLEDGES):
            self._give_lenders(loans.pledged[slot], loans.seized[slot])
    log Opened(loans=self._loans)


# Notes


@external
@nonreentrant
def take(
    notes: Notes, recipient: address, fee: uint256, keys: Keys, proof: groth16.Proof, gaps: Gap[2]
):
    """
    @notice Pay what two notes held to `recipient`, but for the `fee`, which the caller gets.
    @param proof Of a transaction without a position. Nothing is made here: what it puts into new
        notes is lost.
    """
    self._check_keys(keccak256(keys.used), keys.other)
    assert fee <= notes.units, "fee too large"
    inputs: DynArray[uint256, groth16.INPUTS_MAX] = [self._notes_root, notes.token, notes.units]
    for i: uint256 in range(2):
        nullifier: uint256 = notes.nullifiers[i]
        self._check_unused(nullifier, gaps[i])
        assert not self.is_spent[nullifier], "spent"
        self.is_spent[nullifier] = True
        inputs.append(nullifier)
    for scalar: uint256 in notes.rest:
        inputs.append(scalar)
    inputs.append(self._context(recipient, fee))
    inputs.append(1)  # `gains`; with zeros for all that follows, no position can change
    groth16.check(keys.used, proof, inputs)
    self._pay(recipient, notes.token, notes.units - fee)
    self._pay(msg.sender, notes.token, fee)
    log NotesTaken(
        recipient=recipient,
        token=notes.token,
        units=notes.units,
        fee=fee,
        nullifiers=notes.nullifiers,
    )


# Positions


@external
@payable
@nonreentrant
def unlock(
    position: Position,
    slot: uint256,
    recipient: address,
    keys: Keys,
    proof: groth16.Proof,
    gap: Gap,
):
    """
    @notice Pay the pledge in `slot` to `recipient`. The caller pays the debt if there still is one:
        as for a deposit, the vault is approved for it, or the coin comes with the call.
    @param proof The owner's opening. It serves for each slot in turn, so that a token that refuses
        does not hold back the others.
    """
    self._check_position(position, 1, self._context(recipient, 0), keys, proof, gap)
    if position.debt > 0 and not self.is_cleared[position.nullifier]:
        self.is_cleared[position.nullifier] = True
        due: uint256 = lending.due(self._loans, position.debt)
        extcall vault.take_in(msg.sender, self._loans.token, due, value=msg.value)
        self._give_lenders(self._loans.token, due)
        log Repaid(nullifier=position.nullifier, units=due)
    else:
        assert msg.value == 0, "amount differs"
    token: uint256 = self._loans.pledged[slot]
    units: uint256 = position.pledges[slot] - self._gone[position.nullifier][slot]
    assert units > 0, "zero units"
    self._gone[position.nullifier][slot] = position.pledges[slot]
    self._pay(recipient, token, units)
    log Unlocked(nullifier=position.nullifier, recipient=recipient, token=token, units=units)


@external
@nonreentrant
def settle(position: Position, keys: Keys, proof: groth16.Proof, gap: Gap):
    """
    @notice Give the lenders what a debt needs of its pledges, at the last prices, if it was not
        paid in time. The rest waits for its owner.
    @param proof An opening by anybody who knows the position's secret; its context is zero.
    """
    self._check_position(position, 0, 0, keys, proof, gap)
    assert block.timestamp >= self.opened + GRACE_S, "not due"
    assert position.debt > 0 and not self.is_cleared[position.nullifier], "no debt"
    self.is_cleared[position.nullifier] = True
    seized: uint256[lending.PLEDGES] = lending.seizure(self._loans, position.pledges, position.debt)
    self._gone[position.nullifier] = seized
    for slot: uint256 in range(lending.PLEDGES):
        self._check_left(self._loans.pledged[slot], seized[slot])
        self._give_lenders(self._loans.pledged[slot], seized[slot])
    log Settled(nullifier=position.nullifier, seized=seized)


# Lenders


@external
@nonreentrant
def present(
    index: uint256,
    owner: address,
    units: DynArray[uint256, purse.TOKENS_MAX],
    proof: DynArray[bytes32, proofs.DEPTH_MAX],
):
    """
    @notice Count the shares of account `index` as those of its `owner`, once; `take` does that for
        shares in notes.
    @param proof As for the vault's `exit`, but for the last sibling, which is the annex.
    """
    assert self._loans.supply > 0, "no lenders"
    leaf: bytes32 = proofs.balance_leaf(index, owner, units)
    assert proofs.root(leaf, index, proof) == self._accounts_root, "wrong proof"
    assert not self.is_presented[index], "presented"
    self.is_presented[index] = True
    self._credit(owner, units[self._loans.shares])


@external
@nonreentrant
def collect(lender: address, token: uint256):
    """
    @notice Pay a lender what is `owed`. There is more whenever a debt was paid or settled.
    """
    units: uint256 = self._owed(lender, token)
    assert units > 0, "zero units"
    self._collected[lender][token] += units
    self._reserved[token] -= units
    extcall vault.release(lender, token, units)
    log Collected(lender=lender, token=token, units=units)


# Questions


@external
@view
def owed(lender: address, token: uint256) -> uint256:
    """
    @return The lender's part of all that lenders have got of `token`, less what was collected.
    """
    return self._owed(lender, token)


@external
@view
def left(token: uint256) -> uint256:
    """
    @return The units that notes and positions still hold together.
    """
    return staticcall vault.hidden(token) - self._reserved[token]


# Checks


@internal
@view
def _check_keys(transaction: bytes32, opening: bytes32):
    assert self.opened > 0, "not open"
    assert keccak256(concat(transaction, opening)) == self._keys, "wrong keys"


@internal
@view
def _check_unused(nullifier: uint256, gap: Gap):
    assert gap.low < nullifier and nullifier < gap.high, "wrong gap"
    leaf: bytes32 = keccak256(concat(x"03", abi_encode(gap.low, gap.high)))
    assert proofs.root(leaf, gap.place, gap.siblings) == self._gaps_root, "wrong gap"


@internal
@view
def _check_position(
    position: Position, mine: uint256, context: uint256, keys: Keys, proof: groth16.Proof, gap: Gap
):
    self._check_keys(keys.other, keccak256(keys.used))
    assert self._loans.index > 0, "no loans"
    self._check_unused(position.nullifier, gap)
    inputs: DynArray[uint256, groth16.INPUTS_MAX] = [
        self._notes_root, position.nullifier, mine, context
    ]
    for units: uint256 in position.pledges:
        inputs.append(units)
    inputs.append(position.debt)
    groth16.check(keys.used, proof, inputs)


@internal
@view
def _check_left(token: uint256, units: uint256):
    assert self._reserved[token] + units <= staticcall vault.hidden(token), "more than hidden"


@internal
@view
def _context(recipient: address, fee: uint256) -> uint256:
    """
    @dev What binds a proof to this pool and to whom it pays.
    """
    assert recipient != empty(address), "zero account"
    return convert(keccak256(abi_encode(EXIT_DOMAIN, chain.id, self, recipient, fee)), uint256) >> 8


# Money


@internal
def _pay(account: address, token: uint256, units: uint256):
    """
    @notice Hand over what a note or a position held.
    """
    if units == 0:
        return
    self._check_left(token, units)
    if self._loans.supply > 0 and token == self._loans.shares:
        self._reserved[token] += units
        self._credit(account, units)
    else:
        extcall vault.release(account, token, units)


@internal
def _credit(lender: address, shares: uint256):
    self.shares[lender] += shares
    log Presented(lender=lender, shares=shares)


@internal
def _give_lenders(token: uint256, units: uint256):
    self._fund[token] += units
    self._reserved[token] += units


@internal
@view
def _owed(lender: address, token: uint256) -> uint256:
    """
    @dev Rounded down once, however often the lender collects.
    """
    if self.shares[lender] == 0:
        return 0
    part: uint256 = self._fund[token] * self.shares[lender] // self._loans.supply
    return part - self._collected[lender][token]
