"""The check that groups and conversions happen whole or not at all, and within their bounds."""

from collections import Counter
from collections.abc import Sequence
from itertools import pairwise

from outcry.exchange import Admitted, BlockInput, BlockResult, Exchange
from outcry.exchange.types.actions import Action, Side, Together
from outcry.exchange.types.events import (
    ActionRejected,
    Armed,
    Event,
    Fenced,
    Filled,
    Forfeited,
    Placed,
    Rejected,
    Transferred,
)
from outcry.features.amm.types.actions import Convert, FlashLoan
from outcry.features.amm.types.events import Converted, FlashLoanRepaid
from outcry.features.crosschain.types.actions import TakeLock
from outcry.features.crosschain.types.events import LockChanged, SolverBondSet
from outcry.features.marketplace.types.actions import BuyItem
from outcry.features.perpetuals.types.events import MarginMoved
from tests.all_features.findings import require


def check_atomicity(exchange: Exchange, block: BlockInput, result: BlockResult) -> None:
    """An envelope that is carried over is checked in its turn. Errors: `Violation`."""
    waiting = {item.id for item in exchange.scheduler.carried()}
    for item in (*result.carried, *block.transactions):
        actions = item.actions if isinstance(item, Admitted) and item.id not in waiting else ()
        if any(isinstance(action, Together | Convert | BuyItem) for action in actions):
            _check_envelope(exchange, item, result.events)


def _check_envelope(exchange: Exchange, item: Admitted, events: Sequence[Event]) -> None:
    own = [event for event in events if getattr(event, "source", None) == item.id]
    kinds = list(map(type, own))
    if Rejected in kinds:
        effects = set(kinds) - {Rejected, ActionRejected, Fenced, Forfeited}
        if _margin_only_pays_bonds(own):
            effects -= {MarginMoved}
        if TakeLock in map(type, item.actions) and LockChanged in kinds:  # its share is public now
            effects -= {LockChanged, SolverBondSet, Transferred}
        require(not effects, f"a refused envelope has the effects {effects}")
        return
    refused = {event.position for event in own if type(event) is ActionRejected}
    if Together in map(type, item.actions):
        # An order that waits may be triggered in the same block, and be refused then.
        armed = {event.position for event in own if type(event) is Armed}
        require(refused <= armed, f"a group has passed its trial, and {refused} are refused")
        lent = sum(one.units for one in item.actions if type(one) is FlashLoan)
        repaid = sum(one.units for one in own if type(one) is FlashLoanRepaid)
        require(lent == repaid, f"a group has borrowed {lent} units, and repaid {repaid}")
    done = [_conversion_of(one) for at, one in enumerate(item.actions) if at not in refused]
    ends = [at for at, kind in enumerate(kinds) if kind is Converted]
    for action, end in zip((one for one in done if isinstance(one, Convert)), ends, strict=True):
        orders = [one.order for one in own[:end] if type(one) is Placed][-len(action.markets) :]
        fills = [one for one in events if type(one) is Filled and one.taker in orders]
        _check_conversion(exchange, action, own[end], fills)


def _margin_only_pays_bonds(events: Sequence[Event]) -> bool:
    """Whether all that left the margin was forfeited in the next event."""
    return all(
        type(bond) is Forfeited and bond.token == moved.token and 0 < -moved.units <= bond.units
        for moved, bond in pairwise([*events, None])
        if type(moved) is MarginMoved
    )


def _conversion_of(action: Action) -> Action:
    """The conversion with which a purchase pays, if any; otherwise the action itself."""
    if isinstance(action, BuyItem) and (route := action.route):
        return Convert(route.token, route.markets, route.give, 1, is_exact_output=True)
    return action


def _check_conversion(
    exchange: Exchange, action: Convert, told: Converted, fills: Sequence[Filled]
) -> None:
    require(told.given <= action.give and told.got >= action.get, f"{told} is beyond its bounds")
    left = Counter({action.token: told.given})
    left[told.got_token] -= told.got
    for fill in fills:
        market, is_purchase = exchange.markets[fill.market], fill.side is Side.BUY
        bought = fill.size if is_purchase else -fill.size
        left[market.base] += bought * market.lot_units
        left[market.quote] -= bought * fill.price * market.tick_units
        left[market.base if is_purchase else market.quote] -= fill.taker_fee
    require(min(left.values()) >= 0, f"the trades have cost more than {told} says")
