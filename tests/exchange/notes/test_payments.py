"""Money goes into notes and out of them, and a refused action changes nothing."""

from unittest.mock import patch

import pytest
from msgspec import structs

from outcry.exchange import admit, unsealed
from outcry.exchange.envelope import Scope, seal_envelope
from outcry.exchange.money.conservation import DAY_MS
from outcry.exchange.types import faults
from outcry.features.notes.rules import feature
from outcry.features.notes.types import errors
from outcry.features.notes.types.events import Carried, Shielded, Unshielded
from outcry.primitives import codec
from outcry.primitives.bn254.field import ORDER, from_word, to_word
from outcry.primitives.codec import AMOUNT_MAX
from outcry.primitives.evm.anchors import ACTIONS_BYTES_MAX
from outcry.primitives.notes.entries import NO_NOTES, NO_RECIPIENT, Shielding, decode_entry
from outcry.primitives.notes.formulas import blank_of, note_of, origin_of
from outcry.primitives.notes.tree import NoteTree
from tests.exchange.pool_world import FEE, STRANGER, PoolWorld, filled
from tests.exchange.test_sealed import GROUP, opened
from tests.exchange.world import BASE, DOMAIN, FEES, NETWORK, QUOTE, codes, restored


def test_shielding_makes_a_note_whose_origin_is_the_account():
    world = PoolWorld()
    shield, alice = world.shield(5_000, QUOTE), world.alice
    envelope = alice.envelope(shield)
    result = world.run(envelope)
    assert result.events == (Shielded(envelope.id, 0, alice.address, QUOTE, 5_000, 2 * FEE, 0),)
    assert world.balance(alice, QUOTE) == (1_000_000 - 5_000 - 2 * FEE, 0)
    told = world.exchange.time_ms, alice.address, QUOTE, 5_000, shield.address, shield.box
    assert list(map(decode_entry, world.notes.entries)) == [Shielding(*told)]
    tree, blank = NoteTree(), blank_of(origin_of(alice.address), from_word(shield.address))
    tree.append([note_of(QUOTE, 5_000, blank)])
    view = world.notes.view()
    assert (view.hidden, view.leaves, view.root) == ((0, 5_000), 1, to_word(tree.root))


def test_shielding_needs_its_fee_on_top():
    world = PoolWorld()
    world.refuses(world.alice, world.shield(1_000_000 - FEE + 1), faults.InsufficientFunds)
    world.refuses(world.alice, world.shield(AMOUNT_MAX), faults.InsufficientFunds)
    assert codes(world.fill(1_000_000 - FEE)) == []


def test_shielding_needs_a_token_and_a_scalar():
    world = PoolWorld()
    world.refuses(world.alice, world.shield(1, token=2), faults.UnknownToken)
    beyond = structs.replace(world.shield(1), address=to_word(ORDER))
    world.refuses(world.alice, beyond, errors.NotAScalar)


@pytest.mark.parametrize("scope", [Scope.TRADE, Scope.TRANSFER, Scope.WITHDRAW])
def test_only_a_key_that_may_pay_others_can_shield(scope):
    world = PoolWorld()
    world.run(world.alice.authorize(scope))
    assert codes(world.fill()) == [faults.KeyNotAuthorized.code]


def test_a_payment_shows_nothing_but_its_fee():
    world = filled()
    (event,) = world.carry(world.spend()).events
    assert event == Carried(event.source, 0, world.bob.address, BASE, 0, 1)
    view = world.notes.view()
    assert (view.entries, view.leaves, view.hidden) == (2, 4, (100_000 - FEE, 0))


def test_a_withdrawal_pays_network_and_carrier_and_opens_an_account():
    world = filled()
    carried, paid = world.carry(world.spend(700, STRANGER, fee=FEE + 3)).events
    assert (carried.units, world.balance(world.bob, BASE)) == (3, (1_000_003, 0))
    assert paid == Unshielded(carried.source, 0, STRANGER, BASE, 700, 1)
    assert world.exchange.account(STRANGER).balances[BASE] == (700, 0)
    assert world.exchange.account(FEES).balances[BASE] == (2 * FEE, 0)
    assert world.exchange.fees.statistics().collected == (2 * FEE, 0)
    assert world.notes.view().hidden == (100_000 - 700 - FEE - 3, 0)
    assert decode_entry(world.notes.entries[1]).carrier == world.bob.address


def test_who_carries_for_itself_still_pays_the_network():
    world = filled()
    world.carry(world.spend(700, world.bob.address))
    assert world.balance(world.bob, BASE) == (1_000_700, 0)
    assert world.notes.view().hidden[BASE] == 100_000 - 700 - FEE


def test_the_fee_covers_that_of_the_network_and_is_part_of_what_becomes_public():
    world = filled()
    world.refuses(world.bob, world.spend(5, STRANGER, fee=FEE - 1), errors.PoolFeeWrong)
    world.refuses(world.bob, world.spend(to=STRANGER, out=FEE - 1), errors.PoolFeeWrong)
    world.refuses(world.bob, world.spend(token=2), faults.UnknownToken)


def test_there_is_a_recipient_exactly_if_something_is_left():
    world = filled()
    world.refuses(world.bob, world.spend(1, NO_RECIPIENT), faults.UnknownRecipient)
    world.refuses(world.bob, world.spend(0, STRANGER), faults.UnknownRecipient)


def test_nothing_is_paid_to_an_address_that_can_have_no_account():
    world = filled()
    with patch("outcry.exchange.money.accounts.ACCOUNTS_ITEMS_MAX", len(world.exchange.accounts)):
        world.refuses(world.bob, world.spend(1, STRANGER), faults.UnknownRecipient)
    world.exchange.context.vault = STRANGER
    world.refuses(world.bob, world.spend(1, STRANGER), faults.UnknownRecipient)


def test_a_proof_holds_up_to_its_last_height():
    world = filled()
    assert codes(world.carry(world.spend(last_valid=world.exchange.height + 1))) == []
    world.refuses(world.bob, world.spend(last_valid=world.exchange.height), errors.SpendExpired)


def test_each_nullifier_is_taken_once():
    world = filled()
    first = world.spend()
    assert codes(world.carry(first, first)) == [errors.NoteSpent.code]
    for place, used in enumerate([*first.nullifiers[1:], first.nullifiers[0]]):
        fresh = [world.scalar() for _ in range(3)]
        fresh[place] = used
        world.refuses(world.bob, world.spend(nullifiers=tuple(fresh)), errors.NoteSpent)


def test_the_nullifiers_of_one_payment_differ():
    world = filled()
    one, other = world.scalar(), world.scalar()
    for nullifiers in ((one, one, other), (one, other, one), (other, one, one)):
        world.refuses(world.bob, world.spend(nullifiers=nullifiers), errors.NoteSpent)


def test_no_hash_has_a_second_spelling():
    world = filled()
    spend = world.spend()

    def beyond(word):
        return to_word(from_word(word) + ORDER)

    changes = [{name: beyond(getattr(spend, name))} for name in ("root", "blank", "told")]
    for name in ("nullifiers", "leaves"):
        words = getattr(spend, name)
        changes += [{name: (*words[:at], beyond(words[at]), *words[at + 1 :])} for at in range(3)]
    for change in changes:
        world.refuses(world.bob, structs.replace(spend, **change), errors.NotAScalar)


def test_a_root_holds_for_ever():
    """The vault's inbox may take a day, and its sender may know only the last rollup block."""
    world = filled()
    world.chain.act(world.bob.address, world.proved(world.spend(700, STRANGER)))
    world.fill(1)
    world.run(time_ms=30 * DAY_MS)
    world.exchange = restored(world.exchange)
    assert codes(world.run(report=world.chain.entries)) == []
    assert world.exchange.account(STRANGER).balances[BASE] == (700, 0)


def test_a_tree_of_ones_own_is_refused():
    world = filled()
    world.refuses(world.bob, world.spend(root=world.scalar()), errors.RootUnknown)


def test_a_full_tree_takes_no_notes_and_lets_whole_ones_out():
    world = filled()
    with patch.object(feature, "USABLE_LEAVES_MAX", 5):
        assert codes(world.carry(world.spend())) == []
        world.refuses(world.bob, world.spend(), errors.TreeFull)
        assert codes(world.fill()) == []
        world.refuses(world.alice, world.shield(1), errors.TreeFull)
    with patch.object(feature, "USABLE_LEAVES_MAX", 4):  # liquidations go beyond it
        assert codes(world.carry(world.spend(900, STRANGER, box=NO_NOTES))) == []
    assert world.notes.view().leaves == 5


def test_a_payment_that_makes_nothing_cannot_end_a_position():
    world = filled()
    whole = world.spend(900, STRANGER, box=NO_NOTES)
    world.carry(whole)
    world.refuses(world.bob, whole, errors.NoteSpent)
    position = (world.scalar(), world.scalar(), whole.nullifiers[2])
    assert codes(world.carry(world.spend(nullifiers=position))) == []


def test_a_sealed_envelope_carries_several():
    world = filled()
    spends, bob = [world.spend() for _ in range(4)], world.bob
    wire = seal_envelope(bob.key, NETWORK, bob.address, bob.nonce, 100, spends, GROUP)
    admitted = admit(wire, DOMAIN)
    result = world.run(unsealed(admitted, opened(admitted)))
    assert [(event.position, event.entry) for event in result.events] == [
        (position, position + 1) for position in range(4)
    ]


def test_whom_no_node_serves_can_spend_through_the_vault():
    world = filled()
    largest = world.spend(to=STRANGER, out=AMOUNT_MAX, fee=AMOUNT_MAX, last_valid=AMOUNT_MAX)
    assert len(codec.encode([largest])) <= ACTIONS_BYTES_MAX
    world.chain.act(world.bob.address, world.proved(world.spend(700, STRANGER)))
    assert codes(world.run(report=world.chain.entries)) == []
    assert world.exchange.account(STRANGER).balances[BASE] == (700, 0)


def test_a_carrier_learns_what_the_block_would_say_and_changes_nothing():
    world = filled()
    spend, before, height = world.spend(), world.state(), world.exchange.height + 1
    world.notes.check(spend, world.bob.address, height)
    assert world.state() == before
    world.carry(spend)
    with pytest.raises(errors.NoteSpent):
        world.notes.check(spend, world.bob.address, height + 1)
    with pytest.raises(errors.CarrierBondMissing):
        world.notes.check(world.spend(), STRANGER, height + 1)
