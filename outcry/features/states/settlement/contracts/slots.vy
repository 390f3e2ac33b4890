# pragma version 0.4.3
# pragma evm-version prague
"""
@title What the contract checks of a block's words
@license Apache-2.0
@dev The circuit proves each account's consent. Here are the sums by token, the inbox, registered
    orders, payees and authors.
"""

import groth16
import layout
import signatures

interface States:
    def operation(state: uint256) -> (address, uint256, bool): view
    def entries(state: uint256, index: uint256) -> uint256: view
    def entry_keys(state: uint256, index: uint256) -> uint256: view
    def orders(state: uint256, head: uint256) -> uint256: view
    def owners(state: uint256, account: uint256) -> address: view
    def burn_ppm(state: uint256, token: uint256) -> uint256: view
    def move(
        state: uint256, token: uint256, other: uint256, others_token: uint256, units: uint256
    ): nonpayable

PIECES_MAX: constant(uint256) = 16
PIECE_SLOTS_MAX: constant(uint256) = 47
SLOTS_MAX: constant(uint256) = PIECES_MAX * PIECE_SLOTS_MAX
EXTRAS_MAX: constant(uint256) = 128
RUNS_MAX: constant(uint256) = 32
FLOWS_MAX: constant(uint256) = 16

# The owner of the account `author` has signed `count` words from the `first` on.
struct Run:
    author: uint256
    first: uint256
    count: uint256
    nonce: uint256  # 0, or the author's next one
    signature: signatures.Signature

struct Block:
    state: uint256
    time: uint256
    parent: uint256
    words: DynArray[uint256, SLOTS_MAX]
    extras: DynArray[uint256, EXTRAS_MAX]
    ends: DynArray[uint256[2], PIECES_MAX]  # each piece's root and digest
    runs: DynArray[Run, RUNS_MAX]

# Between two blocks that share orders: the one at `giver`, 0 or 1, gives the other `units`.
struct Flow:
    giver: uint256
    tokens: uint256[2]  # the token's number in each state
    units: uint256

struct Summary:
    hash: bytes32
    root: uint256
    claims: DynArray[uint256[3], PIECES_MAX]
    consumed: uint256
    payouts: bytes32  # their running hash

event Committed:
    state: indexed(uint256)
    number: indexed(uint256)
    sender: indexed(address)
    data: Bytes[DATA_BYTES_MAX]  # domain, time, parent, words, extras and ends, by the ABI

event Payout:
    state: indexed(uint256)
    word: uint256  # of the block that was committed last

DATA_BYTES_MAX: constant(uint256) = 32 * (9 + SLOTS_MAX + EXTRAS_MAX + 2 * PIECES_MAX)
RUN: constant(bytes32) = keccak256("Run(uint256 state,uint256 author,bytes32 words,uint256 nonce)")
ORDER: constant(uint256) = groth16.ORDER
CREDIT_MASK: constant(uint256) = (
    layout.ACCOUNT << layout.ACCOUNT_AT
    | layout.TOKEN << layout.BUYS_AT
    | layout.UNITS << layout.GOT_AT
)
PLAIN_MASK: constant(uint256) = 1023 << layout.KIND_AT | layout.ACCOUNT << layout.OTHER_AT
PLAIN_FILL: constant(uint256) = layout.FILL << layout.KIND_AT  # signed, and without an author

# A token's three sums share a word: what orders sold, what they got, and credits out of the fee.
SUM: constant(uint256) = 2**80 - 1
GOT: constant(uint256) = 80
CREDITED: constant(uint256) = 160

STATES: public(immutable(States))
author_nonces: public(HashMap[uint256, HashMap[uint256, uint256]])  # the last, by state and account


@deploy
def __init__(states: States):
    STATES = states


@internal
def publish(
    given: Block,
    number: uint256,
    consumed: uint256,
    flows: DynArray[Flow, FLOWS_MAX],
    side: uint256,
) -> Summary:
    """
    @notice Check and log a block of whole pieces, after `consumed` entries of the inbox.
    @dev One function has the loops, because each call would copy the words.
    """
    state: uint256 = given.state
    domain: uint256 = convert(keccak256(abi_encode(chain.id, self, state)), uint256) % ORDER
    data: Bytes[DATA_BYTES_MAX] = abi_encode(
        domain, given.time, given.parent, given.words, given.extras, given.ends
    )
    log Committed(state=state, number=number, sender=msg.sender, data=data)
    found: Summary = empty(Summary)
    found.hash = keccak256(data)
    found.root = given.parent
    found.consumed = consumed
    point: uint256 = convert(found.hash, uint256) % ORDER
    square: uint256 = uint256_mulmod(point, point, ORDER)

    authored: uint256[3] = empty(uint256[3])  # a bit for each word that its `other` has signed
    for run: Run in given.runs:
        running: bytes32 = empty(bytes32)
        for at: uint256 in range(run.first, run.first + run.count, bound=SLOTS_MAX):
            running = keccak256(abi_encode(running, given.words[at]))
            if given.words[at] >> layout.OTHER_AT & layout.ACCOUNT == run.author:
                authored[at // 256] |= 1 << at % 256
        self._check_run(state, run, running)

    sums: uint256[256] = empty(uint256[256])
    size: uint256 = len(given.words) // len(given.ends)
    extras: uint256 = 0
    payee_at: uint256 = SLOTS_MAX
    for end: uint256[2] in given.ends:
        assert end[0] < ORDER, "root is no scalar"
        # By Horner's rule; `value` is multiplied by the point already.
        value: uint256 = 0
        for scalar: uint256 in [domain, given.time, found.root]:
            value = uint256_mulmod(value + scalar, point, ORDER)
        first: uint256 = len(found.claims) * size
        for at: uint256 in range(first, first + size, bound=PIECE_SLOTS_MAX):
            word: uint256 = given.words[at]
            buys: uint256 = word >> layout.BUYS_AT & layout.TOKEN
            got: uint256 = word >> layout.GOT_AT & layout.UNITS
            value = uint256_mulmod(unsafe_add(value, word), square, ORDER)
            if word & PLAIN_MASK != PLAIN_FILL:
                kind: uint256 = word >> layout.KIND_AT
                if kind == layout.CREDIT:
                    if at != payee_at:
                        sums[buys] += got << CREDITED
                    continue
                extra: uint256 = 0
                if kind == layout.REKEY or kind >> 2 == layout.REGISTERED:
                    extra = given.extras[extras]
                    extras += 1
                    value += uint256_mulmod(extra, point, ORDER)
                if kind & 3 == layout.WALLET:
                    found.payouts = self._pay(state, found.payouts, word & CREDIT_MASK)
                if kind >= layout.DEPOSIT:
                    self._check_entry(state, found.consumed, word, extra)
                    found.consumed += 1
                    continue
                self._check_order(state, word, extra)
                other: uint256 = word >> layout.OTHER_AT & layout.ACCOUNT
                if kind & 3 == layout.PAYEE:
                    payee_at = at + 1
                    credit: uint256 = layout.credit(other, buys, got)
                    assert given.words[payee_at] == credit, "payee not paid"
                    assert staticcall STATES.owners(state, other) != empty(address), "no such payee"
                elif other != 0:
                    assert authored[at // 256] >> at % 256 & 1 == 1, "author has not signed"
            sells: uint256 = word >> layout.SELLS_AT & layout.TOKEN
            sums[sells] = unsafe_add(sums[sells], word & layout.UNITS)
            sums[buys] = unsafe_add(sums[buys], got << GOT)
        found.root = end[0]
        found.claims.append([point, end[1], (value + found.root) % ORDER])

    for flow: Flow in flows:
        sums[flow.tokens[side]] += flow.units << (GOT if flow.giver == side else 0)
    for token: uint256 in range(256):
        if sums[token] != 0:
            found.payouts = self._share_fee(state, found.payouts, token, sums[token])
    return found


@internal
@view
def _check_entry(state: uint256, index: uint256, word: uint256, key: uint256):
    expected: uint256 = staticcall STATES.entries(state, index)
    if expected >> layout.KIND_AT == layout.FORCED:
        sold: uint256 = word & layout.UNITS
        expected |= sold | sold << layout.GOT_AT
    elif expected >> layout.KIND_AT == layout.REKEY:
        assert key == staticcall STATES.entry_keys(state, index), "other key"
    assert word == expected, "not the next entry"


@internal
@view
def _check_order(state: uint256, word: uint256, hash: uint256):
    kind: uint256 = word >> layout.KIND_AT
    assert kind >= layout.FILL and kind & 3 <= layout.WALLET, "unknown kind"
    if kind >> 2 == layout.REGISTERED:
        head: uint256 = word >> layout.NUMBER_AT & layout.HEAD
        assert hash == staticcall STATES.orders(state, head), "order not registered"  # no hash is 0


@internal
def _check_run(state: uint256, run: Run, words: bytes32):
    message: bytes32 = keccak256(abi_encode(RUN, state, run.author, words, run.nonce))
    signatures.check(staticcall STATES.owners(state, run.author), message, run.signature)
    if run.nonce != 0:
        assert run.nonce == self.author_nonces[state][run.author] + 1, "wrong nonce"
        self.author_nonces[state][run.author] = run.nonce


@internal
def _share_fee(state: uint256, payouts: bytes32, token: uint256, sums: uint256) -> bytes32:
    """
    @notice The burner gets its share of a token's fee, and the fee account what credits leave.
    """
    sold: uint256 = sums & SUM
    got: uint256 = sums >> GOT & SUM
    burnt: uint256 = 0
    if got < sold:
        burnt = (sold - got) * staticcall STATES.burn_ppm(state, token) // 1_000_000
    spent: uint256 = got + burnt + (sums >> CREDITED)
    assert spent <= sold, "money out of nothing"
    rest: uint256 = unsafe_sub(sold, spent)
    burn: uint256 = layout.BURN << layout.KIND_AT | layout.credit(0, token, burnt)
    return self._pay(state, self._pay(state, payouts, burn), layout.credit(0, token, rest))


@internal
def _pay(state: uint256, payouts: bytes32, word: uint256) -> bytes32:
    if word >> layout.GOT_AT & layout.UNITS == 0:
        return payouts
    log Payout(state=state, word=word)
    return keccak256(abi_encode(payouts, word))
