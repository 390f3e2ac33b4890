"""The lies against the factory, the registry of tokens, the burner and the operator contracts."""

from unittest.mock import patch

from outcry.features.states.settlement.connection import COIN
from tests.features.states.contracts.machines import ALICE, BOB, Contract
from tests.features.states.contracts.rig import WALLET
from tests.features.states.contracts.switches import NO_GAIN, gained, lie
from tests.features.states.world import DAY

TURN_BLOCKS = 128


@lie("not the deployer")
def a_stranger_creates_a_contract(rig):
    Contract.deployed(rig.evm, rig.load("StatesFactory")).create(0, b"\0", by=BOB)


@lie("not the next contract")
@lie("create: self._hashes", "not the next contract")
def a_contract_is_created_twice(rig):
    factory = Contract.deployed(rig.evm, rig.load("StatesFactory"))
    factory.create(0, b"\0")
    factory.create(0, b"\0")


# ---- tokens


@lie("token is no contract")
def a_wallet_is_a_token(rig):
    rig.registry.register(BOB, 0)


@lie("scale too large")
def a_tokens_amounts_overflow(rig):
    rig.registry.register(COIN, 77)


@lie("token has an id")
@lie("register: self.ids", "token has an id")
def a_token_gets_two_ids(rig):
    rig.registry.register(COIN, 1)
    rig.registry.register(COIN, 1)


@lie("tier is fixed")
def the_coins_tier_gets_an_end(rig):
    rig.registry.upgrade(COIN, 2)


@lie("no better tier")
def a_token_gets_a_tier_without_a_rate(rig):
    for tier in 3, 2, 1, 0:
        rig.registry.upgrade(rig.usd.address, tier)


@lie("not the next tier")
def one_fee_buys_three_tiers(rig):
    rig.registry.upgrade(rig.usd.address, 1)


# ---- the burner


def auction(rig):
    """Offer 10 USD a day ago, since when the burner has got 10 more."""
    rig.usd.mint(rig.burner.address, 10)
    rig.burner.start(rig.usd.address)
    rig.usd.mint(rig.burner.address, 10)
    rig.wait(DAY)
    return rig.usd.address


@lie("auction running")
def a_price_never_falls(rig):
    rig.burner.start(auction(rig))


@lie("nothing to auction")
def an_empty_auction_holds_up_the_next(rig):
    rig.burner.start(COIN)


@lie("no auction")
def a_lot_goes_for_nothing(rig):
    token = auction(rig)
    rig.wait(20 * DAY)
    rig.burner.buy(token, 10, 0)


@lie("other lot")
def a_buyer_takes_more_than_the_lot(rig):
    rig.burner.buy(auction(rig), 20, WALLET)


@lie("price above limit")
def a_buyer_pays_above_the_limit(rig):
    rig.burner.buy(auction(rig), 10, 1)


@lie("buy: self.auctions", "no auction")
def a_lot_is_bought_twice(rig):
    token = auction(rig)
    rig.burner.buy(token, 10, WALLET)
    rig.burner.buy(token, 10, WALLET)


# ---- operators


@lie("not the list's owner")
def a_stranger_lists_an_operator(rig):
    rig.by_list.set_operator(1, BOB, True, by=BOB)


@lie("too many seats at once")
def a_call_takes_any_number_of_seats(rig):
    rig.by_stake.set_seats(0, 33)


@lie("stake locked")
@lie("set_seats: self.locked_until", "stake locked")
def a_stake_is_borrowed_for_a_moment(rig):
    rig.by_stake.set_seats(0, 1)
    rig.by_stake.set_seats(0, 0)


@lie("set_seats: self.seats", NO_GAIN)
def a_stake_is_withdrawn_twice(rig):
    with patch.object(rig.evm, "switch", 0):
        rig.by_stake.set_seats(0, 1)
        rig.by_stake.set_seats(0, 1, by=BOB)
    rig.wait(DAY)
    rig.by_stake.set_seats(0, 0)
    rig.by_stake.set_seats(0, 0)
    gained(rig.xom.balanceOf(rig.by_stake.address) == 0)


@lie("set_seats: self._turns", NO_GAIN)
def a_seat_is_bought_after_the_draw(rig):
    rig.by_stake.set_seats(0, 1, by=BOB)
    gained(rig.by_stake.leader(0) == "0x" + BOB.hex())


@lie("not a commit")
def an_absent_leader_keeps_the_others_out(rig):
    for holder in ALICE, BOB:
        rig.evm.height += TURN_BLOCKS
        rig.by_stake.set_seats(0, 1, by=holder)
    rig.by_stake.admits(0, ALICE, b"", b"")
    assert not rig.by_stake.may_commit(0, BOB)
