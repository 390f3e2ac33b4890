"""What must hold in each stored network once it has upgraded."""

import json
from decimal import Decimal
from typing import Any
from unittest.mock import patch

import msgspec
import pytest
import trio

from outcry.client import Trader, Viewer
from outcry.features.notes.client import cache
from outcry.features.staking.types.queries import STAKES, STAKING
from outcry.primitives.protocol_versions import PROTOCOL_VERSION
from tests.devnet.scenarios import WAIT_S, together, until
from tests.features.proven.network.rig import trade_finally
from tests.released.check import facts, lost, stored_facts
from tests.released.people import belongings
from tests.released.stored_network import FIRST_RELEASE, HERE, StoredNetwork

LEGACY_SEATS = 32
MARKET = "XOM-USD"
PRICES = dict.fromkeys(("1b100bd", "311628b"), Decimal("1.047"))  # within a stored pool's spread


def check_goes_on(stored: StoredNetwork) -> None:
    """The network answers as stored and keeps its validators. Its people trade and withdraw."""
    # In the shared cache, later runs of the same network would find this one's repayment.
    with patch.object(cache, "cache_folder", lambda: stored.folder / "cache"):
        assert lost(*holdings(stored)) == []
        trio.run(check_elections, stored)
        trio.run(trade_and_withdraw, stored)


def holdings(stored: StoredNetwork) -> tuple[Any, Any]:
    """What a network's people had when it was stored, and what they have now."""
    file = HERE / stored.release / "people.json"
    if file.exists():
        then = json.loads(file.read_text())
        return then, belongings(stored.folder / "network", then)
    return stored_facts(file.with_name("facts.json")), facts(msgspec.to_builtins(stored.state))


def connected(stored: StoredNetwork, name: str) -> Any:
    return Trader.connect(stored.api, stored.wallet(name), evm=stored.state.evm)


async def check_elections(stored: StoredNetwork) -> None:
    """Check that the counts of ballots keep all validators."""
    async with Viewer.connect(stored.api) as viewer:
        before = (await viewer.validators()).in_force
        assert (await viewer.status()).protocol.version == PROTOCOL_VERSION
        after = await until(viewer.validators, lambda found: found.following is not None)
        assert seats(after.in_force) == seats(before)
        assert all(one.power_next for one in after.in_force)
        assert (await viewer.query(STAKING)).seats == LEGACY_SEATS
        await until(lambda: has_kept_scores(viewer))


def seats(validators: list[Any]) -> list[tuple[Any, ...]]:
    return [(one.operator, one.place, one.since, one.stake) for one in validators]


async def has_kept_scores(viewer: Viewer) -> bool:
    """Whether ballots weigh with the scores that the voters have earned since the genesis."""
    earned = {one.name: one.score for one in (await viewer.validators()).in_force}
    weighed = {one.name: one.score for one in (await viewer.query(STAKES)).validators}
    return earned.items() <= weighed.items()


async def repay_from_a_stored_note(alice: Trader) -> None:
    """One proof spends a note and changes a loan, both made by the release."""
    shielded = alice.notes.wallet(alice.wallet)

    async def debt_and_dollars() -> tuple[int, int]:
        [loan] = await shielded.positions()
        [dollars] = [one for one in await shielded.balances() if one.symbol == "USD"]
        return loan.debt, dollars.units

    debt, dollars = await debt_and_dollars()
    [repaid] = (await shielded.repay("2")).movements  # one part, even after years of interest
    debt_left, dollars_left = await debt_and_dollars()
    assert debt - debt_left == pytest.approx(repaid.units, rel=0.01)
    assert dollars - dollars_left == repaid.units + repaid.fee


async def take_out(trader: Trader) -> None:
    before = await trader.withdrawals()
    await trader.confirm(await trader.withdraw("USD", "10"), deadline_s=WAIT_S)
    assert len(await trader.receive(before=before, deadline_s=WAIT_S)) == 1


async def trade_and_withdraw(stored: StoredNetwork) -> None:
    """Bob sells to Alice's order, which is better than all stored ones."""
    price = PRICES.get(stored.release, Decimal("1.01"))
    async with connected(stored, "alice") as alice, connected(stored, "bob") as bob:
        for trader in (alice, bob):
            await trader.confirm(await trader.authorize())
        await alice.confirm(await alice.buy(MARKET, "1", price))
        await bob.confirm(await bob.sell(MARKET, "1", price))
        (fill,) = await bob.fills(MARKET, limit=1)
        assert (fill.price, fill.size) == (price * 10_000, 100)
        private = [] if stored.release == FIRST_RELEASE else [repay_from_a_stored_note(alice)]
        await together(take_out(alice), take_out(bob), *private)


async def trade_in_the_proven_market(stored: StoredNetwork) -> None:
    async with connected(stored, "alice") as alice, connected(stored, "bob") as bob:
        await together(alice.proven.deposit("USD", 5), bob.proven.deposit("XOM", 5))
        for trader in (alice, bob):
            await trader.confirm(await trader.authorize())
        await trade_finally(alice, bob)
