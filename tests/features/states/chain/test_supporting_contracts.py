"""The registry of tokens, the burner, and both kinds of operators. Each assert is met by name."""

import re
from pathlib import Path

import pytest

from outcry.features.states.settlement.connection import COIN, BoundContract, StateCall
from outcry.features.states.settlement.faults import REASONS
from outcry.features.states.settlement.state import StateContract
from outcry.features.states.types.blocks import build_block
from outcry.features.states.types.ledger import StateLedger
from outcry.settlement.artifacts import STATE_CONTRACTS
from outcry.settlement.compile import source_of
from outcry.settlement.faults import TransactionReverted
from tests.features.states.world import DAY, FUNDS, HOUR, PADDING, TOKEN_FEE, USD, XOM

pytestmark = pytest.mark.long
BURNT = (0xDEAD).to_bytes(20)


def refuses(party, call, reason):
    with pytest.raises(TransactionReverted) as caught:
        party.send(call._replace(takes=None))
    assert caught.value.reason == reason


def burnt(world):
    return world.chain.balance(world.tokens[XOM], BURNT)


def test_each_assert_has_a_reason_of_its_own_and_a_test():
    sources = "".join(path.read_text() for path in source_of("States").parent.glob("*.vy"))
    for name in set(STATE_CONTRACTS) - {"States", "Blocks", "Verifier"}:
        for line in re.findall(r"assert .*", source_of(name).read_text()):
            reason = line[line.index('"') :]
            assert sources.count(reason) == 1
            assert reason in Path(__file__).read_text()
    assert all(f'"{reason}"' in sources for some in REASONS.values() for reason in some)


def test_only_the_deployer_creates_and_only_in_order(world):
    factory = BoundContract(world.chain.web3, "StatesFactory", world.deployment.factory)
    refuses(world.alice, factory.call("create", 7, b""), "not the deployer")
    refuses(world, factory.call("create", 6, b""), "not the next contract")


def test_a_useless_scale_keeps_nobody_from_a_good_one(world):
    chain, usd, before = world.chain, world.tokens[USD], burnt(world)
    world.alice.send(chain.register_token(usd, 10**36))
    world.send(chain.register_token(usd, 100))
    assert chain.token(chain.token_id(usd, 100)).decimals == 4
    assert burnt(world) == before + 2 * TOKEN_FEE
    refuses(world, chain.register_token(usd, 100), "token has an id")
    refuses(world, chain.register_token(usd, 10**37), "scale too large")
    refuses(world, chain.register_token(world.bob.address, 1), "token is no contract")


def test_a_better_tier_burns_stake_and_lasts_a_year(world):
    chain, usd = world.chain, world.tokens[USD]
    assert [*map(world.state.burn_ppm, range(3))] == [500_000, 25_000, 300_000]
    refuses(world, chain.upgrade_token(COIN, 2), "tier is fixed")
    refuses(world, chain.upgrade_token(usd, 1), "not the next tier")
    for tier, ppm in ((3, 300_000), (2, 150_000), (1, 25_000)):
        before = burnt(world)
        world.send(chain.upgrade_token(usd, tier))
        assert chain.burn_ppm(1) == ppm
        assert burnt(world) - before == (4 * FUNDS * 10**12 - before) // 1_000
    refuses(world, chain.upgrade_token(usd, 0), "no better tier")
    world.advance(365 * DAY)
    assert chain.tier(usd) == 4


def test_what_arrives_during_an_auction_is_not_sold_at_its_price(world):
    chain, usd, before = world.chain, world.tokens[USD], burnt(world)
    refuses(world, chain.start_auction(usd), "nothing to auction")
    world.mint(chain.burner.address, USD, 5)
    world.send(chain.start_auction(usd))
    first = chain.auction(usd)
    assert first == (5, chain.erc20(world.tokens[XOM]).read("totalSupply"))
    world.advance(30 * HOUR)
    world.mint(chain.burner.address, USD, 1_000)
    offer = chain.auction(usd)
    refuses(world, chain.start_auction(usd), "auction running")
    refuses(world, chain.buy_lot(usd, offer._replace(lot=1_005)), "other lot")
    refuses(world, chain.buy_lot(usd, offer._replace(price=1)), "price above limit")
    world.alice.send(chain.buy_lot(usd, offer))
    assert world.units(world.alice.address, USD) == FUNDS + 5
    assert first.price >> 31 < burnt(world) - before <= first.price >> 30


def test_an_auction_without_a_buyer_begins_again_and_stake_needs_none(world):
    chain, before = world.chain, burnt(world)
    world.send(StateCall(chain.burner.address, b"", 9))
    world.send(chain.start_auction(COIN))
    world.advance(20 * DAY)
    refuses(world, chain.buy_lot(COIN, chain.auction(COIN)), "no auction")
    world.send(chain.start_auction(COIN))
    world.mint(chain.burner.address, XOM, 1)
    world.send(chain.start_auction(world.tokens[XOM]))
    assert burnt(world) == before + 10**12


@pytest.mark.endpoint(empty_block_s=None)
def test_the_owner_keeps_the_list(world):
    removal = world.state.set_operator(world.operator.address, is_listed=False)
    refuses(world.alice, removal, "not the list's owner")
    world.send(removal)
    refuses(world, world.state.commit(world.build().block), "no operator")


def seat(party, seats):
    party.send(StateContract(party.chain, 0).set_seats(seats))


def next_turn(world):
    world.advance(blocks=129 - world.chain.head().number % 128)
    return world.chain.by_stake.read("leader", 0)


def test_a_turn_is_of_earlier_seats_and_open_if_its_leader_is_absent(world):
    alice, bob, state = world.alice, world.bob, StateContract(world.chain, 0)

    def commit():
        return state.commit(build_block(StateLedger(), state.domain, world.now(), [PADDING], 1)[0])

    for party in (alice, bob):
        party.send(StateContract(party.chain, 0).post_bond())
    refuses(bob, commit(), "no operator")
    refuses(bob, state.set_seats(33), "too many seats at once")
    seat(bob, 3)
    seat(alice, 2)
    refuses(bob, state.set_seats(0), "stake locked")
    world.advance(DAY)
    before = world.units(bob.address, XOM)
    seat(bob, 0)
    seat(alice, 1)
    assert world.units(bob.address, XOM) == before + 1_500 * 10**6
    assert next_turn(world) == alice.address
    seat(bob, 32)
    alice.send(commit())
    refuses(bob, commit(), "no operator")
    refuses(bob, world.chain.by_stake.call("admits", 0, alice.address, b"", b""), "not a commit")
    world.advance(901)
    bob.send(commit())
    assert state.may_commit(bob.address)
