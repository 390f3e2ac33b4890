"""Figures in docs/internals/work.md."""

from outcry.exchange.dispatch import REFUSAL_WORK, RESUMPTION_WORK
from outcry.exchange.matching.fillability import POOL_QUOTE_WORK
from outcry.exchange.types.actions import ACTIONS_ITEMS_MAX
from outcry.exchange.work import allowance, carry_over, meter, pacing, scheduler
from outcry.features.perpetuals.rules.plan import MAKERS_MAX
from outcry.node.orders.backpressure import congestion, cover, credit

FIGURES = [
    f"| an envelope | {scheduler.ENVELOPE_WORK} |",
    f"| the refusal of an action | {REFUSAL_WORK} |",
    f"| a step in a liquidity pool | {meter.STEP_WORK} |",
    f"| {meter.LOOKS_PER_UNIT} items that a loop only reads",
    f"must fill whole | {POOL_QUOTE_WORK} |",
    f"for an auction | {RESUMPTION_WORK} |",
    f"share {allowance.REFILL_WORK_PER_S:,} units a second",
    f"holds {allowance.SHARING_CENTS_MAX // 100:,} USD",
    f"by {allowance.WORK_PER_FEE_CENT:,} units for each cent",
    f"save up {allowance.ALLOWANCE_UNITS_MAX:,} units",
    f"is {allowance.ALLOWANCE_UNITS_MIN:,} units plus",
    f"refill of {allowance.ALLOWANCE_MS // 1_000} seconds, and {allowance.ALLOWANCE_UNITS_MAX:,}",
    f"for each {scheduler.SEALED_WORK} units",
    f"has {allowance.EXIT_WORK_PER_S} units a second",
    f"and {allowance.EXIT_UNITS_MAX:,} at once",
    f"than {allowance.STEADY_WORK} units plus the refill of {allowance.STEADY_MS // 1_000} seconds",
    f"have {allowance.BURST_WORK_PER_S:,} units a second",
    f"and {allowance.BURST_UNITS_MAX:,} at once",
    f"weigh more than {pacing.SMALL_UNITS_MAX} units",
    f"each {pacing.PLACE_WORK} units that are left",
    f"and at least {pacing.PLACES_ITEMS_MIN}.",
    f"begins with {credit.INITIAL_ITEMS} places",
    f"as few as {credit.WINDOW_ITEMS_MIN} when envelopes wait {congestion.TARGET_MS} ms longer",
    f"begins with {cover.INITIAL_ACTIONS} actions",
    f"never has fewer than {cover.WINDOW_ACTIONS_MIN}.",
    f"counts as {pacing.SHORT_SEAL_ACTIONS} actions, and a longer one as {ACTIONS_ITEMS_MAX}",
    f"only {pacing.OWNER_ITEMS_MAX} of each owner",
    f"they have done {scheduler.BLOCK_UNITS_MAX:,} units",
    f"it has done {meter.ENVELOPE_UNITS_MAX:,} units",
    f"after {meter.ORDER_EVENTS_MAX:,} events, or {MAKERS_MAX} makers",
    f"holds {carry_over.CARRIED_ITEMS_MAX:,} envelopes",
    f"one for each {carry_over.PLACE_WORK} units",
    f"Each {meter.TURN_WORK} units count as a turn",
]
