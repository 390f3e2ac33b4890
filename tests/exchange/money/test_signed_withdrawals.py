"""A withdrawal that its owner signs does what it names, once, and only for a while."""

import pytest
from msgspec.structs import replace

from outcry.exchange import EntryKind, judge
from outcry.exchange.envelope import sign_withdrawal
from outcry.exchange.money.sequences import counter_max
from outcry.exchange.money.signed_withdrawals import NONCES_PER_OWNER_ITEMS_MAX, SignedWithdrawals
from outcry.exchange.types.actions import Transfer, Withdraw
from outcry.exchange.types.block import Withdrawal
from outcry.exchange.types.genesis import Market, MarketRules
from outcry.primitives import codec
from outcry.primitives.evm.eip712 import Domain
from tests.exchange.world import (
    DOMAIN,
    FREE_PAYOUTS,
    NETWORK,
    QUOTE,
    Trader,
    World,
    codes,
    restored,
)

RECEIVER = b"\x77" * 20
TERMS = {"token": "QUOTE", "amount": "0.25", "receiver": RECEIVER, "fee": "0.000003"}
TERMS |= {"nonce": 7, "expires_ms": 10**6, "last_valid": 1_000}
FUNDS, UNITS = 1_000_000, 250_000
CANCELS_FIRST = [Market("BASE-QUOTE", 0, 1, 10, 2, 0, 0, MarketRules(cancels_first=True))]


def wire(trader, domain=DOMAIN, **changes):
    return sign_withdrawal(trader.owner, domain, **(TERMS | changes))


def signed(trader, **changes):
    return judge(wire(trader, **changes), DOMAIN)


def altered(trader, **changes):
    """The bytes with other fields under the same signature."""
    return codec.encode(replace(signed(trader).transaction, **changes))


def free(world):
    return world.balance(world.alice, QUOTE)[0]


@pytest.mark.parametrize("changes", [{}, {"markets": CANCELS_FIRST}])
def test_it_pays_what_it_names_without_any_trading_key(changes):
    world, carol = World(**changes), Trader(3)
    world.chain.add(carol.address, QUOTE, FUNDS)
    result = world.run(signed(carol), report=world.chain.entries, time_ms=5_000)
    assert list(result.rollup.withdrawals) == [Withdrawal(RECEIVER, QUOTE, UNITS, 3)]
    assert world.balance(carol, QUOTE) == (FUNDS - UNITS, 0)


@pytest.mark.parametrize(
    "changes",
    [
        {"owner": Trader(2).address},
        {"subaccount": 1},
        {"token": "BASE"},
        {"amount": "0.250"},
        {"receiver": b"\x78" * 20},
        {"fee": "0.1"},
        {"nonce": 8},
        {"expires_ms": 10**7},
        {"last_valid": 1_001},
    ],
    ids=lambda changes: next(iter(changes)),
)
def test_the_signature_covers_each_field(changes):
    world = World()
    assert codes(world.run(judge(altered(world.alice, **changes), DOMAIN))) == ["E107"]


def test_it_is_valid_in_one_network_on_one_chain():
    world = World()
    foreign = wire(world.alice, Domain(DOMAIN.chain_id, b"o" * 32))
    relabelled = foreign.replace(b"o" * 32, NETWORK)
    wires = [foreign, relabelled, wire(world.alice, Domain(1, NETWORK))]
    assert codes(world.run(*(judge(one, DOMAIN) for one in wires))) == ["E102", "E107", "E107"]


def test_a_nonce_is_executed_once_also_after_a_snapshot_and_its_expiry():
    world = World()
    first = signed(world.alice)
    assert codes(world.run(first, first)) == ["E114"]
    world.exchange = restored(world.exchange)
    again = signed(world.alice, expires_ms=10**9)
    assert codes(world.run(again, signed(world.bob), time_ms=10**8)) == ["E114", "E115"]
    assert free(world) == FUNDS - UNITS


def test_one_that_lacked_the_money_cannot_be_sent_again_when_there_is_more():
    world = World()
    large = signed(world.alice, amount="1.5")
    assert codes(world.run(large)) == ["E105"]
    world.chain.add(world.alice.address, QUOTE, FUNDS)
    assert codes(world.run(large, report=world.chain.entries)) == ["E114"]


def test_nonces_come_in_any_order_and_those_that_are_forgotten_stay_refused():
    world = World(tokens=FREE_PAYOUTS)
    small = {"amount": "0.000001", "fee": "0"}
    nonces = range(2 * NONCES_PER_OWNER_ITEMS_MAX, 0, -2)
    assert codes(world.run(*(signed(world.alice, nonce=one, **small) for one in nonces))) == []
    world.run(time_ms=5_000)
    assert codes(world.run(signed(world.alice, nonce=3, **small))) == []
    late = [signed(world.alice, nonce=one, **small) for one in (1, 2, 3, 4)]
    assert codes(world.run(*late, time_ms=10_000)) == ["E114"] * 4
    kept = world.exchange.context.the(SignedWithdrawals).record().nonces
    assert kept == [(world.alice.address, sorted({*nonces, 3} - {2}))]


@pytest.mark.parametrize(
    ("changes", "code"),
    [
        ({"expires_ms": 4_999}, "E115"),
        ({"last_valid": 1}, "E103"),
        ({"last_valid": 10**6}, "E110"),
        ({"nonce": counter_max(5_000) + 1}, "E113"),
        ({"subaccount": 1}, "E108"),
        ({"token": "NONE"}, "E116"),
        ({"amount": "0.0"}, "E116"),
        ({"amount": "0.0000001"}, "E116"),
        ({"amount": "9" * 19}, "E116"),
        ({"fee": "9" * 19}, "E116"),
        ({"fee": "0.2"}, "E212"),
        *(({"amount": text}, "E101") for text in ("", "-1", "1e3", "1\n", ".5", "01", "\u0661")),
    ],
)
def test_wrong_terms_take_nothing(changes, code):
    world = World()
    assert codes(world.run(signed(world.alice, **changes), time_ms=5_000)) == [code]
    assert free(world) == FUNDS


def test_it_leaves_the_subaccount_that_it_names_once_that_is_open():
    world = World()
    alice = world.alice
    world.chain.add(alice.at(2), QUOTE, UNITS)
    assert codes(world.run(signed(alice, subaccount=2), report=world.chain.entries)) == ["E108"]
    opening = alice.envelope(Transfer(QUOTE, 1, 2))
    assert codes(world.run(opening, signed(alice, subaccount=2))) == []
    assert world.exchange.account(alice.at(2)).balances[QUOTE] == (1, 0)
    assert free(world) == FUNDS - 1


def test_revoking_all_keys_in_its_block_does_not_stop_it():
    world = World(markets=CANCELS_FIRST)
    world.chain.add(world.alice.address, 0, 0, EntryKind.CANCEL)
    assert codes(world.run(signed(world.alice), report=world.chain.entries)) == []
    assert free(world) == FUNDS - UNITS


def test_a_trading_key_withdraws_too():
    world = World()
    assert codes(world.run(world.alice.envelope(Withdraw(QUOTE, UNITS, RECEIVER)))) == []
    assert free(world) == FUNDS - UNITS
