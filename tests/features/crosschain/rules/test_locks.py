"""Opening, turns, takes and the clock."""

from unittest.mock import patch

import pytest
from msgspec.structs import replace

from outcry.exchange.types.actions import CloseAccount, Pay, Together, Transfer
from outcry.exchange.types.block import EntryKind
from outcry.exchange.types.pauses import Pause
from outcry.exchange.types.scopes import Scope
from outcry.features.crosschain.rules import feature
from outcry.features.crosschain.rules.locks import CLOSED_KEPT_MS, SHARE_KEPT_MS, Locks
from outcry.features.crosschain.types.actions import TakeLock
from outcry.features.crosschain.types.curves import SECP256K1
from outcry.features.crosschain.types.terms import REQUEST_MS_MAX, SOLVER_TURN_MS
from outcry.primitives import merkle
from outcry.primitives.ed25519 import SigningKey
from tests.exchange.staking.staking_world import FUNDS
from tests.exchange.world import NETWORK, Trader, codes, restored
from tests.features.crosschain.rules.world import BOND, UNITS, USD, XOM, Swap


@pytest.mark.parametrize("direction", ["deposit", "withdrawal"])
def test_the_payer_takes_a_confirmed_lock(world, direction):
    swap = world.opened(direction)
    assert swap.gains() == (-UNITS, 0)
    assert swap.send("payer", "take") == ["E035"]
    assert not swap.send("owner", "confirm")
    assert not swap.send("payer", "take")
    assert not swap.send("payer", "take")
    assert swap.gains() == (-UNITS, UNITS)
    assert world.balance(world.solver, XOM) == (FUNDS - BOND - 1, BOND)


@pytest.mark.parametrize(
    ("direction", "days"), [("deposit", [1, 8, 9]), ("withdrawal", [7, 8, 15])]
)
def test_a_traders_turn_has_seven_days_and_a_solvers_one(world, direction, days):
    lock = world.opened(direction, turn_ms=SOLVER_TURN_MS).lock
    times = [lock.opened_ms + day * 86_400_000 + ms for day in days for ms in (-1, 0)]
    sides = ["owner", "payer", "payer", "owner", "owner", "payer"]
    assert [lock.turn(time_ms).side for time_ms in times] == sides


def test_a_deposit_opens_an_account_for_a_fee(world):
    newcomer = Trader(200)
    assert Swap(world, "withdrawal", newcomer).open() == ["E032"]
    swap = world.opened("deposit", newcomer)
    assert world.balance(world.solver, XOM)[0] == FUNDS - BOND - 11
    world.run(newcomer.authorize(Scope.TRADE))
    assert swap.send("owner", "confirm") == swap.send("payer", "take") == []
    assert world.balance(newcomer, USD) == (UNITS, 0)


def test_the_consent_covers_every_term(world):
    swap = Swap(world, "withdrawal")
    request = swap.opening.request
    others = {"units": 1, "token": XOM, "chain": "eip155:1", "asset": "a", "payment": "1"}
    others |= {"gas": "1", "address": "a", "turn_ms": 1_000, "expires_ms": 9_000, "salt": bytes(32)}
    for name, value in (others | {"direction": "deposit"}).items():
        kept = {
            "direction": "withdrawal",
            "salt": swap.terms.salt,
            "expires_ms": swap.terms.expires_ms,
        }
        other = Swap(world, **kept | {name: value})
        assert other.open(request=replace(other.opening.request, consent=request.consent)) == [
            "E034"
        ]
    assert not swap.open()


def test_terms_that_cannot_be_locked_change_nothing(world):
    assert world.refusals(world.stranger, Swap(world).opening) == ["E032"]
    assert Swap(world, trader=world.solver).open() == ["E032"]
    assert Swap(world, expires_ms=0).open() == ["E032"]
    assert Swap(world, expires_ms=2 * REQUEST_MS_MAX).open() == ["E032"]
    assert Swap(world, units=1_000_001).open() == ["E033"]
    assert Swap(world, token=XOM, units=FUNDS - BOND).open() == ["E105"]  # nothing for the fee
    assert Swap(world, token=9).open()
    assert Swap(world).open(fee_max=0)
    world.ask(world.solver, Transfer(USD, 1, 1))
    assert codes(world.run(world.solver.envelope(Swap(world).opening, subaccount=1)))
    assert world.balance(world.solver, XOM) == (FUNDS - BOND, BOND)
    assert not world.locks.table.slots


def test_a_trader_has_a_limited_number_of_open_locks(world, monkeypatch):
    monkeypatch.setattr(feature, "OPEN_LOCKS_ITEMS_MAX", 1)
    first = world.opened()
    assert Swap(world).open() == ["E033"]
    first.send("payer", "return")
    assert not Swap(world).open()


def test_terms_open_one_lock_even_after_it_is_forgotten(world):
    swap = world.opened("withdrawal", expires_ms=world.exchange.time_ms + REQUEST_MS_MAX)
    swap.send("payer", "return")
    assert swap.open() == ["E032"]
    world.wait(CLOSED_KEPT_MS)
    assert swap.send("owner", "take") == ["E031"]
    assert swap.open() == ["E032"]


def test_a_step_needs_both_the_account_and_the_share(world):
    swap = world.opened("withdrawal")
    owner, payer, lock = swap.shares["owner"], swap.shares["payer"], swap.lock
    assert world.refusals(world.trader, payer.step(lock, "return")) == ["E036"]
    for forged in (
        payer.step(lock, "confirm"),
        replace(owner.step(lock, "cancel"), step="confirm"),
        owner.step(replace(lock, payer_point=owner.point), "confirm"),
    ):
        assert world.refusals(world.trader, forged) == ["E034"]
    assert swap.lock == lock


def test_an_envelope_gets_one_wrong_proof_checked(world):
    swap = world.opened()
    wrong = [TakeLock(swap.id, bytes([number]) * 32) for number in range(1, 21)]
    with patch.object(SECP256K1, "point", wraps=SECP256K1.point) as point:
        assert world.refusals(world.stranger, *wrong) == ["E034"] * 20
    assert point.call_count == 2


@pytest.mark.parametrize(
    "envelope",
    [
        lambda trader, take: trader.envelope(take, last_valid=1),
        lambda trader, take: trader.envelope(take, nonce=0),
        lambda trader, take: trader.envelope(take, key=SigningKey(bytes(32))),
        lambda trader, take: trader.envelope(Together(), take),
        lambda _, take: Trader(200).envelope(take),
    ],
    ids=["expired", "used nonce", "unauthorized key", "refused group", "no account"],
)
def test_a_take_counts_although_its_envelope_is_rejected(world, envelope):
    swap = world.opened("withdrawal")
    swap.send("owner", "cancel")
    assert codes(world.run(envelope(world.trader, swap.shares["owner"].take())))
    assert swap.gains() == (0, 0)


def test_a_take_counts_through_the_vault(world):
    swap = world.opened("withdrawal")
    world.chain.act(world.trader.address, swap.shares["owner"].take())
    world.run(report=world.chain.entries)
    assert swap.gains() == (0, 0)


@pytest.mark.parametrize(
    "pause",
    [
        Pause("feature", "crosschain"),
        Pause("action", "Envelope"),
        Pause("action", "SealedEnvelope"),
    ],
    ids=str,
)
def test_in_a_pause_no_turn_ends_and_a_take_counts(world, pause):
    swap = world.opened()
    world.pause(pause)
    world.wait(SOLVER_TURN_MS)
    assert world.locks.clock_ms == swap.lock.opened_ms
    swap.send("owner", "take")
    assert swap.gains() == (0, 0)


def test_if_takes_are_paused_the_turn_lasts_and_the_other_side_can_do_nothing(world):
    swap = world.opened()
    world.pause(Pause("feature", "locks"))
    world.wait(SOLVER_TURN_MS)
    assert swap.send("owner", "take") == swap.send("payer", "return") == ["E277"]
    world.exchange.pauses.end_with_epoch(world.exchange.pauses.in_force[0].height)
    world.begin(after_ms=10)
    assert not swap.send("owner", "take")


def test_a_stalled_network_takes_a_minute_off_a_turn(world):
    swap = world.opened(turn_ms=SOLVER_TURN_MS)
    world.wait(30 * SOLVER_TURN_MS)
    assert swap.turn.ends_ms - world.locks.clock_ms == SOLVER_TURN_MS - 60_000


def test_a_swap_costs_validators_no_rollup_block(world):
    swap = world.opened()
    rollups = world.exchange.rollups.number
    swap.send("owner", "confirm")
    world.wait(1_000)
    assert world.exchange.rollups.number == rollups
    world.begin()
    index = world.exchange.accounts.known(world.trader.address).index
    assert world.balances.leaf(index)[1][USD] == FUNDS + UNITS


def test_nothing_but_the_lock_moves_locked_money(world):
    swap = world.opened("withdrawal")
    assert world.refusals(world.trader, Pay(USD, FUNDS, world.stranger.address)) == ["E105"]
    for side in swap.people.values():
        assert world.refusals(side, CloseAccount()) == ["E251"]
        world.chain.add(side.address, USD, 0, EntryKind.WITHDRAW)
        world.chain.add(side.address, 0, 0, EntryKind.CLOSE)
    world.run(report=world.chain.entries)
    assert world.balance(world.trader, USD) == (0, UNITS)
    assert world.balance(world.solver, XOM) == (0, swap.lock.bond)
    assert not world.refusals(world.stranger, swap.shares["owner"].take())
    assert world.balance(world.trader, USD) == (UNITS, 0)


def test_a_share_is_kept_until_its_holder_closes_the_lock_or_for_long(world):
    closed, kept = world.opened(), world.opened()
    closed.send("owner", "take")
    kept.send("owner", "take")
    assert closed.send("owner", "close") == ["E036"]
    assert not closed.send("payer", "close")
    world.wait(CLOSED_KEPT_MS)
    table = world.locks.table
    assert list(table.places) == list(table.pending[world.trader.address]) == [kept.id]
    assert merkle.verify(table.tree.root, 1, kept.lock.leaf(NETWORK), table.tree.proof(1))
    assert restored(world.exchange).root == world.exchange.root
    assert table.places[world.opened().id] == 0
    world.wait(SHARE_KEPT_MS)
    assert kept.id not in table.places


def test_only_ids_without_a_lock_are_in_a_gap_also_after_a_restart(world):
    swaps, table = [], world.locks.table
    for number in range(17):  # the tree gets a second level
        swaps.append(world.opened())
        if number % 2 == 0:
            swaps[-1].send("payer", "return")
    world.wait(CLOSED_KEPT_MS)
    for number, swap in enumerate(swaps):
        index, gap = table.gap_below(swap.id)
        assert (gap.low < swap.id < gap.high) == (number % 2 == 0)
        assert merkle.verify(table.gaps.root, index, gap.leaf(NETWORK), table.gaps.proof(index))
    assert restored(world.exchange).root_parts == world.exchange.root_parts


@pytest.mark.parametrize("is_known", [False, True])
def test_a_rejected_envelope_gets_at_most_one_failing_take_tried(world, is_known):
    swap = world.opened()
    wrong = [TakeLock(swap.id if is_known else bytes(32), bytes([1]) * 32)] * 64
    with patch.object(Locks, "_take", autospec=True, side_effect=Locks._take) as take:
        assert codes(world.run(world.stranger.envelope(*wrong, last_valid=1))) == ["E103"]
    assert take.call_count == is_known
