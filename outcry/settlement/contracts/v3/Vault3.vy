# pragma version 0.4.3
# pragma evm-version prague
# pragma optimize codesize
"""
@title The exchange's vault, version 3
@license Apache-2.0
@notice Holds everybody's money, and pays it out by what more than two thirds of the voters' power
    signed. Until a rollup block is final it pays only an allowance, and the validators' stake can
    have it dropped through the vault's `guard`. That ends the exchange, and so does a missed
    deadline. Then everybody takes their balance of the last rollup block that counts.
    Money in private notes is paid through the vault's `pool`.
@dev `primitives/evm/` holds the other half of every formula here; the tests run both against each
    other. Amounts are exchange units; a token's scale turns them into its smallest unit. Modules
    that are not in this folder are those of the second vault. There is no owner and no upgrade.
"""

import allowances
import annexes
import claims
import deadlines
import disputes
import formats
import inbox
import packed
import parts
import payments
import proofs
import purse

initializes: packed
initializes: inbox
initializes: parts
initializes: disputes[packed := packed]
initializes: purse[disputes := disputes]
initializes: allowances[disputes := disputes]
initializes: deadlines[disputes := disputes, inbox := inbox, packed := packed]
initializes: payments[disputes := disputes, purse := purse]
initializes: claims[
    allowances := allowances, disputes := disputes, packed := packed, payments := payments
]
exports: (allowances.__interface__, claims.__interface__, deadlines.__interface__)
exports: (disputes.__interface__, inbox.__interface__, parts.__interface__)
exports: (payments.__interface__, purse.__interface__)

struct Rollup:
    number: uint256
    height: uint256
    state_root: bytes32
    balance_root: bytes32
    entries: uint256
    signers_hash: bytes32  # of those who sign the next one
    time: uint256

struct LaterToken:
    id: uint256
    token: purse.Token

event RollupCommitted:
    number: indexed(uint256)
    height: uint256
    state_root: bytes32
    balance_root: bytes32
    withdrawal_root: bytes32
    entries: uint256
    accumulator: bytes32
    signers_hash: bytes32
    before: bytes32
    data: Bytes[parts.BYTES_MAX]

event TermsChanged:
    number: indexed(uint256)
    terms: Bytes[formats.TERMS_BYTES_MAX]

event Stopped:
    number: uint256

event Disputed:
    number: uint256

event Exited:
    index: indexed(uint256)
    owner: indexed(address)
    token: uint256
    units: uint256

event Refunded:
    index: indexed(uint256)
    receiver: indexed(address)
    token: uint256
    units: uint256

version: public(constant(uint256)) = 3
created: public(immutable(uint256))  # the block of the first event that can exist

last_rollup: public(Rollup)
contents: public(HashMap[uint256, bytes32])  # by the number of the rollup block

stopped: public(bool)
_exited: HashMap[uint256, uint256]  # a bit for each token of an account
is_refunded: public(HashMap[uint256, bool])


@deploy
def __init__(
    signers_hash: bytes32,
    tokens: DynArray[address, purse.FIRST_TOKENS_MAX],
    scales: DynArray[uint256, purse.FIRST_TOKENS_MAX],
    silence: uint256,
    deadline: uint256,
    window: uint256,
    grace: uint256,
    blocks: uint256,
    first_allowances: Bytes[allowances.CHANGES_BYTES_MAX],
    guard_hash: bytes32,
    pool_hash: bytes32,
):
    """
    @param signers_hash Of those who sign the first rollup block.
    @param tokens The ERC-20 contracts, or the zero address for the chain's own coin; see `purse`.
    @param scales Smallest units per exchange unit, one for each token.
    @param silence Seconds without a rollup block after which anybody may announce the end.
    @param deadline Seconds that a request may wait for a rollup block that consumed it.
    @param window Seconds after which a rollup block is final, if there is no alarm.
    @param grace Seconds from the announcement of a missed deadline until the vault can be stopped.
    @param blocks How many blocks the chain must also have made in a window or a grace period.
    @param guard_hash The hash of the code that creates the guard, and `pool_hash` that of the pool.
    """
    assert signers_hash != empty(bytes32), "no signers"
    disputes.__init__(window, blocks)
    deadlines.__init__(silence, deadline, grace)
    purse.__init__(tokens, scales)
    payments.__init__(guard_hash, pool_hash)
    allowances.__init__(first_allowances)
    created = block.number
    head: formats.Head = empty(formats.Head)
    head.signers_hash = signers_hash
    self.contents[0] = keccak256(abi_encode(head))
    packed.note_commit(0)
    self.last_rollup.signers_hash = signers_hash
    self.last_rollup.time = block.timestamp


# The inbox: what people tell the exchange


@external
@payable
@nonreentrant
def deposit(token: uint256, units: uint256, account: address):
    """
    @notice Move `units` of `token` from the caller into the vault, for `account`.
    @dev The caller has approved the vault for units * scale, or sends as much of the coin.
    """
    self._deposit(token, units, account)


@external
@nonreentrant
def deposit_with_permit(
    token: uint256,
    units: uint256,
    account: address,
    expires: uint256,
    v: uint8,
    r: bytes32,
    s: bytes32,
):
    """
    @notice As `deposit`, for a token that takes the caller's signature as an approval (ERC-2612).
    """
    purse.permit(token, units, expires, v, r, s)
    self._deposit(token, units, account)


@internal
@payable
def _deposit(token: uint256, units: uint256, account: address):
    self._check_running()
    assert account != empty(address), "zero account"
    purse.take(msg.sender, token, units)
    inbox.deposit(account, token, units)


@external
@nonreentrant
def request(kind: uint256, token: uint256, units: uint256):
    """
    @notice Tell the exchange to act for the caller; no validator can leave it out for long.
    @param kind 1: pay out `units` of `token`, all of it when zero. 2: cancel all orders and
        revoke all trading keys. 3: close the account, all money home.
    """
    assert kind >= inbox.WITHDRAW and kind <= inbox.CLOSE, "unknown kind"
    if kind == inbox.WITHDRAW:
        asked: purse.Token = purse.known(token)
        assert units < purse.UNITS_LIMIT, "units too large"
    else:
        assert token == 0 and units == 0, "neither token nor units"
    self._check_running()
    inbox.request(kind, token, units, b"", self.last_rollup.entries)


@external
@nonreentrant
def act(actions: Bytes[inbox.ACTIONS_BYTES_MAX]):
    """
    @notice Have the exchange do for the caller what else only signed envelopes could say,
        such as to place an order or to register a validator; nobody can leave it out for long.
    @param actions As an envelope's payload; what is no such thing is skipped.
    """
    assert len(actions) > 0, "no actions"
    self._check_running()
    inbox.request(inbox.ACT, 0, 0, actions, self.last_rollup.entries)


# Rollup blocks


@external
@nonreentrant
def commit(
    number: uint256,
    height: uint256,
    state_root: bytes32,
    balance_root: bytes32,
    withdrawal_root: bytes32,
    entries: uint256,
    accumulator: bytes32,
    before: bytes32,
    data: Bytes[parts.BYTES_MAX],
    signers_hash: bytes32,
    signers: Bytes[formats.SIGNERS_BYTES_MAX],
    absent: uint256,
    signature: Bytes[256],
    terms: Bytes[formats.TERMS_BYTES_MAX] = b"",
):
    """
    @notice Commit the next rollup block. Anyone may send it; the signature decides.
    @param entries How many entries of the inbox the exchange has consumed so far, and
        `accumulator` the running hash of exactly those: a block built on another chain's
        entries fails here.
    @param before The running hash of the published parts before `data`, zero if it is all.
    @param signers_hash Of those who sign the next rollup block.
    @param signers Those whose hash the last one named: 128 bytes of key and 32 of power each.
    @param absent A bit for each signer, from the lowest: set for those who did not sign.
    @param terms A new tree of validators, further entries, and new allowances; see `formats`.
    """
    last: Rollup = self.last_rollup
    self._check_running()
    assert number == last.number + 1 and number <= packed.MASK_32, "wrong number"
    assert height > last.height, "height not above"
    assert entries >= last.entries, "entries shrink"
    assert entries <= inbox.entry_count, "entries unknown"
    assert accumulator == inbox.accumulator_at[entries], "wrong accumulator"
    assert keccak256(signers) == last.signers_hash, "wrong signers"
    head: formats.Head = formats.Head(
        height=height,
        state_root=state_root,
        balance_root=balance_root,
        withdrawal_root=withdrawal_root,
        entries=entries,
        accumulator=accumulator,
        data_hash=parts.running_hash(before, keccak256(data)),
        signers_hash=signers_hash,
    )
    content: bytes32 = keccak256(concat(abi_encode(head), terms))
    guard: formats.Guard = formats.Guard(payments.guard)
    assert staticcall guard.check_quorum(number, content, signers, absent, signature)
    self.contents[number] = content
    packed.note_commit(number)
    claims.withdrawal_roots[number] = withdrawal_root
    self._set_last(number, head)
    if len(terms) > 0:
        # Voters report the inbox to all nodes, so only the vault can tell an invented entry.
        executed: uint256 = extract32(terms, 32, output_type=uint256)
        assert extract32(terms, 64) == inbox.accumulator_at[executed], "wrong accumulator"
        validators: bytes32 = extract32(terms, 0)
        if validators != empty(bytes32):
            extcall guard.add_tree(validators)
        changes: Bytes[formats.TERMS_BYTES_MAX] = slice(
            terms, formats.CHANGES_START, len(terms) - formats.CHANGES_START
        )
        allowances.state(number, convert(changes, Bytes[allowances.CHANGES_BYTES_MAX]))
        log TermsChanged(number=number, terms=terms)
    log RollupCommitted(
        number=number,
        height=height,
        state_root=state_root,
        balance_root=balance_root,
        withdrawal_root=withdrawal_root,
        entries=entries,
        accumulator=accumulator,
        signers_hash=signers_hash,
        before=before,
        data=data,
    )


@internal
def _set_last(number: uint256, head: formats.Head):
    self.last_rollup = Rollup(
        number=number,
        height=head.height,
        state_root=head.state_root,
        balance_root=head.balance_root,
        entries=head.entries,
        signers_hash=head.signers_hash,
        time=packed.commit_moment(number) >> 64,
    )


# For the guard, which has checked that rollup block `number` is neither final nor dropped


@external
@nonreentrant
def extend(number: uint256, seconds: uint256) -> uint256:
    self._check_guard()
    return disputes.extend(number, seconds)


@external
@nonreentrant
def drop(number: uint256, before: formats.Head):
    """
    @notice End the exchange at the rollup block `before` this one.
    """
    self._check_guard()
    disputes.drop(number)
    self._set_last(number - 1, before)
    self.stopped = True
    log Disputed(number=number)


@internal
@view
def _check_guard():
    assert msg.sender == payments.guard, "not the guard"


# The end


@external
@nonreentrant
def announce(entry: uint256):
    """
    @notice Begin the grace period of a missed deadline. Anyone may send it.
    @param entry The request that waited too long; any number when there was no rollup block
        for too long.
    """
    self._announce(entry)


@external
@nonreentrant
def stop(entry: uint256):
    """
    @notice After the grace period, end the exchange for ever. Anyone may send it.
    """
    self._announce(entry)
    assert block.timestamp >= self._grace_end(entry), "in grace period"
    self.stopped = True
    log Stopped(number=self.last_rollup.number)


@external
@view
def stoppable_from(entry: uint256) -> uint256:
    """
    @return The end of the grace period, or the largest number if none has begun.
    """
    return self._grace_end(entry)


@internal
def _announce(entry: uint256):
    self._check_running()
    deadlines.announce(entry, self.last_rollup.number, self.last_rollup.entries)


@internal
@view
def _grace_end(entry: uint256) -> uint256:
    return deadlines.grace_end(entry, self.last_rollup.number, self.last_rollup.entries)


@external
@nonreentrant
def exit(
    index: uint256,
    owner: address,
    units: DynArray[uint256, purse.TOKENS_MAX],
    token: uint256,
    proof: DynArray[bytes32, proofs.DEPTH_MAX],
    fee: uint256 = 0,
    signature: Bytes[65] = b"",
):
    """
    @notice After the stop, pay to `owner` what account `index` held of `token`, once. Anyone may
        send it.
    @param units What the account held of every token in the last rollup block.
    @param proof The siblings of the account's leaf, lowest first.
    @param fee Units of it for the caller, half of them at most, if the owner signed that (EIP-712).
    """
    self._check_ended()
    leaf: bytes32 = proofs.balance_leaf(index, owner, units)
    assert proofs.root(leaf, index, proof) == self.last_rollup.balance_root, "wrong proof"
    assert units[token] > 0, "zero units"
    assert fee == 0 or proofs.is_offered(index, owner, token, fee, signature), "fee not signed"
    exited: uint256 = self._exited[index]
    assert (exited >> token) & 1 == 0, "already paid"
    self._exited[index] = exited | (1 << token)
    payments.pay(owner, token, units[token], fee)
    log Exited(index=index, owner=owner, token=token, units=units[token])


@external
@nonreentrant
def refund(index: uint256, account: address, token: uint256, units: uint256):
    """
    @notice After the stop, pay back deposit `index`, which no rollup block consumed, once, to
        its payer. Anyone may send it.
    """
    self._check_ended()
    assert index >= self.last_rollup.entries and index < inbox.entry_count, "not waiting"
    assert inbox.is_deposit(index, account, token, units), "not this deposit"
    assert not self.is_refunded[index], "already paid"
    self.is_refunded[index] = True
    receiver: address = inbox.payer_of(index, account)
    payments.pay(receiver, token, units, 0)
    log Refunded(index=index, receiver=receiver, token=token, units=units)


@internal
@view
def _check_running():
    assert not self.stopped, "stopped"


@internal
@view
def _check_ended():
    """
    @dev From then on `last_rollup` stays what it is.
    """
    assert self.stopped, "not stopped"
    disputes.check_final(self.last_rollup.number)


# The annex: later tokens, and what is no account's


@external
@nonreentrant
def register(
    annex: annexes.Annex,
    accounts_root: bytes32,
    tokens: DynArray[LaterToken, purse.TOKENS_MAX],
    place: uint256,
):
    """
    @notice Take a token that the exchange has registered after its founding. Anyone may send it.
    @param tokens All of them that the last rollup block names; it is the one at `place`.
    """
    self._check_annex(annex, accounts_root)
    running: bytes32 = empty(bytes32)
    for one: LaterToken in tokens:
        running = keccak256(abi_encode(running, one))
    assert running == annex.tokens, "wrong tokens"
    id: uint256 = tokens[place].id
    if disputes.is_dropped(purse._named_by[id]):  # else a forged token would block the true one
        purse._named_by[id] = 0
    purse.register(id, tokens[place].token, self.last_rollup.number)


@external
@nonreentrant
def set_aside(annex: annexes.Annex, accounts_root: bytes32):
    """
    @notice For the pool, after the stop: note how much it can have paid, once.
    """
    self._check_ended()
    self._check_annex(annex, accounts_root)
    payments.grant(annex.hidden)


@internal
@view
def _check_annex(annex: annexes.Annex, accounts_root: bytes32):
    root: bytes32 = annexes.balance_root(annex, accounts_root)
    assert root == self.last_rollup.balance_root, "wrong annex"


# Questions


@external
@view
def head() -> (uint256, bytes32, uint256):
    """
    @return How many entries there are, their running hash, and the number of the last rollup block:
        what a poll asks, in one call.
    """
    return inbox.entry_count, inbox.accumulator_at[inbox.entry_count], self.last_rollup.number


@external
@view
def is_exited(index: uint256, token: uint256) -> bool:
    return token < purse.TOKENS_MAX and (self._exited[index] >> token) & 1 == 1
