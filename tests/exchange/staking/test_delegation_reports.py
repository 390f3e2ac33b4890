"""Slashes and weeks of unbonding, as a node reports them in ledgers and holdings."""

from outcry.exchange.types.genesis import PPM
from outcry.features.staking.types.actions import Leave
from outcry.features.staking.types.delegation import Delegate, Unbond
from outcry.node.accounting.posting import BlockPostings
from outcry.node.risk.holdings import account_holdings
from tests.exchange.staking.elected_world import DAY_MS, STAKE, ElectedWorld


def test_a_delegators_slash_is_in_its_ledger_and_its_holdings():
    world = ElectedWorld(inflation_ppm=0)
    (operator,), (owner,) = world.attesters(STAKE), world.owners(1)
    world.do(owner, Delegate(operator, 4 * STAKE))
    postings = BlockPostings(world.begin(slashes={operator: PPM // 4}), world.exchange).book()
    booked = [(one.kind, one.units) for one in postings if one.account == owner]
    assert booked == [("delegation slashed", -STAKE)]
    _, held = account_holdings(world.exchange, owner)
    assert (held.place, held.units) == ("delegation", 3 * STAKE)


def test_unbonding_is_shown_to_end_after_its_days_and_not_after_its_epochs():
    world = ElectedWorld(inflation_ppm=0)
    (operator,), (owner,) = world.attesters(STAKE), world.owners(1)
    world.do(owner, Delegate(operator, STAKE))
    world.do(operator, Leave())
    world.begin(world.envelope(owner, Unbond(operator, 0)))
    stake, delegation = (account_holdings(world.exchange, one)[-1] for one in (operator, owner))
    assert stake.until_ms == delegation.until_ms == world.exchange.time_ms + 21 * DAY_MS
    assert stake.locked == f"until epoch {world.exchange.staking.epoch + 21 * 24}"
