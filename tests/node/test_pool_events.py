"""Accounts hear what goes into private notes and comes out, and it is no profit of theirs."""

from outcry.answers.account_events import ForfeitedView
from outcry.features.notes.types.event_views import ProofCarriedView, ShieldedView, UnshieldedView
from outcry.node.api.channels.account_events import notify_block
from outcry.node.api.channels.event_table import Names
from outcry.node.api.texts import hexed
from outcry.node.execution.fee_shares import FeeShare, fee_shares, fee_totals
from outcry.node.execution.flows import flow_rows
from tests.exchange.pool_world import BOND, FEE, STRANGER, WRONG, filled
from tests.exchange.world import BASE, FEES


def busy_block(world):
    spends = world.spend(700, STRANGER, fee=FEE + 3), world.spend(proof=WRONG)
    return world.run(world.alice.envelope(world.shield(500)), world.bob.envelope(*spends)).events


def test_each_account_hears_its_part():
    world = filled()
    events = busy_block(world)
    shielding, carrying = (hexed(item.id) for item in world.blocks[-1].transactions)
    assert list(notify_block(events, {}, Names.of(world.exchange)))[:4] == [
        (world.alice.address, ShieldedView(shielding, 0, BASE, 500, FEE, 1)),
        (world.bob.address, ProofCarriedView(carrying, 0, BASE, 3, 2)),
        (STRANGER, UnshieldedView(carrying, 0, BASE, 700, 2)),
        (world.bob.address, ForfeitedView(carrying, 1, BASE, BOND, "proof")),
    ]


def test_all_but_fees_and_bonds_are_flows():
    world = filled()
    rows = flow_rows(busy_block(world), BASE, b"", 0, 1)
    wanted = [
        (world.alice.address, BASE, -500),
        (world.bob.address, BASE, 3),
        (STRANGER, BASE, 700),
    ]
    assert [row[1:4] for row in rows] == wanted


def test_the_company_hears_of_the_fee_and_of_what_is_sent_to_the_fee_collector():
    world = filled()
    exchange, before = world.exchange, fee_totals(world.exchange)
    events = world.carry(world.spend(700, exchange.context.fee_collector.address)).events
    shares = fee_shares(before, fee_totals(exchange), exchange, events)
    assert shares == (FeeShare(FEES, BASE, FEE + 700),)
    assert exchange.account(FEES).balances[BASE] == (2 * FEE + 700, 0)
