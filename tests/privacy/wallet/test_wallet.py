"""A wallet finds in the log what is its own, nothing else, and all of it from its key alone."""

from itertools import combinations
from pathlib import Path

import pytest
from msgspec.structs import replace

from outcry.features.notes.lib import boxes
from outcry.features.notes.lib.faults import NotEnough, WalletUnreadable
from outcry.features.notes.lib.keys import SpendingKey, ViewingKey
from outcry.features.notes.lib.records import GIVEN_UP, Kind
from outcry.features.notes.lib.wallet import Wallet
from outcry.primitives import codec
from outcry.primitives.bn254.field import to_word
from outcry.primitives.notes.entries import BOX_BYTES, NO_NOTES, SHIELD_BOX_BYTES, decode_entry
from tests.privacy.wallet.log import FEE, Log, Person

FIRST_LOG = Path(__file__).with_name("first_log.hex")


def told(wallet):
    return [(moved.kind, moved.units, moved.fee, moved.memo) for moved in wallet.history]


def test_a_shielded_note_has_the_origin_of_its_account(ann, eve):
    ann.shield(100, token=3, memo="savings", account=b"S" * 20)
    [note] = ann.wallet.notes()
    assert (note.token, note.units, note.origin) == (3, 100, b"S" * 20)
    assert told(ann.wallet) == [(Kind.SHIELDED, 100, 0, "savings")]
    assert eve.wallet.history == []


def test_a_payment_is_seen_by_payer_and_payee_and_nobody_else(ann, bob, eve):
    ann.shield(100)
    ann.pay(bob, 30, memo="für Äpfel")
    assert (ann.wallet.balances(), bob.wallet.balances()) == ({0: 70 - FEE}, {0: 30})
    assert told(ann.wallet)[1] == (Kind.PAID, 30, FEE, "für Äpfel")
    assert ann.wallet.history[1].payee == bob.address
    assert told(bob.wallet) == [(Kind.RECEIVED, 30, 0, "für Äpfel")]
    assert (eve.wallet.history, eve.wallet.root) == ([], ann.wallet.root)


def test_a_payee_does_not_learn_the_origin_and_the_change_keeps_it(ann, bob):
    ann.shield(100)
    ann.pay(bob, 30)
    assert [one.wallet.notes()[0].origin for one in (ann, bob)] == [ann.account, GIVEN_UP]


def test_a_withdrawal_names_its_recipient(ann):
    ann.shield(100)
    ann.withdraw(100 - FEE, b"R" * 20)
    moved = ann.wallet.spender(0)
    assert (moved.kind, moved.units, moved.account) == (Kind.WITHDRAWN, 100 - FEE, b"R" * 20)
    assert (moved.origin, moved.made, ann.wallet.balances()) == (ann.account, [], {})


def test_a_payment_to_oneself_is_two_movements_and_gives_up_the_origin(ann):
    ann.shield(100)
    ann.pay(ann, 100 - FEE)
    assert [moved.kind for moved in ann.wallet.history[1:]] == [Kind.PAID, Kind.RECEIVED]
    assert [note.origin for note in ann.wallet.notes()] == [GIVEN_UP]


def test_merges_stand_in_the_history(ann, bob):
    for _ in range(3):
        ann.shield(10)
    ann.pay(bob, 25)
    assert told(ann.wallet)[3:] == [(Kind.MERGED, 20 - FEE, FEE, ""), (Kind.PAID, 25, FEE, "")]


@pytest.mark.parametrize("seed", range(3))
def test_whatever_people_do_their_notes_hold_what_is_hidden_and_their_keys_find_it(seed):
    log = Log(seed)
    people = [Person(log, bytes([number]) * 32) for number in (1, 2, 3)]
    for _ in range(30):
        one, other = log.random.choices(people, k=2)
        units, token = log.random.randint(1, 60), log.random.randrange(2)
        try:
            if log.random.random() < 0.7:
                one.pay(other, units, token)
            else:
                one.withdraw(units, token=token)
        except NotEnough:
            one.shield(units, token)
    hidden = sum(getattr(entry, "units", 0) - getattr(entry, "out", 0) for entry in log.entries)
    assert sum(note.units for one in people for note in one.wallet.notes()) == hidden
    for one in people:
        anew = Wallet(ViewingKey.parse(one.key.viewing.text()))
        assert anew.read(log.wires) == one.wallet.history
        assert (anew.notes(), anew.running) == (one.wallet.notes(), one.wallet.running)


def test_boxes_of_the_first_wallets_are_read_for_ever():
    wires = [bytes.fromhex(line) for line in FIRST_LOG.read_text().split()]
    ann, bob = (Wallet(SpendingKey.of(letter * 32).viewing) for letter in (b"a", b"b"))
    ann.read(wires)
    bob.read(wires)
    assert told(ann) == [(Kind.SHIELDED, 100, 0, "first"), (Kind.PAID, 30, 2, "second")]
    assert (ann.balances(), bob.balances()) == ({0: 68}, {0: 30})


def test_all_boxes_of_a_kind_are_equally_long_and_share_nothing(log, ann, bob):
    ann.shield(100, memo="m" * boxes.SHIELD_MEMO_BYTES_MAX)
    ann.shield(100)
    ann.pay(bob, 5, memo="m" * boxes.MEMO_BYTES_MAX)
    ann.pay(bob, 5)
    ann.withdraw(5)
    assert [len(entry.box) for entry in log.entries] == [SHIELD_BOX_BYTES] * 2 + [BOX_BYTES] * 3
    pieces = [{entry.box[at : at + 4] for at in range(0, 64, 4)} for entry in log.entries]
    assert not [one & other for one, other in combinations(pieces, 2) if one & other]
    assert not [wire for wire in log.wires if bob.address.owner in wire]


def test_a_letter_that_promises_more_than_its_leaf_is_not_believed(log, ann, bob):
    ann.shield(100)
    paid = log.entries[ann.pay(bob, 1)]
    stub = boxes.open_stub(ann.key.viewing, paid)
    log.entries[-1] = replace(paid, box=boxes.seal_spending(ann.key.viewing, stub, 1_000, "")[0])
    assert bob.wallet.history == []


@pytest.mark.parametrize("change", [{"token": 1}, {"box": bytes(BOX_BYTES)}, {"box": NO_NOTES}])
def test_a_payment_with_another_token_or_box_is_not_believed(log, ann, bob, change):
    ann.shield(100)
    ann.pay(bob, 30)
    log.entries[-1] = replace(log.entries[-1], **change)
    assert bob.wallet.history == []


def test_notes_count_as_spent_even_if_their_box_cannot_be_read(log, ann, bob):
    ann.shield(100)
    ann.pay(bob, 30)
    log.entries[-1] = replace(log.entries[-1], box=b"?" * BOX_BYTES)
    assert told(ann.wallet)[1] == (Kind.PAID, 100 - FEE, FEE, "")
    assert (ann.wallet.history[1].payee, ann.wallet.balances()) == (None, {})


def test_a_stub_that_keeps_more_than_its_leaf_is_not_believed(log, ann, bob):
    ann.shield(100)
    paid = log.entries[ann.pay(bob, 30)]
    stub = boxes.open_stub(ann.key.viewing, paid)._replace(change=1_000)
    log.entries[-1] = replace(paid, box=boxes.seal_spending(ann.key.viewing, stub, 30, "")[0])
    assert ann.wallet.balances() == {}


def test_a_copied_box_of_a_shielding_makes_no_note(log, ann):
    ann.shield(100)
    log.entries.append(replace(log.entries[0], address=to_word(7)))
    assert ann.wallet.balances() == {0: 100}


def test_the_same_note_twice_is_spent_twice(log, ann):
    ann.shield(100)
    log.entries.append(log.entries[0])
    ann.withdraw(50)
    assert ann.wallet.balances() == {0: 150 - FEE}


def test_a_saved_wallet_goes_on_where_it_was(log, ann, bob):
    ann.shield(100, memo="a secret")
    ann.pay(bob, 30)
    bob.shield(5)
    saved = ann.wallet.to_bytes()
    ann.withdraw(7)
    restored = Wallet.from_bytes(ann.key.viewing, saved)
    restored.read(log.wires[restored.entries :])
    assert (restored.history, restored.notes()) == (ann.wallet.history, ann.wallet.notes())
    assert (restored.root, restored.running) == (ann.wallet.root, ann.wallet.running)
    assert b"a secret" not in saved


def test_the_size_of_a_saved_wallet_shows_neither_its_notes_nor_the_length_of_the_log(ann, eve):
    empty = len(ann.wallet.to_bytes())
    for _ in range(20):
        ann.shield(1)
    assert len(ann.wallet.to_bytes()) == len(eve.wallet.to_bytes()) == empty


def test_a_wallet_that_outgrows_the_least_padding_is_restored_with_its_paths(ann, monkeypatch):
    monkeypatch.setattr("outcry.features.notes.lib.wallet.SAVED_BYTES_MIN", 64)
    for _ in range(5):
        ann.shield(1)
    restored, notes = Wallet.from_bytes(ann.key.viewing, ann.wallet.to_bytes()), ann.wallet.notes()
    assert list(map(restored.path, notes)) == list(map(ann.wallet.path, notes))


def test_a_saved_wallet_is_refused_if_it_is_damaged_or_anothers(ann, eve):
    saved = ann.wallet.to_bytes()
    for data in (b"", saved[:10], saved[:-1], saved + b"!", eve.wallet.to_bytes()):
        with pytest.raises(WalletUnreadable):
            Wallet.from_bytes(ann.key.viewing, data)


@pytest.mark.parametrize("bad", ["no entry", "no scalar"])
def test_after_a_bad_entry_the_wallet_is_where_it_was_before_it(log, ann, bob, bad):
    ann.shield(100)
    ann.pay(bob, 30)
    first, second = log.wires
    beyond = replace(decode_entry(second), leaves=(b"\xff" * 32,) * 3)
    wallet = Wallet(ann.key.viewing)
    with pytest.raises(codec.Malformed):
        wallet.read([first, b"nonsense" if bad == "no entry" else codec.encode(beyond)])
    wallet.read([second])
    assert (wallet.history, wallet.root) == (ann.wallet.history, ann.wallet.root)
