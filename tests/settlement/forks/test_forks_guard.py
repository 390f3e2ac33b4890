"""The third vault is founded, and stops a theft, under the rules of Osaka and of Amsterdam."""

from contextlib import closing

import pytest

from outcry.primitives.evm.gas import EXECUTION_GAS_MAX
from outcry.primitives.evm.guard import Terms
from outcry.settlement import Chain, Deployer, GuardPlan, Order, Payouts, dev_key, inspect
from outcry.settlement.deploying.preparation import GUARDED_SIGNERS_MAX, TOKENS_MAX
from outcry.settlement.publication import PublishedWithdrawal
from tests.settlement.books import Books
from tests.settlement.conftest import USD
from tests.settlement.ending import somebody
from tests.settlement.forks.ethereumjs import CALL_GAS, ethereumjs, forks
from tests.settlement.forks.test_forks import SIGNERS
from tests.settlement.guard.bench import WINDOW_S, GuardedBench
from tests.sizes import sized

# Amsterdam's own cap leaves out new state, so there an endpoint's estimates are the limit.
GAS_CAPS = {"osaka": EXECUTION_GAS_MAX, "amsterdam": CALL_GAS}


@pytest.fixture(scope="module", params=sized(forks()[:1], forks()))
def rules(request):
    return request.param


@pytest.fixture(scope="module")
def url(rules):
    with ethereumjs(rules) as started:
        yield started


def test_each_transaction_of_the_largest_founding_is_within_the_cap(url, rules):
    signers = SIGNERS * GUARDED_SIGNERS_MAX
    terms = Terms(b"t" * 32, dict.fromkeys(range(TOKENS_MAX), 10**12))
    order = Order(signers, [USD] * TOKENS_MAX, version=3, guard=GuardPlan(*terms[:2]))
    with Deployer(url, dev_key(0)) as deployer:
        prepared = deployer.prepare(order)
        vault = deployer.carry_out(prepared).vault_bytes
        founding = prepared.transactions[prepared.creation :]
        for name, sent in zip(("vault", "guard", "pool"), founding, strict=True):
            used, limit = deployer._sender.receipt(sent).gas, sent.fields["gas"]
            print(f"{rules}, {name}: {used:,} gas, limit {limit:,}, cap {GAS_CAPS[rules]:,}")
            assert used <= GAS_CAPS[rules]
    assert inspect([url], vault, signers, terms).is_genuine


async def test_a_theft_gets_one_early_payout_and_the_owner_exits_with_the_rest(url):
    bench, owner, thief = GuardedBench(url, [1], [USD], stakes=[1] * 4), somebody(), somebody()
    bench.fund()
    bench.send("deposit", 0, 1_000_000, owner)
    books = Books(bench)
    true = books.commit({0: (owner, (1_000_000,))})
    thefts = [PublishedWithdrawal(thief, 0, units, 0) for units in (900_000, 1_000)]
    forged = books.commit({}, thefts, terms=Terms(b"t" * 32, {0: 10**9}).encode()).number
    with closing(Chain([url], bench.deployment, key=dev_key(1))) as chain:
        assert await chain.pay_out(forged, Payouts(thefts, 0b11)) == 1

    bench.alarm(forged, [0])
    bench.advance(WINDOW_S)
    bench.confirm(true, [0, 1])
    bench.advance(bench.plan.extension_s)
    bench.send("exit", 0, owner, [1_000_000], 0, books.balances.proof(0))

    owned = [bench.tokens[0].functions.balanceOf(one).call() for one in (owner, thief)]
    assert [amount // USD.scale for amount in owned] == [999_000, 1_000]
