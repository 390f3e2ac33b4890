# pragma version 0.4.3
# pragma evm-version prague
"""
@title The blocks of all proven states, and their operators' bonds
@license Apache-2.0
@notice It has no owner and no upgrade. A block is final when it and all before it are proved.
"""

import assets
import grace
import layout
import slots

initializes: grace
initializes: slots
exports: (grace.__interface__, slots.STATES, slots.author_nonces)

interface Operators:
    def admits(
        state: uint256, sender: address, hash: bytes32, credential: Bytes[CREDENTIAL_BYTES_MAX]
    ) -> bool: nonpayable

interface Verifier:
    def SIZES(number: uint256) -> uint256: view
    def holds(
        number: uint256,
        claims: DynArray[uint256[3], slots.PIECES_MAX],
        proofs: DynArray[uint256[8], slots.PIECES_MAX],
    ) -> bool: view

struct Stored:
    root: uint256
    claims: bytes32  # the hash of its size and claims; zero once it is proved
    payouts: bytes32
    packed: uint256  # from the lowest bit: time, deadline and consumed entries in 32 each; operator

event Proved:
    state: indexed(uint256)
    number: uint256
    final: uint256
    sender: address

event Reverted:
    state: indexed(uint256)
    number: uint256  # the first that is dropped
    operator: address

PROVING_S: public(constant(uint256)) = 3_600
AGE_S_MAX: public(constant(uint256)) = 3_600  # of a block's time at its commit
PENDING_MAX: public(constant(uint256)) = 64  # blocks that are not final
CREDENTIAL_BYTES_MAX: constant(uint256) = 1_024
DEADLINE_AT: constant(uint256) = 32
CONSUMED_AT: constant(uint256) = 64
OPERATOR_AT: constant(uint256) = 96

VERIFIER: public(immutable(Verifier))
STAKE_TOKEN: public(immutable(address))
EMPTY_ROOT: public(immutable(uint256))
_SMALL: immutable(uint256)
_LARGE: immutable(uint256)

last: public(HashMap[uint256, uint256])
final: public(HashMap[uint256, uint256])
blocks: public(HashMap[uint256, HashMap[uint256, Stored]])  # by state and number, from 1
bonds: public(HashMap[uint256, HashMap[address, uint256]])
owed: public(HashMap[address, uint256])  # shares of lost bonds


@deploy
def __init__(
    states: slots.States,
    verifier: Verifier,
    stake_token: address,
    empty_root: uint256,
    grace_s: uint256,
    grace_blocks: uint256,
):
    grace.__init__(min(grace_s, PROVING_S), grace_blocks)  # a longer one would need higher bonds
    slots.__init__(states)
    VERIFIER = verifier
    STAKE_TOKEN = stake_token
    EMPTY_ROOT = empty_root
    _SMALL = staticcall verifier.SIZES(1)
    _LARGE = staticcall verifier.SIZES(2)


@external
@nonreentrant
def commit(given: slots.Block, credential: Bytes[CREDENTIAL_BYTES_MAX]):
    """
    @notice Add a block, which must be proved within `PROVING_S`.
    @param credential What the state's operator contract asks for, if anything.
    """
    size: uint256 = self._size(len(given.words), len(given.ends))
    before: uint256[2] = self._check_parent(given.state, given.parent, given.time)
    found: slots.Summary = slots.publish(given, before[0] + 1, before[1], [], 0)
    self._store(given.state, given.time, size, found, credential)


@external
@nonreentrant
def prove(
    state: uint256,
    number: uint256,
    size: uint256,
    claims: DynArray[uint256[3], slots.PIECES_MAX],
    proofs: DynArray[uint256[8], slots.PIECES_MAX],
):
    """
    @notice Prove all pieces of a block. Anybody can, for blocks in any order.
    """
    self._prove(state, number, size, claims, proofs)


@external
@nonreentrant
def share(
    given: slots.Block[2],
    credentials: DynArray[Bytes[CREDENTIAL_BYTES_MAX], 2],
    flows: DynArray[slots.Flow, slots.FLOWS_MAX],
    proofs: DynArray[uint256[8], slots.PIECES_MAX][2],
):
    """
    @notice Commit and prove blocks of two states whose sums balance only with the `flows`.
    @dev Both become final at once, or a revert of one would leave the other without its money.
        Operator contracts get a hash that covers the flows, which could take a block's fees.
    """
    for flow: slots.Flow in flows:
        taker: uint256 = 1 - flow.giver
        extcall slots.STATES.move(
            given[flow.giver].state,
            flow.tokens[flow.giver],
            given[taker].state,
            flow.tokens[taker],
            flow.units,
        )
    for side: uint256 in range(2):
        state: uint256 = given[side].state
        assert self.final[state] == self.last[state], "earlier blocks not final"
        size: uint256 = self._size(len(given[side].words), len(given[side].ends))
        before: uint256[2] = self._check_parent(state, given[side].parent, given[side].time)
        found: slots.Summary = slots.publish(given[side], before[0] + 1, before[1], flows, side)
        found.hash = keccak256(abi_encode(found.hash, given[1 - side].state, side, flows))
        self._store(state, given[side].time, size, found, credentials[side])
        self._prove(state, before[0] + 1, size, found.claims, proofs[side])


@external
@nonreentrant
def announce(state: uint256):
    """
    @notice Begin the grace period, because the first block that is not final is overdue.
    """
    packed: uint256 = self.blocks[state][self._first_pending(state)].packed
    grace.announce(state, packed >> DEADLINE_AT & layout.TIME)


@external
@nonreentrant
def revert_blocks(state: uint256):
    """
    @notice After the grace period, drop all blocks that are not final. The operator of the first
        loses the bond: a tenth is `owed` to the caller, and the rest is to be burnt.
    @dev It transfers nothing, so that the stake token cannot hold up exits.
    """
    number: uint256 = self._first_pending(state)
    packed: uint256 = self.blocks[state][number].packed
    deadline: uint256 = packed >> DEADLINE_AT & layout.TIME
    assert block.timestamp > deadline, "block not overdue"
    grace.check_over(state, deadline)
    operator: address = convert(packed >> OPERATOR_AT, address)
    bond: uint256 = self.bonds[state][operator]
    self.bonds[state][operator] = 0
    self.owed[msg.sender] += bond // 10
    self.owed[assets.BURNT] += bond - bond // 10
    self.last[state] = number - 1
    log Reverted(state=state, number=number, operator=operator)


@internal
@view
def _first_pending(state: uint256) -> uint256:
    number: uint256 = self.final[state] + 1
    assert number <= self.last[state], "nothing to revert"
    return number


@internal
@view
def _size(words: uint256, pieces: uint256) -> uint256:
    size: uint256 = words // pieces
    assert size * pieces == words, "uneven pieces"
    assert size == _SMALL or size == _LARGE, "unknown size"
    return size


@internal
@view
def _check_parent(state: uint256, root: uint256, time: uint256) -> uint256[2]:
    """
    @return The number of the last block, and how many entries are consumed with it.
    """
    number: uint256 = self.last[state]
    packed: uint256 = self.blocks[state][number].packed
    assert number - self.final[state] < PENDING_MAX, "too many blocks not final"
    assert root == self._root(state, number), "other parent"
    assert time >= packed & layout.TIME, "time goes back"
    assert time <= block.timestamp, "time is ahead"
    assert block.timestamp < time + AGE_S_MAX, "block too old"
    return [number, packed >> CONSUMED_AT & layout.TIME]


@internal
def _store(
    state: uint256,
    time: uint256,
    size: uint256,
    found: slots.Summary,
    credential: Bytes[CREDENTIAL_BYTES_MAX],
):
    """
    @dev The block is stored before the operator contract runs. If that closes the state, exits
        still wait for this block.
    """
    operators: address = empty(address)
    bond: uint256 = 0
    is_closed: bool = False
    operators, bond, is_closed = staticcall slots.STATES.operation(state)
    assert not is_closed, "no commits after closing"
    assert self.bonds[state][msg.sender] >= bond, "no bond"
    packed: uint256 = convert(msg.sender, uint256)
    for field: uint256 in [found.consumed, block.timestamp + PROVING_S, time]:
        packed = packed << 32 | convert(convert(field, uint32), uint256)
    self.last[state] += 1
    self.blocks[state][self.last[state]] = Stored(
        root=found.root,
        claims=keccak256(abi_encode(size, found.claims)),
        payouts=found.payouts,
        packed=packed,
    )
    is_admitted: bool = extcall Operators(operators).admits(
        state, msg.sender, found.hash, credential
    )
    assert is_admitted, "no operator"


@internal
def _prove(
    state: uint256,
    number: uint256,
    size: uint256,
    claims: DynArray[uint256[3], slots.PIECES_MAX],
    proofs: DynArray[uint256[8], slots.PIECES_MAX],
):
    assert number <= self.last[state], "no such block"
    assert keccak256(abi_encode(size, claims)) == self.blocks[state][number].claims, "other claims"
    assert staticcall VERIFIER.holds(1 if size == _SMALL else 2, claims, proofs), "wrong proof"
    self.blocks[state][number].claims = empty(bytes32)
    final: uint256 = self.final[state]
    for _: uint256 in range(self.last[state] - final, bound=PENDING_MAX):
        if self.blocks[state][final + 1].claims != empty(bytes32):
            break
        final += 1
    self.final[state] = final
    log Proved(state=state, number=number, final=final, sender=msg.sender)


# ---- bonds ---------------------------------------------------------------------------------------


@external
@nonreentrant
def post_bond(state: uint256):
    bond: uint256 = (staticcall slots.STATES.operation(state))[1]
    assets.take(STAKE_TOKEN, msg.sender, self, bond - self.bonds[state][msg.sender])
    self.bonds[state][msg.sender] = bond


@external
@nonreentrant
def withdraw_bond(state: uint256):
    for number: uint256 in range(self.final[state], self.last[state], bound=PENDING_MAX):
        operator: uint256 = self.blocks[state][number + 1].packed >> OPERATOR_AT
        assert operator != convert(msg.sender, uint256), "own block not final"
    bond: uint256 = self.bonds[state][msg.sender]
    self.bonds[state][msg.sender] = 0
    assets.pay(STAKE_TOKEN, msg.sender, bond)


@external
@nonreentrant
def pay_owed(receiver: address):
    amount: uint256 = self.owed[receiver]
    self.owed[receiver] = 0
    assets.pay(STAKE_TOKEN, receiver, amount)


# ---- for `States` --------------------------------------------------------------------------------


@external
@view
def final_block(state: uint256) -> (uint256, uint256, bool):
    """
    @return The last final root, the entries consumed with it, and whether no block follows it.
    """
    number: uint256 = self.final[state]
    consumed: uint256 = self.blocks[state][number].packed >> CONSUMED_AT & layout.TIME
    return self._root(state, number), consumed, number == self.last[state]


@external
@view
def payouts(state: uint256, number: uint256) -> bytes32:
    assert number <= self.final[state], "block not final"
    return self.blocks[state][number].payouts


@internal
@view
def _root(state: uint256, number: uint256) -> uint256:
    return EMPTY_ROOT if number == 0 else self.blocks[state][number].root
