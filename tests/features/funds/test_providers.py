"""Providers go through a queue on five real validators, and redeem with real proofs."""

from collections import Counter
from functools import partial
from statistics import fmean

import pytest
import trio

from outcry.client import Scope, Trader, Viewer, Wallet
from outcry.devnet.lab.linking.fund_observer import FundObserver, chance_of_naming
from outcry.devnet.lab.linking.providers import HASTY_MS
from outcry.devnet.traders import open_traders
from outcry.features.amm.types.queries import HISTORY
from outcry.features.funds.types.actions import OpenFund
from outcry.features.funds.types.queries import ALERTS
from outcry.features.notes.client import cache
from outcry.primitives.notes.entries import Spending, decode_entry
from tests.devnet.conftest import outcry_clusters  # noqa: F401
from tests.devnet.scenarios import until
from tests.features.funds.local_fund import FUND, MARKET
from tests.features.tokens.journey import operators
from tests.sizes import sized

PROVIDERS = sized(10, 100)
AT_ONCE = 10  # wallets that share this machine's processors
SHARES = 10**9
EPOCH_MS = 86_400_000  # a new epoch would sweep the fund's remainders


async def each(work, items):
    limiter = trio.CapacityLimiter(AT_ONCE)

    async def run(item):
        async with limiter:
            await work(item)

    async with trio.open_nursery() as nursery:
        for item in items:
            nursery.start_soon(run, item)


async def open_fund(cluster, maker):
    plan = await maker.liquidity.plan(MARKET, 0, "inf", {"XOM": 10_000, "USD": 10_000}, price=1)
    await maker.confirm(await maker.liquidity.add(plan))
    motion = OpenFund(FUND, maker.grid(MARKET).market, None, b"f" * 20)

    async def vote(wallet):
        async with Trader.connect(maker.endpoints[0], wallet) as operator:
            await operator.confirm(await operator.authorize(~Scope(0)))
            await operator.confirm(await operator.batch([motion]))

    await each(vote, operators(cluster.layout.root)[:4])
    return await maker.funds.get(FUND)


async def balances(viewer, addresses):
    units = Counter()
    for address in addresses:
        for one in (await viewer.account(address)).balances:
            units[one.token] += one.free + one.reserved
    return units


async def paid_to_pool(viewer, fund):
    units, page = Counter(), {}
    while rows := (await viewer.query(HISTORY, address=fund.address, **page)).entries:
        page = {"before": rows[-1].number}
        for row in rows:
            units[row.token] -= row.units
    return units


async def monitor_of(cluster, name):
    async with Viewer.connect(cluster.node(name).api) as viewer:
        await until(viewer.funds.all, lambda funds: funds and not funds[0].shares)
        return await viewer.funds.queues(), (await viewer.query(ALERTS)).alerts


@pytest.mark.cluster
@pytest.mark.long
async def test_money_is_conserved_and_an_observer_does_no_better_than_the_score(
    outcry_clusters,  # noqa: F811
    monkeypatch,
    tmp_path,
):
    monkeypatch.setattr(cache, "cache_folder", lambda: tmp_path)
    cluster = outcry_clusters(validators=5, traders=0, epoch_ms=EPOCH_MS)
    names = [f"provider {number}" for number in range(PROVIDERS + 1)]
    async with open_traders(cluster, names, lambda _text: None) as (maker, *providers):
        fund, addresses = await open_fund(cluster, maker), [one.address for one in providers]
        before, after, scores, owners = await balances(maker, addresses), Counter(), [], {}
        await each(lambda one: one.funds.join(FUND, SHARES, PROVIDERS), providers)
        await until(partial(maker.funds.get, FUND), lambda now: now.shares == PROVIDERS * SHARES)
        await maker.confirm(
            await maker.liquidity.convert(await maker.liquidity.quote(500, "USD", "XOM", limit=450))
        )
        earned = (await maker.funds.get(FUND)).assets().proceeds(SHARES)

        async def redeem(provider):
            notes = provider.notes.wallet(provider.wallet)
            await until(notes.fund_holdings, bool)
            done = await notes.redeem_shares(
                FUND, "all", approve=lambda it: scores.append(it.score)
            )
            owners[done.movements[0].entry] = provider.address
            assert [moved.units for moved in done.movements[1:]] == pytest.approx(earned, abs=9)
            after.update({one.token: one.units for one in await notes.balances()})
            assert (await notes.assess("USD", 10, Wallet.create().account)).owners == PROVIDERS

        await each(redeem, providers)
        monitor = await monitor_of(cluster, "v4")
        await until(partial(maker.funds.get, FUND), lambda now: not now.shares)
        pool, log = await maker.notes.pool(), list(map(decode_entry, await maker.notes.log()))
        assert after == Counter({token: one.hidden for token, one in enumerate(pool.tokens)})
        after.update(await balances(maker, [*addresses, bytes.fromhex(fund.address[2:])]))
        after.update(await paid_to_pool(maker, fund))

    after[fund.quote_token] += PROVIDERS * pool.tokens[fund.quote_token].fee
    for entry in (one for one in log if isinstance(one, Spending)):
        after[entry.fee_token] += entry.fee
    assert after == before

    beliefs = list(map(FundObserver(HASTY_MS, {}).read, log))
    linked = fmean(chance_of_naming(beliefs[entry], owner) for entry, owner in owners.items())
    assert [score.owners for score in scores] == [PROVIDERS] * PROVIDERS
    assert linked == pytest.approx(1 / PROVIDERS)

    [queue], [alert] = monitor
    assert (queue.purchases, queue.batches, alert.kind) == (PROVIDERS, 1, "outflow")
    cluster.kill("v4")
    await trio.to_thread.run_sync(cluster.start_node, "v4")
    assert await monitor_of(cluster, "v4") == monitor
