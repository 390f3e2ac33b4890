"""After the end borrowers have their pledges for their debts, and lenders their part of that."""

from random import Random

import pytest
from msgspec import structs

from outcry.primitives.bn254.field import to_word
from outcry.primitives.evm.calldata import calldata
from outcry.primitives.evm.pool_commitment import Loans
from outcry.primitives.notes import formulas
from outcry.primitives.notes.claims import OpeningClaim, exit_context
from outcry.primitives.notes.development import development_keys
from outcry.primitives.notes.tree import NoteTree
from outcry.privacy import statements
from outcry.settlement.pool import OPEN, PRESENT, collect_call, present_call, unlock_call
from tests.privacy.proving import prove
from tests.settlement.conftest import CHAIN_ID
from tests.settlement.ending import BITCOIN, COIN, DOLLAR, USED, Ending, somebody

ONE, GRACE_S, SHARES = 2**32, 180 * 86_400, 3
LOANS = Loans(
    token=DOLLAR,
    shares=SHARES,
    supply=100,
    index=ONE * 11 // 10,
    cash=1_000,
    pledged=(BITCOIN, COIN, 0, 0),
    prices=(20 * ONE, 2 * ONE, 0, 0),
    seized=(10, 0, 0, 0),
)
ALICE = b"\x01" * 20


def lent(make_bench, hidden, accounts=(), **changes):
    """A vault that has stopped, and holds just what is hidden."""
    loans = structs.replace(LOANS, **changes)
    return Ending(make_bench, hidden[:SHARES]).commit(hidden, accounts, loans=loans).stop()


@pytest.fixture(scope="module")
def end(make_bench):
    """An open pool with much in positions, and no dollar in notes."""
    return lent(make_bench, [1_000, 10**15, 10**9, 40], [(ALICE, (0, 0, 0, 60))]).open()


@pytest.mark.long
def test_the_vault_is_empty_when_borrowers_and_lenders_have_been_paid(make_bench):
    saver, hider, payer, sleeper = (somebody() for _ in range(4))
    accounts = [(somebody(), (0, 0, 0, 0)), (saver, (0, 0, 0, 60))]
    end = lent(make_bench, [1_000, 10 + 30 + 40, 50 + 100, 40], accounts, index=ONE * 5 // 4).open()
    paid, unpaid = end.position([30, 50, 0, 0], 200), end.position([40, 100, 0, 0], 200)
    end.send(present_call(end.balances, 1))
    end.send(collect_call(saver, DOLLAR))
    assert end.units(saver, DOLLAR) == 600

    end.provide(DOLLAR, 250)
    for slot in (0, 1):
        end.send(end.unlock(paid, slot, payer))
    assert (end.units(payer, BITCOIN), end.units(payer, COIN)) == (30, 50)

    end.bench.advance(GRACE_S - 100)
    assert end.refusal(end.settle(unpaid)) == "not due"
    end.bench.advance(100)
    end.send(end.settle(unpaid))  # 250 of 1,000: a quarter of each pledge
    assert {end.refusal(end.settle(one)) for one in (paid, unpaid)} == {"no debt"}
    for slot in (0, 1):
        end.send(end.unlock(unpaid, slot, sleeper))
    assert (end.units(sleeper, BITCOIN), end.units(sleeper, COIN)) == (30, 75)

    end.send(end.take(SHARES, 40, hider))
    for lender, due in ((saver, [750, 12, 15]), (hider, [500, 8, 10])):
        for token in (DOLLAR, BITCOIN, COIN):
            end.send(collect_call(lender, token))
        assert [end.units(lender, token) for token in (DOLLAR, BITCOIN, COIN)] == due
    assert [end.units(end.vault, token) for token in (DOLLAR, BITCOIN, COIN)] == [0, 0, 0]
    assert [end.pool.left(token) for token in range(4)] == [0, 0, 0, 0]
    assert end.refusal(collect_call(saver, DOLLAR)) == "zero units"


@pytest.mark.long
def test_the_pool_takes_real_proofs_of_both_statements(make_bench):
    owner, spending, reading = somebody(), 5, 6
    mine = formulas.owner_of(formulas.authority_of(spending), reading)
    blanks = [formulas.blank_of(0, formulas.address_of(mine, number)) for number in (1, 2)]
    pledges, tree = [9, 0, 0, 0], NoteTree()
    note = formulas.note_of(DOLLAR, 70, blanks[0])
    tree.append([note, formulas.position_of(pledges, 10, blanks[1], 0)])
    end = Ending(make_bench, [1_070, 19], development_keys())
    end.commit([1_070, 19, 0, 0], notes=to_word(tree.root), loans=LOANS).stop().open()
    context = exit_context(CHAIN_ID, end.pool.address, owner, 0)

    spent = statements.SpentNote(70, 0, 1, 0, tree.path(0)), statements.SpentNote.empty(3)
    made = statements.MadeNote(0, 0, 4), statements.MadeNote(0, 0, 5)
    secrets = statements.TransactionSecrets(
        spending, reading, spent, made, statements.Blank(0, 6), statements.NoPosition(7)
    )
    claim = statements.transaction_claim(
        secrets, root=tree.root, token=DOLLAR, out=70, context=context
    )
    end.send(end.taking(claim, owner, proof=prove(statements.TRANSACTION, claim, secrets)))

    position = statements.Position(pledges, 10, blanks[1], 0, 1, tree.path(1))
    opened = statements.OpeningSecrets(position, statements.Ownership(spending, reading, 0, 2))
    claim = statements.opening_claim(opened, context=context)
    proof = prove(statements.OPENING, claim, opened)
    end.provide(DOLLAR, 11)
    end.send(unlock_call(end.keys, claim, proof, owner, 0, end.gap(claim.nullifier)))
    assert (end.units(owner, DOLLAR), end.units(owner, BITCOIN)) == (70, 9)


@pytest.mark.long
def test_a_debt_in_the_coin_comes_with_the_call_and_other_loans_open_nothing(make_bench):
    end, owner = lent(make_bench, [0, 15, 0, 0], token=COIN, cash=0), somebody()
    told = (*end.annex.hashes(), end.annex.hidden), end.balances.accounts_root
    assert end.refusal(calldata(OPEN, *told, structs.astuple(LOANS))) == "wrong loans"
    call = end.open().unlock(end.position([5, 0, 0, 0], 100), 0, owner)
    assert end.refusal(call, wei=end.provide(COIN, 109)) == "amount differs"
    end.send(call, wei=end.provide(COIN, 110))
    assert (end.units(owner, BITCOIN), end.units(end.vault, COIN)) == (5, 110)


@pytest.mark.long
def test_a_pledge_is_paid_once_and_only_for_the_whole_debt_rounded_up(end):
    owner = somebody()
    call = end.unlock(end.position([5, 0, 0, 0], 101), 0, owner)
    end.provide(DOLLAR, 111)
    end.refusal(call)
    end.provide(DOLLAR, 112)
    before = end.units(end.vault, DOLLAR)
    end.send(call)
    assert (end.units(owner, BITCOIN), end.units(end.vault, DOLLAR)) == (5, before + 112)
    assert end.refusal(call) == "zero units"


@pytest.mark.long
def test_a_position_without_debt_costs_nothing_and_cannot_be_settled(end):
    owner, position = somebody(), end.position([0, 9, 0, 0], 0)
    end.bench.advance(GRACE_S)
    assert end.refusal(end.settle(position)) == "no debt"
    assert end.refusal(end.unlock(position, 1, owner), wei=1) == "amount differs"
    end.send(end.unlock(position, 1, owner))
    assert end.units(owner, COIN) == 9


@pytest.mark.long
def test_an_opening_for_any_other_input_is_refused(end):
    position = end.position([1, 2, 3, 4], 5)
    owned = end.owned(position, ALICE)
    others = [owned._replace(**{name: getattr(owned, name) ^ 1}) for name in OpeningClaim._fields]
    for other in (*others, position, end.owned(position, somebody())):
        assert end.refusal(end.unlock(position, 0, ALICE, proved=other)) == "wrong proof"
    assert end.refusal(end.settle(owned)) == "wrong proof"


def test_a_position_that_has_changed_since_is_neither_unlocked_nor_settled(end):
    old = end.position([1, 0, 0, 0], 1)._replace(nullifier=USED[0])
    assert end.refusal(end.unlock(old, 0, ALICE)) == end.refusal(end.settle(old)) == "wrong gap"


@pytest.mark.long
def test_lenders_get_of_a_position_what_a_liquidation_without_penalty_would_take(end):
    dice = Random(5)
    cases = [([7, 9, 0, 0], 10**6), ([0, 0, 0, 0], 1), ([10**12, 1, 0, 0], 1)]
    cases += [([dice.randrange(10**6) for _ in range(2)] + [0, 0], 10**5) for _ in range(2)]
    end.bench.advance(GRACE_S)
    for pledges, debt in cases:
        before = [end.pool.left(token) for token in (BITCOIN, COIN)]
        end.send(end.settle(end.position(pledges, debt)))
        gone = [was - end.pool.left(token) for token, was in enumerate(before, BITCOIN)]
        due = statements.seizure(
            statements.Position(pledges, debt, 0, 0, 0, ()), LOANS.prices, LOANS.index
        )
        assert gone == list(due.taken[:2])


def test_false_proofs_do_not_reach_what_lenders_own(end):
    too_much = end.pool.left(BITCOIN) + 1
    end.bench.advance(GRACE_S)
    for call in (
        end.take(DOLLAR, 1, ALICE),
        end.take(BITCOIN, too_much, ALICE),
        end.unlock(end.position([too_much, 0, 0, 0], 0), 0, ALICE),
        end.settle(end.position([too_much, 0, 0, 0], 2**62)),
    ):
        assert end.refusal(call) == "more than hidden"


def test_notes_hold_no_more_shares_than_are_hidden_and_the_fee_is_in_shares(end):
    owner = somebody()
    end.send(end.take(SHARES, 30, owner, fee=1))
    shares = end.contract.functions.shares
    assert (shares(owner).call(), shares(end.me).call()) == (29, 1)
    assert end.refusal(end.take(SHARES, 11, owner)) == "more than hidden"


def test_the_shares_of_an_account_count_once_and_are_no_money_for_the_vault(end):
    assert end.refusal(calldata(PRESENT, 0, ALICE, [0, 0, 0, 61], [])) == "wrong proof"
    end.send(present_call(end.balances, 0))
    assert end.pool.owed(ALICE, DOLLAR) >= 600
    assert end.refusal(present_call(end.balances, 0)) == "presented"
    assert end.refusal(end.exit(0, SHARES), end.vault) == "unknown token"
