"""Limits and defaults of docs/trading/orders.md."""

import inspect

from typer.main import get_command

from outcry.cli.main import app
from outcry.client import Trader
from outcry.client.envelopes.nonces import FENCE_NONCES
from outcry.client.orders.placing import SLICE_S_DEFAULT
from outcry.client.orders.switch import SIGNS_OF_LIFE
from outcry.client.prices.limits import STOP_ROOM_PPM
from outcry.exchange.matching.engine import OPEN_ORDERS_PER_ACCOUNT_MAX
from outcry.exchange.matching.fillability import FOK_MAKERS_MAX
from outcry.exchange.orders import all_or_none, at_market, percentage_of_volume, twaps
from outcry.exchange.orders.expiry import ENDS_PER_BLOCK_ITEMS_MAX
from outcry.exchange.orders.parents import SLICE_MS_MIN
from outcry.exchange.orders.places import OWNER_PARTS, PLACES_PER_ACCOUNT_MAX, PLACES_PER_MARKET_MAX
from outcry.exchange.orders.switches import CANCELLED_PER_BLOCK_ITEMS_MAX, SWITCH_MS_MIN
from outcry.exchange.orders.triggers import TRIGGERED_ORDERS_PER_BLOCK_MAX
from outcry.exchange.types import actions
from outcry.features.perpetuals.rules.order_entry import ORDERS_PER_MARKET_MAX
from outcry.features.perpetuals.rules.plan import FOK_ORDERS_MAX
from outcry.primitives.codec import AMOUNT_MAX

DAY_MS = 24 * 3_600_000
NUMBERS = {1: "one", 2: "two", 3: "three", 4: "four"}
SCALE = get_command(app).commands["order"].commands["scale"]
SCALED = next(item for item in SCALE.params if item.name == "orders")
ORDINALS = {400: "a 400th"}


def days(ms: int) -> str:
    """A span of whole days, as people say it."""
    assert ms == DAY_MS
    return "a day"


assert SCALED.max == actions.ACTIONS_ITEMS_MAX
assert SCALED.default == inspect.signature(Trader.scale).parameters["orders"].default

FIGURES = [
    f"of at most {STOP_ROOM_PPM // 10_000}%, a stop-loss",
    f"`trader.batch` sends up to {actions.ACTIONS_ITEMS_MAX} actions",
    f"of at most {actions.CLIENT_ID_CHARS_MAX} characters",
    f"at most {OPEN_ORDERS_PER_ACCOUNT_MAX:,} open orders",
    f"{ORDERS_PER_MARKET_MAX} in one perpetual market",
    f"at most 2^{actions.PRICE_TICKS_MAX.bit_length() - 1} ticks",
    f"at most 2^{actions.SIZE_LOTS_MAX.bit_length() - 1} lots",
    f"less than 2^{AMOUNT_MAX.bit_length()} units",
    f"no more than {FOK_MAKERS_MAX} other orders",
    f"There can be {SCALED.min} to {SCALED.max} orders; the default is {SCALED.default}.",
    f"{PLACES_PER_ACCOUNT_MAX} for an account and {PLACES_PER_MARKET_MAX:,} for a market",
    f"{ORDINALS[OWNER_PARTS]} of the places",
    f"{PLACES_PER_MARKET_MAX // OWNER_PARTS} in an empty market",
    f"{PLACES_PER_MARKET_MAX // 2 // OWNER_PARTS} in one that is half full",
    f"at most** {TRIGGERED_ORDERS_PER_BLOCK_MAX:,} triggered orders and exits",
    f"{twaps.SLICES_PER_BLOCK_MAX} TWAP slices",
    f"{percentage_of_volume.CHILD_ORDERS_PER_BLOCK_MAX} children of participation orders",
    f"{at_market.CHILD_ORDERS_PER_BLOCK_MAX} orders that a band had stopped",
    f"tries {all_or_none.TRIES_PER_BLOCK_MAX} all-or-none orders",
    f"one or {NUMBERS[actions.EXITS_ITEMS_MAX]} *exits*",
    f"at most {NUMBERS[twaps.CATCH_UP_SLICES_MAX]} even slices at once",
    f"2 to {actions.SLICES_MAX:,} slices",
    f"by default one every {SLICE_S_DEFAULT} seconds",
    f"at least {NUMBERS[SLICE_MS_MIN // 1_000]} second apart",
    f"the whole takes at most {days(actions.SPAN_MS_MAX)}",
    f"at most {actions.RATE_PPM_MAX // 10_000}%, of what others have traded",
    f"It ends after {days(actions.SPAN_MS_MAX)}",
    f"with {FOK_MAKERS_MAX} other orders at most",
    f"A block ends at most {ENDS_PER_BLOCK_ITEMS_MAX:,} orders",
    f"from {SWITCH_MS_MIN // 1_000} seconds to {days(actions.SWITCH_MS_MAX)}",
    f"repeats it {NUMBERS[SIGNS_OF_LIFE]} times in that span",
    f"A block cancels about {CANCELLED_PER_BLOCK_ITEMS_MAX:,} orders",
    f"{FENCE_NONCES:,} nonces ahead",
    f"meets at most {FOK_ORDERS_MAX} others",
]
