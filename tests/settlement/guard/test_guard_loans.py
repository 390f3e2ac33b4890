"""Borrowers and lenders leave after the guard has ended the exchange with a loss."""

from functools import partial

import pytest
from msgspec.structs import replace

from outcry.primitives.evm import anchors, keccak_tree
from outcry.settlement.pool import GRACE_S, collect_call, present_call
from tests.settlement.ending import BITCOIN, DOLLAR, Ending, somebody
from tests.settlement.guard.bench import WINDOW_S, GuardedBench
from tests.settlement.vault.test_pool_loans import LOANS, ONE, SHARES

pytestmark = pytest.mark.long

TOKENS = DOLLAR, BITCOIN


def rob(end, units):
    """Pay a thief so much of each token by a forged rollup block, and drop that."""
    bench, payouts = end.bench, [(somebody(), token, units, 0) for token in TOKENS]
    leaves = [anchors.withdrawal_leaf(2, index, *one) for index, one in enumerate(payouts)]
    bench.advance(WINDOW_S)
    bench.commit(bench.statement(withdrawal_root=keccak_tree.root(leaves)))
    bench.send("claim_all", 2, payouts, 0b11)
    bench.confirm(end.statement)


def test_lenders_and_borrowers_bear_the_same_part_of_a_loss_as_accounts(evm):
    people = holder, saver, hider, payer, sleeper = [somebody() for _ in range(5)]
    loans = replace(LOANS, index=ONE, cash=50_000, prices=(10 * ONE, 0, 0, 0), seized=(0,) * 4)
    accounts = [(holder, (50_000, 20_000, 0, 0)), (saver, (0, 0, 0, 60))]
    end = Ending(partial(GuardedBench, evm.url), [100_000, 100_000])
    rob(end.commit([50_000, 80_000, 0, 40], accounts, loans=loans), 2_000)
    paid, unpaid = (end.position([40_000, 0, 0, 0], 100_000) for _ in range(2))

    end.open().send(present_call(end.balances, 1))
    end.send(end.take(SHARES, 40, hider))
    end.provide(DOLLAR, 100_000)
    for call in end.unlock(paid, 0, payer), collect_call(saver, DOLLAR):
        assert end.refusal(call) == "not final yet"

    end.bench.advance(WINDOW_S)
    end.send(collect_call(saver, DOLLAR))
    for token in TOKENS:
        end.send(end.exit(0, token), end.vault)
    assert [end.units(one, DOLLAR) for one in (holder, saver)] == [49_000, 29_400]

    end.send(end.unlock(paid, 0, payer))  # twice as many dollars now bear the loss
    end.bench.advance(GRACE_S)
    end.send(end.settle(unpaid))
    end.send(end.unlock(unpaid, 0, sleeper))
    end.send(collect_call(holder, DOLLAR), end.vault)
    for token in TOKENS:
        for lender in saver, hider:
            end.send(collect_call(lender, token))
    assert [end.units(one, DOLLAR) for one in people] == [49_500, 89_100, 59_400, 0, 0]
    assert [end.units(one, BITCOIN) for one in people] == [19_600, 5_880, 3_920, 39_200, 29_400]
    assert [end.units(end.vault, token) for token in TOKENS] == [0, 0]
