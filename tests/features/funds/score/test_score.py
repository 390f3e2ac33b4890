"""The privacy score counts owners and follows each clue, and no observer does better."""

import pytest

from outcry.devnet.lab.linking.providers import (
    DAY_MS,
    FEE,
    FUND,
    OPENING,
    purchase,
    redemption,
    shielding,
    spending,
)
from outcry.features.funds.lib.score import Outflow, Scorer
from outcry.primitives import codec
from tests.cli.conftest import outcry  # noqa: F401
from tests.features.funds.score.vectors import account

SHARES = COST = 10**9
ME, NEW = account(0), account(200)
OUTFLOWS = [Outflow(token, COST + FEE, FEE) for token in (0, 1)]


def scorer_of(*entries, own=(), subaccounts=(), treasury=None):
    """The scorer of the wallet with the shieldings of `ME`, and with the entries `own`."""
    scorer, log = Scorer(), [OPENING, *entries]
    scorer.trail.owners.subaccounts, scorer.trail.owners.treasury = dict(subaccounts), treasury
    mine = {at for at, one in enumerate(log) if one in own or getattr(one, "account", None) == ME}
    for end in (len(log) // 2, len(log)):
        scorer.catch_up(list(map(codec.encode, log[:end])), mine)
    return scorer


def shieldings(owners, time_ms=0, units=3 * COST, tokens=(0, 1)):
    return [shielding(time_ms, account(one), token, units) for one in owners for token in tokens]


def batch(owners, time_ms=0, shares=SHARES):
    return shieldings(owners, time_ms, shares, [FUND])


def told(score):
    return score.owners, *score.remedies


@pytest.mark.parametrize(
    ("log", "score"),
    [
        (shieldings(range(12)), (12,)),
        (shieldings(range(3)) + shieldings(range(3, 12), tokens=[1]), (3, "queue")),
        (shieldings(range(3, 12)) + shieldings(range(3), 1), (3, "queue")),
        (shieldings(range(2, 12)) + shieldings(range(2), DAY_MS), (2, "wait")),
        (shieldings(range(1, 12)) + shieldings([0], units=COST + FEE), (1, "shield_more")),
        (
            shieldings(range(12))
            + shieldings([12], 0, COST + FEE)
            + purchase(1, SHARES, COST, COST),
            (12,),
        ),
    ],
    ids=["all", "both tokens", "age", "at once", "amount", "spent"],
)
def test_a_purchase_hides_among_those_who_fit_each_clue(log, score):
    assert told(scorer_of(*log).purchase(OUTFLOWS, DAY_MS)) == score


def test_subaccounts_are_one_owner_and_the_treasury_is_none():
    owners = {account(1): ME} | {account(one): NEW for one in range(3, 12)}
    scorer = scorer_of(*shieldings(range(12)), subaccounts=owners, treasury=account(2))
    assert scorer.purchase(OUTFLOWS, DAY_MS).owners == 2


def test_a_redemption_hides_in_its_batch_and_later_among_the_buyers_of_its_size():
    log = batch(range(10)) + batch(range(10, 20), 1) + batch(range(20, 30), 2, 2 * SHARES)
    assert told(scorer_of(*log).redemption(FUND, SHARES, 3)) == (10, "wait")
    assert told(scorer_of(*log).redemption(FUND, SHARES, DAY_MS)) == (20,)


def test_those_who_reveal_themselves_hide_nobody():
    revealing = [spending(1, 1, COST, account(one)) for one in range(5, 10)]
    scorer = scorer_of(*batch(range(10)), *revealing)
    assert told(scorer.redemption(FUND, SHARES, DAY_MS)) == (5, "more_buyers")
    assert told(scorer.ticket(FUND, SHARES, 50)) == (25, "level")


def test_two_purchases_in_one_redemption_hide_among_those_who_made_both():
    scorer = scorer_of(*batch(range(10)), *batch([0, *range(9, 18)], 1))
    assert told(scorer.redemption(FUND, 2 * SHARES, DAY_MS)) == (2, "one_purchase")


@pytest.mark.parametrize(
    ("out", "recipient", "now_ms", "score"),
    [
        (COST // 2, NEW, DAY_MS, (20,)),
        (COST // 2, NEW, 100, (10, "wait")),
        (COST, NEW, DAY_MS, (10, "part")),
        (COST // 2, ME, DAY_MS, (1, "new_account")),
    ],
)
def test_a_withdrawal_that_fits_its_redemption_hides_no_better(out, recipient, now_ms, score):
    redeemed = [redemption(2 + one, SHARES, COST, COST) for one in range(20)]
    scorer = scorer_of(*batch(range(10)), *batch(range(10, 20), 1), *redeemed, own=redeemed[:1])
    assert told(scorer.withdrawal(Outflow(1, out, FEE), recipient, now_ms)) == score


def test_the_command_prints_a_row_for_each_habit(outcry):  # noqa: F811
    assert outcry("devnet", "providers", "--people", "10").out.count("at level 10") == 4
