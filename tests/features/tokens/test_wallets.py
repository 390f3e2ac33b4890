"""A later token costs only the accounts that use it."""

import pytest
from msgspec.structs import replace

from outcry.exchange.core_state import ACCOUNTS, AccountsRecord, accounts_record
from outcry.exchange.money.wallets import TokenIds, Wallets
from outcry.exchange.snapshots import sections_of, take
from outcry.exchange.types.actions import Pay, Withdraw
from outcry.exchange.types.faults import InsufficientFunds, SnapshotUnreadable
from outcry.primitives import sections
from tests.exchange.world import codes, restored
from tests.features.tokens.test_rules import LINK, Network


def network(tokens=10):
    """Alice holds the first of this many later tokens."""
    world = Network()
    world.add_tokens(range(LINK, LINK + tokens))
    world.enter(world.alice, LINK, 500)
    return world


def later_wallets(exchange):
    return [
        (account.address, token)
        for account in exchange.accounts.by_index
        for token, _ in account.wallets.used()
        if token >= account.genesis_tokens
    ]


@pytest.mark.parametrize("tokens", [10, 100])
def test_rollup_blocks_queries_audits_and_snapshots_create_no_wallets(tokens):
    world = network(tokens)
    refused = world.ask(world.bob, Withdraw(LINK, 1, world.bob.address))
    assert codes(refused) == [InsufficientFunds.code]
    assert len(world.leaf(world.bob)) == 2
    assert world.balance(world.bob, LINK + 1) == (0, 0)
    world.exchange.audit()
    twin = restored(world.exchange)
    assert later_wallets(world.exchange) == later_wallets(twin) == [(world.alice.address, LINK)]


def test_ten_times_the_tokens_lengthen_only_the_first_stored_account():
    few, many = (accounts_record(network(count).exchange.accounts) for count in (10, 100))
    assert list(map(len, few.accounts[1:])) == list(map(len, many.accounts[1:]))


def test_an_empty_wallet_changes_neither_snapshot_nor_leaf():
    world = network()
    accounts = world.exchange.accounts
    bob = accounts.known(world.bob.address)
    before = take(world.exchange), accounts.leaf(bob)
    assert bob.wallets[LINK + 5].free == 0
    assert (take(world.exchange), accounts.leaf(bob)) == before


def test_a_waiting_withdrawal_is_published_although_its_wallet_was_not_restored(monkeypatch):
    monkeypatch.setattr("outcry.exchange.money.withdrawals.WithdrawalQueue.take", lambda _: ())
    world = network()
    alice, bob = world.alice, world.bob
    gift, withdrawal = Pay(LINK, 200, bob.address), Withdraw(LINK, 200, bob.address)
    assert codes(world.run(alice.envelope(gift), bob.envelope(withdrawal))) == []
    twin = restored(world.exchange)
    assert (bob.address, LINK) not in later_wallets(twin)
    twin.rollups.cut()
    assert twin.accounts.known(bob.address).published[1][LINK] == 200


@pytest.mark.parametrize("wallets", [[], [(0, 0, -1)] * 99, [(-1, 0, -1)] * 2])
def test_a_snapshot_with_impossible_wallets_is_refused(wallets):
    exchange = network().exchange
    *others, last = accounts_record(exchange.accounts).decoded()
    damaged = ACCOUNTS.pack(AccountsRecord.of([*others, replace(last, wallets=wallets)]))
    parts = [damaged if one.name == damaged.name else one for one in sections_of(exchange)]
    with pytest.raises(SnapshotUnreadable, match=r"wallets for|accounts is damaged"):
        restored(exchange, sections.write(parts))


def test_a_stored_account_may_have_integers_beyond_64_bits():
    kept = next(accounts_record(Network().exchange.accounts).decoded())
    kept = replace(kept, published=(kept.address, (2**70, 0)))
    section = ACCOUNTS.pack(AccountsRecord.of([kept]))
    assert section.data == sections.encode([[kept]])
    assert list(ACCOUNTS.unpack({section.name: section}).decoded()) == [kept]


def test_wallets_are_listed_by_id_whatever_the_order_of_first_use():
    wallets = Wallets(1, TokenIds(6))
    for token in 4, 2, 5:
        wallets[token].free = token
    assert [token for token, _ in wallets.used()] == [0, 2, 4, 5]
    assert [wallet.free for wallet in wallets] == [0, 0, 2, 0, 4, 5]


def test_an_id_beyond_the_last_token_has_no_wallet():
    with pytest.raises(IndexError):
        Wallets(1, TokenIds(6))[6]
