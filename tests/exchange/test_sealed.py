"""Envelopes whose actions nobody can read before their place is fixed."""

import msgspec
import pytest
from nacl.bindings import crypto_scalarmult_base

from outcry.consensus import SEQUENCED_HEIGHTS_MAX
from outcry.exchange import Admitted, Void, admit, unsealed
from outcry.exchange.envelope import Scope, seal_envelope
from outcry.exchange.exchange import LIFETIME_HEIGHTS_MAX
from outcry.exchange.money.accounts import UNDER_WAY_MS_MAX
from outcry.exchange.types.actions import CancelAll
from outcry.exchange.types.events import Forfeited, Placed, Rejected
from outcry.exchange.types.faults import BadSignature, KeyNotAuthorized, VoidBondMissing
from outcry.exchange.types.genesis import Token
from outcry.features.staking.types.actions import Join
from outcry.primitives import codec
from outcry.primitives.ed25519 import SigningKey
from outcry.primitives.sealing import BadBox, Group, allocate, open_box, open_sealed
from tests.exchange.staking.staking_world import make_keys
from tests.exchange.world import BASE, DOMAIN, FEES, NETWORK, QUOTE, World, buy, codes, sell

PRIVATE = [bytes([place + 1]) * 32 for place in range(5)]
BOND = 300
TOKENS = [Token("BASE", 6, BOND), Token("QUOTE", 6, 2 * BOND)]
GROUP = Group(3, tuple(map(crypto_scalarmult_base, PRIVATE)), allocate([1] * 5))


@pytest.fixture
def world() -> World:
    return World()


def sealed(world: World, *actions, nonce: int = 0, last_valid: int = 100) -> bytes:
    trader = world.alice
    return seal_envelope(
        trader.key, NETWORK, trader.address, nonce, last_valid, list(actions), GROUP
    )


def opened(admitted: Admitted) -> bytes | None:
    """What the validators read in it together."""
    envelope = admitted.transaction
    shares = {
        place: open_box(envelope.sealed, envelope.context, GROUP, place, PRIVATE[place])
        for place in range(5)
    }
    return open_sealed(envelope.sealed, envelope.context, GROUP, shares).plain


def test_a_sealed_order_shows_its_actions_once_it_is_opened(world):
    admitted = admit(sealed(world, buy(5, 7)), DOMAIN)
    assert admitted.actions == ()
    world.exchange.check(admitted, world.exchange.height + 1)
    result = world.run(unsealed(admitted, opened(admitted)))
    assert [(e.price, e.size) for e in result.events if isinstance(e, Placed)] == [(5, 7)]


def test_its_nonce_is_used_like_any_other(world):
    admitted = admit(sealed(world, buy(5, 7)), DOMAIN)
    again = unsealed(admitted, opened(admitted))
    assert codes(world.run(again, again)) == ["E104"]


@pytest.mark.parametrize("plain", [None, b"", b"\xc0", codec.encode([1, 2])])
def test_what_hides_no_actions_is_void_with_e112(world, plain):
    admitted = admit(sealed(world, buy(5, 7)), DOMAIN)
    verdict = unsealed(admitted, plain)
    assert verdict == Void(admitted.id, "E112", admitted)
    assert world.run(verdict).events == (Rejected(admitted.id, "E112"),)


def void(world: World, nonce: int = 0, last_valid: int = 100) -> Void:
    verdict = unsealed(
        admit(sealed(world, buy(5, 7), nonce=nonce, last_valid=last_valid), DOMAIN), None
    )
    assert isinstance(verdict, Void)
    return verdict


def test_a_void_envelope_costs_its_nonce_and_a_bond():
    world = World(tokens=TOKENS)
    made, alice = void(world), world.alice.address
    again = world.alice.envelope(CancelAll(0), nonce=0)
    result = world.run(made, again)
    lost = Forfeited(made.id, 0, alice, BASE, BOND, "void")
    assert result.events == (Rejected(made.id, "E112"), lost, Rejected(again.id, "E104"))
    assert world.balance(world.alice, BASE) == (1_000_000 - BOND, 0)
    assert world.exchange.account(FEES).balances[BASE] == (BOND, 0)


def test_the_bond_is_taken_in_the_token_that_covers_it_or_as_far_as_there_is_any():
    world = World(tokens=TOKENS)
    orders = [sell(9, 99_990), buy(1, 499_600)]  # leave 100 units of BASE and 800 of QUOTE
    world.run(world.alice.envelope(*orders, nonce=0))
    lost = [
        [(event.token, event.units) for event in world.run(void(world, nonce)).events[1:]]
        for nonce in (1, 2, 3)
    ]
    assert lost == [[(QUOTE, 600)], [(BASE, 100), (QUOTE, 200)], []]


def test_an_envelope_sealed_to_an_epoch_that_is_over_costs_its_nonce_only():
    world = World(tokens=TOKENS)
    admitted = admit(sealed(world, buy(5, 7)), DOMAIN)
    late = Void(admitted.id, "E020", admitted)
    assert codes(world.run(late, late)) == ["E020", "E104"]
    assert world.balance(world.alice, BASE) == (1_000_000, 0)


def test_who_has_not_as_much_free_can_send_orders_only_open():
    world = World(tokens=TOKENS)
    open_ones = [sell(9, 99_990), buy(1, 499_800)]
    world.exchange.check(admit(sealed(world, buy(5, 7), nonce=1), DOMAIN), 3)
    world.run(world.alice.envelope(*open_ones, nonce=0))
    with pytest.raises(VoidBondMissing):
        world.exchange.check(admit(sealed(world, buy(5, 7), nonce=1), DOMAIN), 3)
    world.exchange.check(world.alice.envelope(buy(5, 7), nonce=1), 3)


def test_every_void_envelope_costs_a_bond_though_its_nonce_was_used_or_its_height_has_passed():
    world = World(tokens=TOKENS)
    voids = [void(world, last_valid=last_valid) for last_valid in (2, 9, 10)]
    world.run()
    assert codes(world.run(world.alice.envelope(CancelAll(0)), *voids)) == ["E103", "E104", "E104"]
    assert world.balance(world.alice, BASE) == (1_000_000 - 3 * BOND, 0)


def test_no_envelope_can_get_a_second_place_and_cost_twice_while_it_is_valid():
    assert SEQUENCED_HEIGHTS_MAX >= LIFETIME_HEIGHTS_MAX


ENDS = [
    {"scope": Scope(0)},
    {"scope": Scope.CHAT},
    {"scope": Scope.TRADE, "expires_ms": 1},
]


@pytest.mark.parametrize("end", ENDS)
def test_a_key_that_ended_costs_its_account_what_was_under_way_and_no_more(end):
    world = World(tokens=TOKENS)
    assert codes(world.run(world.alice.authorize(**end), void(world, 0))) == ["E109"]
    world.run(time_ms=world.exchange.time_ms + UNDER_WAY_MS_MAX)
    with pytest.raises(KeyNotAuthorized):
        world.exchange.check(void(world, 1).admitted, 5)
    assert codes(world.run(void(world, 1))) == ["E109"]
    assert world.balance(world.alice, BASE) == (1_000_000 - BOND, 0)


def test_a_key_that_never_acted_for_an_account_cannot_cost_it_anything():
    world = World(tokens=TOKENS)
    world.alice.key = SigningKey(b"o" * 32)
    assert codes(world.run(void(world))) == ["E109"]
    assert codes(world.run(world.alice.authorize(Scope.CHAT), void(world))) == ["E109"]
    assert world.balance(world.alice, BASE) == (1_000_000, 0)


def test_a_registration_cannot_hide(world):
    join = Join(make_keys(9, world.alice), 1)
    admitted = admit(sealed(world, buy(5, 7)), DOMAIN)
    assert unsealed(admitted, codec.encode([join])) == Void(admitted.id, "E112", admitted)


def test_a_copy_under_another_account_opens_nowhere(world):
    envelope = admit(sealed(world, buy(5, 7)), DOMAIN).transaction
    copied = msgspec.structs.replace(envelope, account=world.bob.address)
    with pytest.raises(BadSignature):
        admit(codec.encode(copied), DOMAIN)
    for place, private in enumerate(PRIVATE):
        with pytest.raises(BadBox):
            open_box(copied.sealed, copied.context, GROUP, place, private)
