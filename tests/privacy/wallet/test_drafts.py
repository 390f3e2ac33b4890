"""What a wallet drafts is true, bound to its carrier, and new at each attempt."""

import pytest
from msgspec.structs import replace

from outcry.features.notes.lib.drafts import draft, draft_exit, shield
from outcry.features.notes.lib.faults import MemoTooLong, NoteGone, NotEnough, NoTransfer
from outcry.features.notes.lib.keys import PrivateAddress
from outcry.features.notes.lib.planning import Payment, Step, Withdrawal
from outcry.features.notes.lib.wallet import Wallet
from outcry.primitives.notes.entries import NO_NOTES, NO_RECIPIENT, USABLE_LEAVES_MAX
from outcry.privacy.statements import TRANSACTION
from tests.privacy.wallet.log import CARRIAGE, FEE, NETWORK, NO_PROOF


def test_every_kind_of_step_fits_the_statement(ann, bob):
    for account in (b"A" * 20, b"A" * 20, b"B" * 20, b"B" * 20):
        ann.shield(10, account=account)
    ann.withdraw(12)
    ann.pay(bob, 21)
    bob.withdraw(3)
    bob.shield(4)
    places = [note.place for note in bob.wallet.notes()]
    leaving = [
        draft_exit(bob.wallet, bob.key, Step(0, some, 0), 7) for some in (places, places[:1])
    ]
    drafted = [(made.claim, made.secrets) for made in (*ann.drafts, *bob.drafts)]
    assert [claim.out for claim, _ in drafted + leaving] == [14, FEE, FEE, 5, 20, 16]
    for claim, secrets in drafted + leaving:
        assert TRANSACTION.witness(TRANSACTION.compile(), claim, secrets)


def test_the_exchange_computes_the_claim_of_the_draft_and_for_another_carrier_another(ann, bob):
    ann.shield(100)
    made = ann.draft(Step(0, [0], FEE, Payment(0, 30, bob.address)))
    action = made.spend(NO_PROOF)
    assert (action.out, action.fee, action.recipient) == (FEE, FEE, NO_RECIPIENT)
    assert action.claim(NETWORK, CARRIAGE.relayer) == made.claim
    assert action.claim(NETWORK, b"X" * 20) != made.claim


def test_two_attempts_at_a_step_have_only_the_nullifier_of_its_note_in_common(ann, bob):
    ann.shield(100)
    step = Step(0, [0], FEE, Payment(0, 30, bob.address))
    attempts = [draft(ann.wallet, ann.key, step, CARRIAGE).spend(NO_PROOF) for _ in range(2)]
    first, second = (
        {*one.nullifiers, *one.leaves, one.blank, one.told, one.box[:32]} for one in attempts
    )
    assert first & second == {ann.wallet.note(0).nullifier}


def test_a_step_that_was_executed_cannot_be_drafted_again(log, ann, bob):
    ann.shield(100)
    step = Step(0, [0], FEE, Payment(0, 30, bob.address))
    log.spend(ann.draft(step).spend(NO_PROOF))
    with pytest.raises(NoteGone):
        ann.draft(step)


def test_a_step_must_fit_its_notes_and_their_key(ann, eve):
    ann.shield(10)
    step = Step(0, [0], FEE, Payment(0, 10 - FEE, eve.address))
    with pytest.raises(NotEnough):
        ann.draft(replace(step, fee=FEE + 1))
    with pytest.raises(NoteGone, match="token 1"):
        ann.draft(replace(step, token=1))
    with pytest.raises(NoteGone, match="another key"):
        draft(ann.wallet, eve.key, step, CARRIAGE)
    with pytest.raises(ValueError, match="two different ones"):
        ann.draft(replace(step, places=[0, 0]))
    with pytest.raises(NoTransfer):
        ann.draft(replace(step, transfer=Payment(0, 1, PrivateAddress(bytes(32), bytes(32)))))


def test_a_shielding_needs_an_amount_and_a_short_memo(ann):
    with pytest.raises(NoTransfer):
        shield(ann.key.viewing, 0, 0)
    with pytest.raises(MemoTooLong):
        shield(ann.key.viewing, 0, 1, "m" * 33)


def test_from_a_full_tree_whole_notes_are_withdrawn_without_new_leaves(log, ann, monkeypatch):
    ann.shield(10)
    step = Step(0, [0], FEE, Withdrawal(0, 10 - FEE, b"R" * 20))
    assert ann.draft(step).box != NO_NOTES
    monkeypatch.setattr(Wallet, "leaves", USABLE_LEAVES_MAX - 3)
    assert ann.draft(step).box != NO_NOTES
    monkeypatch.setattr(Wallet, "leaves", USABLE_LEAVES_MAX - 2)
    action, root = ann.draft(step).spend(NO_PROOF), ann.wallet.root
    log.spend(action)
    assert (action.box, ann.wallet.root, ann.wallet.balances()) == (NO_NOTES, root, {})


def test_a_draft_prints_no_secret(ann):
    ann.shield(10)
    assert str(ann.key.spending) not in repr(ann.draft(Step(0, [0], FEE)))
