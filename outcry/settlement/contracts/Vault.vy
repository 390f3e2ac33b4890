# pragma version 0.4.3
# pragma evm-version prague
"""
@title The exchange's vault
@license Apache-2.0
@notice Holds everybody's money, and pays it out by what more than two thirds of the validators'
    power signed. When they fall silent, or leave a request from here unanswered, anybody stops
    the vault for ever, and everybody takes what the last rollup block says is his. So does whoever
    shows that two rollup blocks were signed under one number: then the one before them counts.
    What is in private notes is paid through the vault's `pool`.
@dev `primitives/anchors.py`, `balances.py` and `keccak_tree.py` hold the other half of every
    formula here; the tests run both against each other. Amounts are exchange units; a token's
    scale turns them into its smallest unit. There is no owner, no upgrade and no pause.
"""

import allowance
import annexes
import disputes
import inbox
import proofs
import purse
import quorum
import withdrawals

initializes: disputes
initializes: inbox
initializes: purse[disputes := disputes]
initializes: withdrawals[disputes := disputes, purse := purse]
initializes: allowance[purse := purse]
exports: (disputes.window_s, disputes.payable_from, disputes.disputed)
exports: (inbox.entry_count, inbox.accumulator_at, inbox.request_time, inbox.payer)
exports: (purse.token, purse.tokens, purse.scales)
exports: (withdrawals.__interface__, allowance.__interface__)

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

event Published:
    hash: indexed(bytes32)
    before: bytes32
    part: Bytes[PART_BYTES_MAX]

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
    data: Bytes[PART_BYTES_MAX]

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

PART_BYTES_MAX: constant(uint256) = 24_000  # anchors.PART_BYTES_MAX
version: public(constant(uint256)) = 2
silence_s: public(immutable(uint256))
deadline_s: public(immutable(uint256))
created: public(immutable(uint256))  # the block of the first event that can exist

last_rollup: public(Rollup)
is_published: public(HashMap[bytes32, bool])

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
    pool_code: Bytes[allowance.CODE_BYTES_MAX],
):
    """
    @param signers_hash Of those who sign the first rollup block.
    @param tokens The ERC-20 contracts, or the zero address for the chain's own coin; see `purse`.
    @param scales Smallest units per exchange unit, one for each token.
    @param silence Seconds without a rollup block after which anybody may stop the vault.
    @param deadline Seconds that a request may wait for a rollup block that consumed it.
    @param window Seconds for which nothing is paid by a rollup block, and it can be disputed; it
        may be zero.
    @param pool_code What makes `Pool.vy`; the two would not fit into one contract.
    """
    assert signers_hash != empty(bytes32), "no signers"
    assert silence > 0 and deadline > 0, "zero time"
    disputes.__init__(window)
    purse.__init__(tokens, scales)
    allowance.__init__(pool_code)
    silence_s = silence
    deadline_s = deadline
    created = block.number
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
    @notice As `deposit`, for a token that takes the caller's signature for his approval (ERC-2612).
    """
    purse.permit(token, units, expires, v, r, s)
    self._deposit(token, units, account)


@internal
@payable
def _deposit(token: uint256, units: uint256, account: address):
    assert not self.stopped, "stopped"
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
    assert not self.stopped, "stopped"
    inbox.request(kind, token, units, b"", self.last_rollup.entries)


@external
@nonreentrant
def act(actions: Bytes[inbox.ACTIONS_BYTES_MAX]):
    """
    @notice Have the exchange do for the caller what else only his signed envelopes could say,
        such as to place an order or to register a validator; nobody can leave it out for long.
    @param actions As an envelope's payload; what is no such thing is skipped.
    """
    assert len(actions) > 0, "no actions"
    assert not self.stopped, "stopped"
    inbox.request(inbox.ACT, 0, 0, actions, self.last_rollup.entries)


# Rollup blocks


@external
def publish(before: bytes32, part: Bytes[PART_BYTES_MAX]):
    """
    @notice Put a part of what a rollup block publishes into the logs, before its `commit`.
    @param before The running hash of the parts before it, zero for the first. There can be any
        number of them: whoever makes many balances change must not keep a rollup block out.
    """
    assert before == empty(bytes32) or self.is_published[before], "part not published"
    hash: bytes32 = keccak256(concat(before, keccak256(part)))
    self.is_published[hash] = True
    log Published(hash=hash, before=before, part=part)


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
    data: Bytes[PART_BYTES_MAX],
    signers_hash: bytes32,
    signers: Bytes[quorum.SIGNERS_MAX * quorum.SIGNER_BYTES],
    absent: uint256,
    signature: Bytes[256],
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
    """
    last: Rollup = self.last_rollup
    assert not self.stopped, "stopped"
    assert number == last.number + 1, "wrong number"
    assert height > last.height, "height not above"
    assert entries >= last.entries, "entries shrink"
    assert entries <= inbox.entry_count, "entries unknown"
    assert accumulator == inbox.accumulator_at[entries], "wrong accumulator"
    assert keccak256(signers) == last.signers_hash, "wrong signers"
    assert before == empty(bytes32) or self.is_published[before], "part not published"
    content: bytes32 = keccak256(
        abi_encode(
            height,
            state_root,
            balance_root,
            withdrawal_root,
            entries,
            accumulator,
            keccak256(concat(before, keccak256(data))),
            signers_hash,
        )
    )
    quorum.check(number, content, signers, absent, signature)
    if disputes.window_s > 0:
        disputes.begin(number, keccak256(abi_encode(last, content)))
    self.last_rollup = Rollup(
        number=number,
        height=height,
        state_root=state_root,
        balance_root=balance_root,
        entries=entries,
        signers_hash=signers_hash,
        time=block.timestamp,
    )
    withdrawals.add(number, withdrawal_root)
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


@external
@nonreentrant
def dispute(
    before: Rollup,
    committed: bytes32,
    content: bytes32,
    signers: Bytes[quorum.SIGNERS_MAX * quorum.SIGNER_BYTES],
    absent: uint256,
    signature: Bytes[256],
):
    """
    @notice End the exchange because more than two thirds of the power have signed another rollup
        block, too, under a number that is not final: somebody else has their keys. Nobody here can
        tell which one is true, so what counts is the one before them.
    @param before What `last_rollup` was until then.
    @param committed The content that was committed, and `content` the other one; see `commit`.
    """
    number: uint256 = before.number + 1
    disputes.end(number, keccak256(abi_encode(before, committed)))
    assert content != committed, "the same"
    assert keccak256(signers) == before.signers_hash, "wrong signers"
    quorum.check(number, content, signers, absent, signature)
    self.last_rollup = before
    self.stopped = True
    log Disputed(number=number)


# The end


@external
@nonreentrant
def stop(entry: uint256):
    """
    @notice End it for ever: no rollup block follows, and everybody takes his money out.
    @param entry The request that waited too long; any number when there was no rollup block
        for too long.
    """
    assert not self.stopped, "stopped"
    last: Rollup = self.last_rollup
    if block.timestamp <= last.time + silence_s:
        requested: uint256 = inbox.request_time[entry]
        assert requested > 0 and entry >= last.entries, "not due"
        assert block.timestamp > requested + deadline_s, "not due"
    self.stopped = True
    log Stopped(number=last.number)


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
    purse.share(owner, token, units[token], fee)
    log Exited(index=index, owner=owner, token=token, units=units[token])


@external
@nonreentrant
def refund(index: uint256, account: address, token: uint256, units: uint256):
    """
    @notice After the stop, pay back deposit `index`, which no rollup block consumed, once, to
        whoever paid it. Anyone may send it.
    """
    self._check_ended()
    assert index >= self.last_rollup.entries and index < inbox.entry_count, "not waiting"
    assert inbox.is_deposit(index, account, token, units), "not this deposit"
    assert not self.is_refunded[index], "already paid"
    self.is_refunded[index] = True
    receiver: address = inbox.payer_of(index, account)
    purse.pay(receiver, token, units)
    log Refunded(index=index, receiver=receiver, token=token, units=units)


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
    purse.register(tokens[place].id, tokens[place].token, self.last_rollup.number)


@external
@nonreentrant
def set_aside(annex: annexes.Annex, accounts_root: bytes32):
    """
    @notice For the pool, after the stop: note how much it can have paid, once.
    """
    self._check_ended()
    self._check_annex(annex, accounts_root)
    allowance.grant(annex.hidden)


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

