"""Who may call the vault and its guard, and when."""

from copy import deepcopy

import pytest

from outcry.primitives.evm.guard import VoteKind
from outcry.primitives.evm.pool_commitment import WITHOUT_NOTES
from tests.settlement.guard.bench import WINDOW_S
from tests.settlement.guard.mistakes import catches
from tests.settlement.guard.rig import (
    COIN,
    DAY_S,
    EXTENSION_S,
    HOLDINGS,
    SENDER,
    THIEF,
    USD,
    WEEK_S,
    ZERO,
    accounts_root,
    code_of,
    refused,
    terms,
    validators,
)

pytestmark = pytest.mark.long


@catches("Vault3._check_guard", '"not the guard"')
@catches("Vault3.extend", "_check_guard")
@catches("Vault3.drop", "_check_guard")
@catches("guarded.check_caller", '"not the vault"')
@catches("stakes.add_tree", "check_caller")
@catches("losses.settle", "check_caller")
@catches("claims.pay", '"not the vault"')
@catches("payments.grant", "_check_pool")
@catches("payments.release", "_check_pool")
@catches("payments.take_in", "_check_pool")
def test_the_contracts_take_their_own_calls_from_nobody_else(rig):
    rig.commit(annex=WITHOUT_NOTES)
    rig.confirm(rig.commit())
    rig.wait(WINDOW_S)
    for caller, call, *arguments in (
        ("guard", rig.vault.extend, 1, DAY_S),
        ("guard", rig.vault.drop, 1, (0, ZERO, ZERO, ZERO) * 2),
        ("vault", rig.guard.add_tree, ZERO),
        ("vault", rig.guard.settle, THIEF, USD, 1),
        ("vault", rig.vault.pay, THIEF, USD, 1),
        ("pool", rig.vault.set_aside, (*WITHOUT_NOTES.hashes(), []), accounts_root(HOLDINGS)),
        ("pool", rig.vault.release, THIEF, USD, 0),
        ("pool", rig.vault.take_in, SENDER, USD, 1),
    ):
        with refused(f"not the {caller}"):
            call(*arguments)


@catches("Vault3.commit", "_check_running")
@catches("Vault3._deposit", "_check_running")
@catches("Vault3.request", "_check_running")
@catches("Vault3.act", "_check_running")
def test_nothing_goes_in_after_a_drop(rig):
    number = rig.commit()
    rig.confirm(number)
    dropped = rig.blocks[number].statement
    for call, *arguments in (
        (rig.post, dropped, rig.quorum(dropped)),
        (rig.deposit, 1),
        (rig.vault.request, 2, 0, 0),
        (rig.vault.act, b"x"),
    ):
        with refused("stopped"):
            call(*arguments)


@catches("payments.complete", '"wrong code"')
@catches("payments.complete", "made.is_contract", "False")
def test_the_vault_creates_only_its_guard_and_its_pool_and_each_once(rig):
    with refused("wrong code"):
        rig.vault.complete(b"\x00")
    assert rig.vault.complete(code_of(rig.load("Pool"))) < 1_000_000


@catches("Guard.__init__", '"trees too young"')
def test_no_guard_takes_trees_that_are_younger_than_an_extension(rig):
    with refused("trees too young"):
        rig.found(tree_age_s=EXTENSION_S)
    with refused(""):
        rig.commit()


def check_locked(rig, receiver, pay, calls):
    """Each call is refused in the middle of the payment, and succeeds after it."""
    for call in calls:
        twin = deepcopy(rig)
        receiver.evm = twin.evm
        receiver.prepare(*call)
        pay(twin)
        assert receiver.was_refused()
        twin.evm.send(SENDER, receiver.address, b"")
        assert not receiver.was_refused()


def test_a_receiver_can_neither_claim_nor_drop_during_an_early_payment(rig):
    receiver, voters = rig.forwarder(), validators((1,))
    rig.commit(terms=terms(tree=voters.tree.root))
    rig.wait(WEEK_S)
    payout = receiver.address, COIN, 1_000, 0
    number, other = rig.commit(payout), rig.commit((THIEF, COIN, 1))
    alarms, confirmations = (rig.votes(kind, number, [0], voters) for kind in VoteKind)
    claims = [
        rig.vault.encoded("claim", other, 0, THIEF, COIN, 1, 0, []),
        rig.vault.encoded("claim_all", number, [payout], 1),
        rig.vault.encoded("collect", THIEF, COIN),
    ]
    votes = [
        rig.guard.encoded("alarm", number, alarms),
        rig.guard.encoded("confirm", number, rig.before(number), confirmations),
    ]
    check_locked(rig, receiver, lambda twin: twin.claim(number), claims + votes)
    check_locked(rig, receiver, lambda twin: twin.claim_all(number), claims)


def test_a_receiver_cannot_collect_during_its_exit(rig):
    receiver = rig.forwarder()
    rig.commit(holdings={receiver.address: 1_000})
    rig.deposit(5, COIN)
    forged = rig.commit((THIEF, COIN, 1_000))
    rig.claim(forged)
    rig.confirm(forged)
    rig.wait(WINDOW_S)
    calls = [
        rig.vault.encoded("collect", receiver.address, COIN),
        rig.vault.encoded("refund", 2, SENDER, COIN, 5),
    ]
    check_locked(rig, receiver, lambda twin: twin.exit(receiver.address, COIN), calls)
