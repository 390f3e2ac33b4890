"""Providers buy shares through a queue, earn fees, and redeem."""

from collections import Counter
from contextlib import ExitStack
from statistics import fmean

import pytest

from outcry.client import Wallet
from outcry.client.synchronous import Trader
from outcry.devnet.lab.linking.fund_observer import FundObserver, chance_of_naming
from outcry.devnet.lab.linking.providers import HASTY_MS
from outcry.features.amm.types.queries import HISTORY
from outcry.features.funds.types.queries import ALERTS
from outcry.primitives.notes.entries import Spending, decode_entry
from tests.client.terms.trusting import accept_any
from tests.features.amm.traders import convert
from tests.features.funds.local_fund import FUND
from tests.sizes import sized
from tests.waiting import wait_until

pytestmark = pytest.mark.long
PROVIDERS = sized(10, 100)
SHARES = 10**9


@pytest.fixture
def providers(node):
    with ExitStack() as stack:
        wallets = [node.wallet(XOM=200, USD=200) for _ in range(PROVIDERS)]
        traders = [
            stack.enter_context(Trader.connect(node.url, wallet, approve_terms=accept_any))
            for wallet in wallets
        ]
        for trader in traders:
            trader.confirm(trader.authorize())
        yield traders


def balances(viewer, addresses):
    units = Counter()
    for address in addresses:
        for one in viewer.account(address).balances:
            units[one.token] += one.free + one.reserved
    return units


def paid_to_pool(viewer, fund):
    units, page = Counter(), {}
    while rows := viewer.query(HISTORY, address=fund.address, **page).entries:
        page = {"before": rows[-1].number}
        for row in rows:
            units[row.token] -= row.units
    return units


def test_money_is_conserved_and_an_observer_does_no_better_than_the_score(
    node, alice, providers, skip_minute
):
    fund, addresses = alice.funds.get(FUND), [one.address for one in providers]
    before = balances(alice, addresses)
    for provider in providers:
        provider.funds.join(FUND, SHARES, PROVIDERS)
    node.advance(3)
    wait_until(lambda: alice.funds.get(FUND).shares == PROVIDERS * SHARES)
    convert(alice, 500, "USD", "XOM", limit=450)
    earned = alice.funds.get(FUND).assets().proceeds(SHARES)

    after, previews, owners = Counter(), [], {}
    for provider in providers:
        notes = provider.notes.wallet(provider.wallet, progress=skip_minute)
        wait_until(notes.fund_holdings)
        shares, *proceeds = notes.redeem_shares(FUND, "all", approve=previews.append).movements
        owners[shares.entry] = provider.address
        assert [moved.units for moved in proceeds] == pytest.approx(earned, abs=9)
        after.update({one.token: one.units for one in notes.balances()})
        assert notes.assess("USD", 10, Wallet.create().account).owners == PROVIDERS

    assert alice.funds.get(FUND).shares == 0
    pool, log = alice.notes.pool(), list(map(decode_entry, alice.notes.log()))
    assert after == Counter({token: one.hidden for token, one in enumerate(pool.tokens)})
    after.update(balances(alice, [*addresses, bytes.fromhex(fund.address[2:])]))
    after.update(paid_to_pool(alice, fund))
    after[fund.quote_token] += PROVIDERS * pool.tokens[fund.quote_token].fee
    for entry in (one for one in log if isinstance(one, Spending)):
        after[entry.fee_token] += entry.fee
    assert after == before

    beliefs = list(map(FundObserver(HASTY_MS, {}).read, log))
    linked = fmean(chance_of_naming(beliefs[entry], owner) for entry, owner in owners.items())
    assert [preview.score.owners for preview in previews] == [PROVIDERS] * PROVIDERS
    assert linked == pytest.approx(1 / PROVIDERS)

    [queue], [alert] = alice.funds.queues(), alice.query(ALERTS).alerts
    assert (queue.purchases, queue.batches, alert.kind) == (PROVIDERS, 1, "outflow")
