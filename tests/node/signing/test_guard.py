"""What a signer signs: one thing for each slot, whatever the node says."""

import pytest

from outcry.consensus import RESTART_DOMAIN, Slot
from outcry.exchange.types.receipt import check_receipt, sign_receipt
from outcry.node.signing import guard as module
from outcry.node.signing.faults import SigningRefused
from outcry.node.signing.messages import KINDS, Heard
from outcry.primitives import codec, ed25519
from outcry.primitives.signer import SlotClosed
from outcry.primitives.statement import statement
from tests.node.signing.house import KEY, LINK, NETWORK, VOTE, Vault, message, vote

TIMEOUT = Slot.TIMEOUT.domain


@pytest.fixture
def vault(tmp_path):
    return Vault(tmp_path)


def heard(domain, body, key=KEY):
    return Heard(domain, body, key.sign_as(domain, NETWORK, body))


def test_a_signature_is_that_of_the_key_over_the_statement(vault):
    with vault.guard() as guard:
        said = vote(1, 7)
        assert ed25519.verify(KEY.public, message(*said), guard.sign(*said))


@pytest.mark.parametrize("domain", sorted(KINDS))
def test_a_second_content_for_a_slot_is_refused_and_the_first_is_signed_again(vault, domain):
    with vault.guard() as guard:
        first = guard.sign(domain, statement(1, 7, b"one"))
        with pytest.raises(SlotClosed, match="for 7 of epoch 1; let the node run") as caught:
            guard.sign(domain, statement(1, 7, b"other"))
        assert caught.value.code == "E322"
        assert guard.sign(domain, statement(1, 7, b"one")) == first
        assert guard.statistics().closed == 1


def test_a_joint_restart_is_signed(vault):
    with vault.guard() as guard:
        said = RESTART_DOMAIN, b"a restart"
        assert ed25519.verify(KEY.public, message(*said), guard.sign(*said))


def test_kinds_have_slots_of_their_own(vault):
    with vault.guard() as guard:
        guard.sign(VOTE, statement(1, 7, b"a block"))
        guard.sign(LINK, statement(1, 7, b"a link"))
        guard.sign(*vote(2, 7))
        assert guard.statistics().signed == {"vote": 2, "report": 1}


def test_a_round_that_was_given_up_gets_no_vote(vault):
    """The timeout may be said yet: after a vote it would claim less than was known."""
    with vault.guard() as guard:
        first = guard.sign(*vote(1, 7))
        for number in (7, 8):
            guard.sign(TIMEOUT, statement(1, number, b"the highest certificate"))
        assert guard.sign(*vote(1, 7)) == first, "it was signed before"
        with pytest.raises(SlotClosed, match="gave up round 8"):
            guard.sign(*vote(1, 8))
        guard.sign(*vote(1, 9))


def test_a_slot_is_remembered_by_the_next_process(vault):
    with vault.guard() as guard:
        guard.sign(*vote(1, 7, b"one"))
    with vault.guard() as guard, pytest.raises(SlotClosed):
        guard.sign(*vote(1, 7, b"other"))


def test_what_was_pruned_stays_closed(vault, monkeypatch):
    monkeypatch.setattr(module, "PRUNE_WRITES", 5)
    monkeypatch.setattr(module, "KEPT_SLOTS_ITEMS", dict.fromkeys(KINDS.values(), 2))
    with vault.guard() as guard:
        for number in range(1, 6):
            guard.sign(*vote(1, number))
        with pytest.raises(SlotClosed):
            guard.sign(*vote(1, 3, b"other"))
        with pytest.raises(SlotClosed):
            guard.sign(*vote(0, 9))
        guard.sign(*vote(1, 5))


def test_receipts_are_signed_as_often_as_wanted(vault):
    class Asked:
        public = KEY.public

        def sign_as(self, domain, _network, body):
            return guard.sign(domain, body)

    with vault.guard() as guard:
        receipts = [sign_receipt(Asked(), NETWORK, b"e" * 32, 1, now) for now in (5, 6)]
        assert all(check_receipt(receipt, NETWORK) for receipt in receipts)


@pytest.mark.parametrize(
    ("domain", "body"),
    [
        ("outcry/envelope/1", statement(1, 1, b"")),
        (VOTE, b""),
        (VOTE, b"\x93\x01\xcc\x07\xc4\x00"),  # 7 in more bytes than it takes: a second encoding
        (VOTE, codec.encode([1, 7, b"", b"more"])),
        (VOTE, codec.encode([-1, 7, b""])),
    ],
)
def test_nothing_else_is_signed(vault, domain, body):
    with vault.guard() as guard, pytest.raises(SigningRefused) as caught:
        guard.sign(domain, body)
    assert caught.value.code == "E409"


# A journal that does not know everything


def test_a_restored_journal_closes_the_epochs_in_which_others_heard_more(vault):
    with vault.guard() as guard:
        guard.sign(*vote(4, 1))
    copy = vault.copy()
    lost = vote(5, 2, b"signed after the copy")
    with vault.guard() as guard:
        guard.sign(*lost)
    vault.restore(copy)
    with vault.guard() as guard:
        guard.recall(0, [heard(*lost)])
        for said in (vote(5, 2, b"another"), vote(5, 9), vote(4, 9)):
            with pytest.raises(SlotClosed, match="may have signed"):
                guard.sign(*said)
        guard.sign(*vote(6, 1))
    with vault.guard() as guard, pytest.raises(SlotClosed):
        guard.sign(*vote(5, 10))  # also after the next start


def test_a_journal_that_knows_all_stays_open(vault):
    with vault.guard() as guard:
        for number in range(1, 4):
            guard.sign(*vote(5, number))
        guard.recall(5, [heard(*vote(5, 3)), heard(*vote(5, 2))])
        guard.sign(*vote(5, 4))


def test_nobody_closes_a_slot_without_a_signature_of_this_key(vault):
    forger = ed25519.SigningKey(b"f" * 32)
    with vault.guard() as guard:
        guard.recall(9, [heard(*vote(10**9, 1), key=forger), heard("outcry/other/1", b"")])
        guard.sign(*vote(5, 1))


def test_a_journal_begun_for_a_used_key_waits_for_an_epoch_that_it_has_not_seen(vault):
    with vault.guard(watch=True) as guard:
        guard.recall(0, [])
        with pytest.raises(SlotClosed):
            guard.sign(*vote(5, 1))
        assert guard.statistics().waits
        guard.recall(5, [])
        with pytest.raises(SlotClosed):
            guard.sign(*vote(5, 1))
        guard.sign(*vote(6, 1))
        assert (guard.statistics().opens, guard.statistics().waits) == (6, False)
