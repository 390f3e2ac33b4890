# pragma version 0.4.3
# pragma evm-version prague
"""
@title Proven states: their accounts, their inboxes and their money
@license Apache-2.0
@notice It has no owner and no upgrade. It pays what a final block of `Blocks` says, and in
    withdrawal mode the balances of the last final root.
@dev A call that writes to an inbox takes the state's fee in the coin for each entry, and returns
    the rest.
"""

import assets
import custody
import grace
import groth16
import layout
import signatures

initializes: custody
initializes: grace
exports: (custody.__interface__, grace.__interface__)

interface Blocks:
    def final_block(state: uint256) -> (uint256, uint256, bool): view
    def payouts(state: uint256, number: uint256) -> bytes32: view

interface Paths:
    def root(leaf: uint256, position: uint256, path: uint256[3][LEVELS]) -> uint256: view

struct Terms:
    owner: address
    operators: address  # the contract that says who can commit
    bond: uint256  # of each operator, in the stake token
    fee_max: uint256

struct State:
    terms: Terms
    fee: uint256
    accounts: uint256
    entries: uint256
    is_closed: bool

event StateRegistered:
    state: indexed(uint256)
    terms: Terms

event AccountOpened:
    state: indexed(uint256)
    owner: indexed(address)
    account: uint256

event Entered:
    state: indexed(uint256)
    index: uint256
    word: uint256
    key: uint256

event OrderRegistered:
    state: indexed(uint256)
    head: uint256
    terms: uint256
    hash: uint256

event Closed:
    state: indexed(uint256)

event Paid:
    state: indexed(uint256)
    receiver: indexed(address)
    token: uint256
    units: uint256

INBOX_S: public(constant(uint256)) = 86_400  # for an entry, and one more for each before it
FEE_LIMIT: constant(uint256) = 2 * 10**16  # or an owner could price out forced withdrawals
PAYOUTS_MAX: constant(uint256) = 752 + 2 * 256  # one for each slot, two for each token
LEVELS: constant(uint256) = 17  # four of balances, the account's fields, and twelve of accounts
BALANCES_FIELD: constant(uint256) = 2  # after the key and the fence, before the history
OPEN: constant(bytes32) = keccak256("Open(uint256 state,uint256 key,uint256 nonce,uint256 expires)")
PULL: constant(bytes32) = keccak256(
    "Pull(uint256 state,address token,uint256 amount,uint256 head,uint256 terms,uint256 hash)"
)

BLOCKS: public(immutable(Blocks))
VERIFIER: public(immutable(address))  # that of `BLOCKS`
PATHS: public(immutable(Paths))
BURNER: public(immutable(address))
STAKE_TOKEN: public(immutable(address))
STATE_FEE: public(immutable(uint256))

count: public(uint256)
states: public(HashMap[uint256, State])
nonces: public(HashMap[address, uint256])  # of `open_for`
inbox_fees: public(HashMap[address, uint256])  # by fee account

# All of these are by state first.
owners: public(HashMap[uint256, HashMap[uint256, address]])  # account 0 is the fee account's
entries: public(HashMap[uint256, HashMap[uint256, uint256]])  # the words that their slots must have
entry_keys: public(HashMap[uint256, HashMap[uint256, uint256]])
orders: public(HashMap[uint256, HashMap[uint256, uint256]])  # their hashes, by head
shares_with: public(HashMap[uint256, HashMap[uint256, bool]])
claimed: public(HashMap[uint256, HashMap[uint256, uint256[5]]])  # by block, a bit for each payout
has_exited: public(HashMap[uint256, HashMap[uint256, bool]])  # by 256 * account + token


@deploy
def __init__(
    blocks: Blocks,
    verifier: address,
    registry: custody.Registry,
    burner: address,
    stake_token: address,
    state_fee: uint256,
    operators: address,
    bond: uint256,
    inbox_fee: uint256,
    paths: Paths,
    grace_s: uint256,
    grace_blocks: uint256,
):
    """
    @param operators With `bond` and `inbox_fee`, those of the open state 0, which has no owner.
    """
    custody.__init__(registry)
    grace.__init__(grace_s, grace_blocks)
    BLOCKS = blocks
    PATHS = paths
    VERIFIER = verifier
    BURNER = burner
    STAKE_TOKEN = stake_token
    STATE_FEE = state_fee
    self._register(
        Terms(owner=empty(address), operators=operators, bond=bond, fee_max=inbox_fee), burner
    )
    self.states[0].fee = inbox_fee


# ---- states --------------------------------------------------------------------------------------


@external
@nonreentrant
def register_state(terms: Terms, fee_account: address) -> uint256:
    """
    @notice Begin a state, for `STATE_FEE` stake tokens that are burnt. Its terms never change.
    """
    assets.take(STAKE_TOKEN, msg.sender, assets.BURNT, STATE_FEE)
    return self._register(terms, fee_account)


@internal
def _register(terms: Terms, fee_account: address) -> uint256:
    assert terms.fee_max <= FEE_LIMIT, "maximum fee above 0.02 coins"
    state: uint256 = self.count
    self.count = state + 1
    self.states[state].terms = terms
    log StateRegistered(state=state, terms=terms)
    self._add_account(state, fee_account)
    return state


@external
@nonreentrant
def list_token(state: uint256, id: uint256):
    """
    @notice List a registered token. In state 0 anybody can, for a burnt `STATE_FEE`.
    """
    if state == 0:
        assets.take(STAKE_TOKEN, msg.sender, assets.BURNT, STATE_FEE)
    else:
        self._check_owner(state)
    custody.add_token(state, id)


@external
def set_fee(state: uint256, fee: uint256):
    self._check_owner(state)
    assert fee <= self.states[state].terms.fee_max, "fee above maximum"
    self.states[state].fee = fee


@external
def set_sharing(state: uint256, other: uint256, is_allowed: bool):
    self._check_owner(state)
    self.shares_with[state][other] = is_allowed


@external
@nonreentrant
def close(state: uint256):
    """
    @notice End commits and entries. Exits begin when the last blocks are proved or reverted, so
        closing undoes no trade.
    """
    self._check_owner(state)
    self._close(state)


@external
@nonreentrant
def announce(state: uint256):
    """
    @notice Begin the grace period, because the first inbox entry that is not final is overdue.
    """
    grace.announce(state, self._deadline(state, (staticcall BLOCKS.final_block(state))[1]))


@external
@nonreentrant
def close_overdue(state: uint256, index: uint256):
    """
    @notice Close a state because an inbox entry is in no final block after its grace period.
    """
    deadline: uint256 = self._deadline(state, index)
    assert index >= (staticcall BLOCKS.final_block(state))[1], "entry is final"
    assert block.timestamp > deadline, "entry not overdue"
    grace.check_over(state, deadline)
    self._close(state)


@internal
@view
def _deadline(state: uint256, index: uint256) -> uint256:
    assert index < self.states[state].entries, "no such entry"
    return self.entries[state][index] >> layout.NUMBER_AT & layout.TIME


@internal
def _close(state: uint256):
    self.states[state].is_closed = True
    log Closed(state=state)


@internal
@view
def _check_owner(state: uint256):
    assert msg.sender == self.states[state].terms.owner, "not the state's owner"


# ---- the inbox -----------------------------------------------------------------------------------


@external
@payable
@nonreentrant
def open(state: uint256, key: uint256, token: uint256, units: uint256):
    """
    @notice Open an account with a key, and deposit to it unless `units` is 0.
    """
    account: uint256 = self._add_account(state, msg.sender)
    cost: uint256 = self._rekey(state, account, key)
    if units != 0:
        cost += self._deposit(state, account, token, units, msg.sender)
    self._charge(cost)


@external
@payable
@nonreentrant
def open_for(
    state: uint256, owner: address, key: uint256, expires: uint256, signature: signatures.Signature
):
    message: bytes32 = keccak256(abi_encode(OPEN, state, key, self.nonces[owner], expires))
    signatures.check(owner, message, signature)
    assert block.timestamp <= expires, "signature expired"
    self.nonces[owner] += 1
    self._charge(self._rekey(state, self._add_account(state, owner), key))


@external
@payable
@nonreentrant
def deposit(state: uint256, account: uint256, owner: address, token: uint256, units: uint256):
    """
    @param owner The account's, because a reorganisation can give its number to another.
    """
    self._check_account(state, account, owner)
    self._charge(self._deposit(state, account, token, units, msg.sender))


@external
@payable
@nonreentrant
def rekey(state: uint256, account: uint256, key: uint256):
    """
    @notice Replace an account's key; with 0 nobody can sign for it.
    """
    self._check_account(state, account, msg.sender)
    self._charge(self._rekey(state, account, key))


@external
@payable
@nonreentrant
def force_withdrawal(state: uint256, account: uint256, token: uint8):
    """
    @notice Have the whole balance of a token paid out by the deadline, or the state can be closed.
    """
    self._check_account(state, account, msg.sender)
    index: uint256 = convert(token, uint256)
    word: uint256 = layout.credit(account, index, 0) | index << layout.SELLS_AT
    self._charge(self._enter(state, layout.FORCED, word, 0))


@external
def register_order(state: uint256, head: uint256, terms: uint256, hash: uint256):
    """
    @notice Consent to an order without a key. Operators ignore it unless `hash` is the order's.
    """
    self._check_account(state, self._account_in(head), msg.sender)
    self._register_order(state, head, terms, hash)


@external
@payable
@nonreentrant
def pull(
    state: uint256, head: uint256, terms: uint256, hash: uint256, signature: signatures.Signature
):
    """
    @notice Register an order on its owner's signature, and deposit what it sells from the wallet.
    """
    account: uint256 = self._account_in(head)
    owner: address = self.owners[state][account]
    token: uint256 = head >> (layout.SELLS_AT - layout.NUMBER_AT) & layout.TOKEN
    amount: custody.Amount = custody.amount(state, token, terms & layout.UNITS)
    assert amount.contract != assets.COIN, "coin cannot be pulled"  # the sender would pay it
    message: bytes32 = keccak256(abi_encode(PULL, state, amount, head, terms, hash))
    signatures.check(owner, message, signature)
    assert block.timestamp <= terms >> layout.UNTIL_AT & layout.TIME, "order expired"
    cost: uint256 = self._deposit(state, account, token, terms & layout.UNITS, owner)
    self._register_order(state, head, terms, hash)
    self._charge(cost)


@internal
@pure
def _account_in(head: uint256) -> uint256:
    return head >> (layout.ACCOUNT_AT - layout.NUMBER_AT) & layout.ACCOUNT


@internal
def _register_order(state: uint256, head: uint256, terms: uint256, hash: uint256):
    assert hash != 0 and hash < groth16.ORDER, "hash is no scalar"
    assert self.orders[state][head] == 0, "order registered"
    self.orders[state][head] = hash
    log OrderRegistered(state=state, head=head, terms=terms, hash=hash)


@internal
@view
def _check_account(state: uint256, account: uint256, owner: address):
    stored: address = self.owners[state][account]
    assert stored != empty(address) and owner == stored, "not the account's owner"


@internal
def _add_account(state: uint256, owner: address) -> uint256:
    account: uint256 = self.states[state].accounts
    assert state < self.count, "no such state"
    assert account <= layout.ACCOUNT, "too many accounts"
    self.states[state].accounts = account + 1
    self.owners[state][account] = owner
    log AccountOpened(state=state, owner=owner, account=account)
    return account


@internal
def _rekey(state: uint256, account: uint256, key: uint256) -> uint256:
    assert key < groth16.ORDER, "key is no scalar"
    self.entry_keys[state][self.states[state].entries] = key
    return self._enter(state, layout.REKEY, layout.credit(account, 0, 0), key)


@internal
def _deposit(
    state: uint256, account: uint256, token: uint256, units: uint256, payer: address
) -> uint256:
    amount: custody.Amount = custody.amount(state, token, units)
    custody.hold(state, token, units)
    cost: uint256 = self._enter(state, layout.DEPOSIT, layout.credit(account, token, units), 0)
    if amount.contract == assets.COIN:
        return cost + amount.value
    assets.take(amount.contract, payer, self, amount.value)
    return cost


@internal
def _enter(state: uint256, kind: uint256, fields: uint256, key: uint256) -> uint256:
    """
    @return The fee.
    @dev If the entries that wait gave no more time, a flood of them would close the state.
    """
    assert not self.states[state].is_closed, "state closed"
    index: uint256 = self.states[state].entries
    waiting: uint256 = index - (staticcall BLOCKS.final_block(state))[1]
    deadline: uint256 = min(block.timestamp + INBOX_S + waiting, layout.TIME)
    word: uint256 = kind << layout.KIND_AT | fields | deadline << layout.NUMBER_AT
    self.entries[state][index] = word
    self.states[state].entries = index + 1
    self.inbox_fees[self.owners[state][0]] += self.states[state].fee
    log Entered(state=state, index=index, word=word, key=key)
    return self.states[state].fee


@internal
@payable
def _charge(cost: uint256):
    """
    @dev A sender who offers the highest fee cannot be kept out by a change of the fee.
    """
    assert msg.value >= cost, "too little coin"
    if msg.value > cost:
        assets.pay(assets.COIN, msg.sender, msg.value - cost)


# ---- payments, which anybody can ask for ---------------------------------------------------------


@external
@nonreentrant
def claim(
    state: uint256,
    number: uint256,
    payouts: DynArray[uint256, PAYOUTS_MAX],
    indexes: DynArray[uint256, PAYOUTS_MAX],
):
    """
    @notice Pay those at these `indexes` of all `payouts` of a final block, unless they are paid.
    """
    running: bytes32 = empty(bytes32)
    for word: uint256 in payouts:
        running = keccak256(abi_encode(running, word))
    assert running == staticcall BLOCKS.payouts(state, number), "other payouts"
    for index: uint256 in indexes:
        bit: uint256 = 1 << index % 256
        if self.claimed[state][number][index // 256] & bit == 0:
            self.claimed[state][number][index // 256] |= bit
            self._pay(state, payouts[index])


@external
@nonreentrant
def exit(state: uint256, place: uint256, units: uint256, path: uint256[3][LEVELS]):
    """
    @notice In withdrawal mode, pay the balance at `place`: 256 times an account, plus a token.
    """
    root: uint256 = self._last_block(state)[0]
    assert not self.has_exited[state][place], "exited"
    assert place >> 8 <= layout.ACCOUNT, "place outside the tree"
    assert units <= layout.UNITS, "units above any balance"
    position: uint256 = (place >> 8) << 10 | BALANCES_FIELD << 8 | place & layout.TOKEN
    assert staticcall PATHS.root(units, position, path) == root, "wrong exit path"
    self.has_exited[state][place] = True
    self._pay(state, layout.credit(place >> 8, place & layout.TOKEN, units))


@external
@nonreentrant
def refund(state: uint256, index: uint256):
    """
    @notice In withdrawal mode, pay a deposit that is in no final block to its account's owner.
    """
    assert index >= self._last_block(state)[1], "deposit is final"
    word: uint256 = self.entries[state][index]
    self.entries[state][index] = 0
    self._pay(state, word)  # other entries have no units


@external
@nonreentrant
def pay_inbox_fees(fee_account: address):
    amount: uint256 = self.inbox_fees[fee_account]
    self.inbox_fees[fee_account] = 0
    assets.pay(assets.COIN, fee_account, amount)


@internal
@view
def _last_block(state: uint256) -> (uint256, uint256, bool):
    last: (uint256, uint256, bool) = staticcall BLOCKS.final_block(state)
    assert self.states[state].is_closed, "state not closed"
    assert last[2], "blocks not final"
    return last


@internal
def _pay(state: uint256, word: uint256):
    token: uint256 = word >> layout.BUYS_AT & layout.TOKEN
    units: uint256 = word >> layout.GOT_AT & layout.UNITS
    receiver: address = BURNER
    if word >> layout.KIND_AT != layout.BURN:
        receiver = self.owners[state][word >> layout.ACCOUNT_AT & layout.ACCOUNT]
    if units != 0:
        custody.release(state, token, units)
        amount: custody.Amount = custody.amount(state, token, units)
        log Paid(state=state, receiver=receiver, token=token, units=units)
        assets.pay(amount.contract, receiver, amount.value)


# ---- for `Blocks` --------------------------------------------------------------------------------


@external
@nonreentrant
def move(state: uint256, token: uint256, other: uint256, others_token: uint256, units: uint256):
    """
    @notice Count units of one state as another's, because their final blocks have traded so.
    """
    assert msg.sender == BLOCKS.address, "not the blocks"
    assert self.shares_with[state][other] and self.shares_with[other][state], "no sharing"
    assert custody.ids[state][token] == custody.ids[other][others_token], "other token"
    custody.release(state, token, units)
    custody.hold(other, others_token, units)


@external
@view
def operation(state: uint256) -> (address, uint256, bool):
    """
    @return The operators' contract, their bond, and whether the state is closed.
    """
    operators: address = self.states[state].terms.operators
    return operators, self.states[state].terms.bond, self.states[state].is_closed
