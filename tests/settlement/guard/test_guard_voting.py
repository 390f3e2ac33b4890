"""Whose signatures count for a rollup block, and whose against it."""

import pytest
from msgspec.structs import replace

from outcry.primitives.evm.guard import Staker, Terms, ValidatorTree, VoteKind, vote_digest
from tests.features.states.contracts.machines import CHAIN_ID
from tests.settlement.guard.bench import ALLOWANCE, WINDOW_S
from tests.settlement.guard.mistakes import catches
from tests.settlement.guard.rig import (
    ALICE,
    DAY_S,
    EXTENSION_S,
    SENDER,
    STAKES,
    THIEF,
    WEEK_S,
    ZERO,
    Rig,
    refused,
    terms,
    validators,
)

pytestmark = pytest.mark.long
ALARM, CONFIRMATION = VoteKind


@catches("Guard.check_quorum", "2 * total", "2 * total - 3")
@catches("Guard.check_quorum", '"bad signature"')
@catches("Vault3.commit", "check_quorum")
@catches(
    "Vault3.commit",
    "concat(abi_encode(head), terms)",
    "concat(abi_encode(head), slice(terms, 0, len(terms) % 1))",
)
def test_43_of_64_signers_commit_a_block_with_its_terms(rig):
    rig = Rig(rig.evm, rig.load, signers=64).found()
    with refused("too little power"):
        rig.commit(absent=range(22))
    rig.commit(absent=range(21))
    second = replace(rig.blocks[1].statement, number=2, height=20)
    with refused("bad signature"):
        rig.post(replace(second, terms=terms(1)), rig.quorum(second))
    rig.dispute(1)
    assert rig.vault.disputed() == 1


@catches("Guard.alarm", "10", "15")
@catches("Guard.alarm", "votes[0].validator.total", "votes[0].validator.total + 1")
@catches("Guard.alarm", "not self.is_extended[number]", "True")
@catches("stakes.count", "self.voted[kind][number][one.index // 256] & bit == 0", "True")
def test_an_alarm_takes_a_tenth_of_the_stake_and_extends_once(rig):
    number = rig.commit()
    for indexes in ([0, 0, 1], [1]):
        rig.alarm(number, indexes)
    assert rig.vault.payable_from(number) == rig.evm.now + WINDOW_S
    rig.alarm(number, [1, 29])
    until = rig.evm.now + EXTENSION_S
    rig.wait(DAY_S, blocks=1)
    rig.alarm(number, [5])
    assert rig.vault.payable_from(number) == rig.vault.extended_until() == until


@catches("Guard.confirm", "votes[0].validator.total", "votes[0].validator.total - 1")
@catches("stakes.count", "one.stake", "1")
def test_the_end_takes_more_than_a_third_of_the_stake(rig):
    voters = validators((149, *[1] * 301))
    number = judged_by(rig, voters.tree)
    rig.confirm(number, [0, 1], voters)
    assert not rig.vault.stopped()
    rig.confirm(number, [257], voters)
    assert (rig.vault.stopped(), rig.vault.disputed()) == (True, number)


def judged_by(rig, tree):
    rig.commit(terms=terms(tree=tree.root))
    rig.wait(WEEK_S)
    return rig.commit()


@catches("stakes.count", '"wrong signer"')
@catches("stakes.count", "kind == ALARM", "True")
@catches("stakes.subject", "TYPES[kind]", "TYPES[0]")
def test_an_alarm_key_cannot_confirm_and_an_operators_alarm_is_no_confirmation(rig):
    number = rig.commit()
    subject = CHAIN_ID, rig.vault.address, number, rig.vault.contents(number)
    by_key = validators(STAKES).votes(ALARM, vote_digest(CONFIRMATION, *subject), [0])
    alarm = validators(STAKES).votes(CONFIRMATION, vote_digest(ALARM, *subject), [0])
    for votes in (by_key, alarm):
        with refused("wrong signer"):
            rig.guard.confirm(number, rig.before(number), votes)
    rig.guard.alarm(number, alarm)
    assert [rig.guard.stake(kind, number) for kind in VoteKind] == [1, 0]


@catches("stakes.count", '"wrong proof"')
@catches("stakes.subject", "staticcall vault.contents(number)", "empty(bytes32)")
def test_a_vote_is_for_one_leaf_chain_vault_number_and_content(rig):
    def changed(values, others):
        return [(*values[:at], other, *values[at + 1 :]) for at, other in enumerate(others)]

    number = rig.commit()
    [(fields, *rest)] = rig.votes(ALARM, number, [0])
    for wrong in changed(fields, (32, THIEF, THIEF, 30, 1)):
        with refused("wrong proof"):
            rig.guard.alarm(number, [(wrong, *rest)])
    subject = CHAIN_ID, rig.vault.address, number, rig.vault.contents(number)
    for wrong in changed(subject, (1, THIEF, 1, ZERO)):
        with refused("wrong signer"):
            rig.guard.alarm(
                number, validators(STAKES).votes(ALARM, vote_digest(ALARM, *wrong), [0])
            )
    with refused(""):
        rig.guard.alarm(number, [])


@catches("stakes._signer", '"bad signature"')
def test_nobody_signs_for_a_validator_without_an_alarm_key(rig):
    tree = ValidatorTree([Staker(bytes(20), ALICE, 1)])
    number = judged_by(rig, tree)
    with refused("bad signature"):
        rig.guard.alarm(number, [(tree.fields(0), [], bytes(65))])


@catches("stakes._signer", "msg.sender", "tx.origin")
def test_a_contract_confirms_as_an_operator_by_calling(rig):
    wallet = rig.forwarder()
    tree = ValidatorTree([Staker(ALICE, wallet.address, 1)])
    number = judged_by(rig, tree)
    call = rig.guard.encoded("confirm", number, rig.before(number), [(tree.fields(0), [], b"")])
    with refused("wrong signer"):
        rig.evm.send(SENDER, *call)
    wallet.prepare(*call)
    rig.evm.send(SENDER, wallet.address, b"")
    assert rig.vault.disputed() == number


@catches("stakes.subject", "staticcall vault.committed_at(number)", "block.timestamp")
@catches("stakes._tree_at", "tree_age_s", "tree_age_s + 1")
@catches("Vault3.commit", "validators != empty(bytes32)", "True")
def test_a_block_is_judged_by_the_newest_tree_that_was_a_week_old_at_its_commit(rig):
    first_s, roots = rig.evm.now + WEEK_S, [bytes([n]) * 32 for n in range(1, 5)]
    for root in (*roots, ZERO):
        rig.commit(terms=terms(ALLOWANCE, root))
        rig.wait(1)
    found = [rig.guard.tree_at(first_s + later_s) for later_s in range(-1, 5)]
    assert found == [validators(STAKES).tree.root, *roots, roots[-1]]
    rig.wait(first_s - 1 - rig.evm.now)
    number = rig.commit()
    rig.wait(10)
    rig.confirm(number)
    assert rig.vault.disputed() == number


@catches("Guard._check_open", '"not committed"')
@catches("Guard._check_open", "block.timestamp < until", "block.timestamp <= until")
@catches("Guard._check_open", '"disputed"')
@catches("Guard.alarm", "_check_open")
@catches("Guard._head_before", "_check_open")
def test_no_vote_reaches_a_block_that_is_final_dropped_or_missing(rig):
    rig.confirm(rig.commit())
    for vote in (rig.alarm, rig.confirm, rig.dispute):
        for number, reason in ((1, "final"), (2, "disputed")):
            with refused(reason):
                vote(number)
    for number in (0, 3):
        with refused("not committed"):
            rig.alarm(number)


@catches("Guard._head_before", '"wrong statement"')
@catches("Guard.dispute", '"the same"')
@catches("Guard.dispute", '"wrong signers"')
@catches("Guard.dispute", "check_quorum")
def test_a_dispute_takes_a_second_signed_content_and_the_true_block_before(rig):
    rig.commit(terms=Terms(ZERO, dict.fromkeys(range(256), 0)).encode())
    last = rig.vault.last_rollup()
    rig.wait(5)
    number = rig.commit(holdings={THIEF: 1})
    forged, before = rig.blocks[number].statement, rig.before(number)
    other = replace(forged, height=99)
    table, *signed = rig.quorum(other)
    for reason, arguments in {
        "wrong statement": (forged.encode(), other.content(), table, *signed),
        "the same": (before, forged.content(), *rig.quorum(forged)),
        "wrong signers": (before, other.content(), table[:-1] + b"\x02", *signed),
        "bad signature": (before, ZERO, table, *signed),
    }.items():
        with refused(reason):
            rig.guard.dispute(number, *arguments)
    rig.dispute(number)
    assert rig.vault.last_rollup() == last


@catches("disputes.drop", "self._status & ~packed.MASK_32", "self._status")
@catches("disputes.drop", "self._status & ~packed.MASK_32", "0")
@catches("disputes.extend", "self.first_dropped()", "0")
def test_thieves_who_dispute_their_later_blocks_do_not_save_the_first(rig):
    forged, second, third = (rig.commit(holdings={THIEF: 1}) for _ in range(3))
    rig.dispute(third)
    rig.alarm(forged)
    assert rig.vault.disputed() == third
    rig.dispute(second)
    rig.wait(DAY_S)
    with refused("not final yet"):
        rig.exit(THIEF)
    rig.confirm(forged)
    assert rig.vault.disputed() == forged
