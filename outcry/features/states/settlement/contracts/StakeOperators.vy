# pragma version 0.4.3
# pragma evm-version prague
"""
@title Operators of proven states by stake
@license Apache-2.0
@notice It has no owner and no upgrade. All seats take the same stake and have the same chance to
    lead a turn. While no leader has committed for `ABSENCE_S`, every holder of a seat can.
@dev A turn's leader follows from the hash of the block before it, and from the seats at that block:
    it is stored before any seat changes.
"""

import assets

struct Seat:
    holder: address
    number: uint256  # among the holder's

struct Turn:
    first: uint256  # block
    leader: address

event SeatsSet:
    state: indexed(uint256)
    holder: indexed(address)
    seats: uint256

TURN_BLOCKS: constant(uint256) = 128
ABSENCE_S: constant(uint256) = 900
LOCK_S: constant(uint256) = 86_400  # of all seats of a holder, from its newest on
CHANGE_MAX: constant(uint256) = 32  # seats in one call

SEAT_STAKE: public(immutable(uint256))
_BLOCKS: immutable(address)
_STAKE_TOKEN: immutable(address)

# All of these are by state first.
total: public(HashMap[uint256, uint256])
seats: public(HashMap[uint256, HashMap[address, uint256]])
locked_until: public(HashMap[uint256, HashMap[address, uint256]])
_all: HashMap[uint256, HashMap[uint256, Seat]]
_places: HashMap[uint256, HashMap[address, HashMap[uint256, uint256]]]  # in `_all`
_turns: HashMap[uint256, Turn]
_led_at: HashMap[uint256, uint256]


@deploy
def __init__(blocks: address, stake_token: address, seat_stake: uint256):
    SEAT_STAKE = seat_stake
    _BLOCKS = blocks
    _STAKE_TOKEN = stake_token


@external
@nonreentrant
def set_seats(state: uint256, seats: uint256):
    """
    @notice Stake or unstake until the sender has so many seats.
    """
    held: uint256 = self.seats[state][msg.sender]
    assert max(seats, held) - min(seats, held) <= CHANGE_MAX, "too many seats at once"
    self._turns[state] = self._turn(state)
    self.seats[state][msg.sender] = seats
    log SeatsSet(state=state, holder=msg.sender, seats=seats)
    if seats > held:
        for number: uint256 in range(held, seats, bound=CHANGE_MAX):
            self._place(state, self.total[state], Seat(holder=msg.sender, number=number))
            self.total[state] += 1
        self.locked_until[state][msg.sender] = block.timestamp + LOCK_S
        assets.take(_STAKE_TOKEN, msg.sender, self, (seats - held) * SEAT_STAKE)
    elif seats < held:
        assert block.timestamp >= self.locked_until[state][msg.sender], "stake locked"
        for number: uint256 in range(seats, held, bound=CHANGE_MAX):
            self.total[state] -= 1
            last: Seat = self._all[state][self.total[state]]
            self._place(state, self._places[state][msg.sender][number], last)
        assets.pay(_STAKE_TOKEN, msg.sender, (held - seats) * SEAT_STAKE)


@external
def admits(state: uint256, sender: address, hash: bytes32, credential: Bytes[1_024]) -> bool:
    assert msg.sender == _BLOCKS, "not a commit"
    if sender == self._turn(state).leader:
        self._led_at[state] = block.timestamp
    return self._may_commit(state, sender)


@external
@view
def may_commit(state: uint256, sender: address) -> bool:
    return self._may_commit(state, sender)


@external
@view
def leader(state: uint256) -> address:
    return self._turn(state).leader


@internal
@view
def _may_commit(state: uint256, sender: address) -> bool:
    if self.seats[state][sender] == 0:
        return False
    return block.timestamp > self._led_at[state] + ABSENCE_S or sender == self._turn(state).leader


@internal
@view
def _turn(state: uint256) -> Turn:
    first: uint256 = block.number - (block.number - 1) % TURN_BLOCKS
    if self._turns[state].first == first:
        return self._turns[state]
    if self.total[state] == 0:
        return Turn(first=first, leader=empty(address))
    drawn: uint256 = convert(keccak256(abi_encode(blockhash(first - 1), state)), uint256)
    return Turn(first=first, leader=self._all[state][drawn % self.total[state]].holder)


@internal
def _place(state: uint256, place: uint256, seat: Seat):
    self._all[state][place] = seat
    self._places[state][seat.holder][seat.number] = place
