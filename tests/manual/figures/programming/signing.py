"""Limits of docs/programming/signing.md."""

from decimal import Decimal

from outcry.devnet.creation import TOKENS
from outcry.devnet.markets import STANDARD
from outcry.exchange.exchange import LIFETIME_HEIGHTS_MAX
from outcry.exchange.money.sequences import COUNTER_AHEAD_MS_MAX
from outcry.exchange.money.signed_withdrawals import NONCES_PER_OWNER_ITEMS_MAX
from outcry.exchange.types.actions import ACTIONS_ITEMS_MAX, CLIENT_ID_CHARS_MAX, Lifetime, Side

TICKS, LOTS = 10_500, 500  # of the example
_XOM, _USD, *_ = TOKENS
_SIZE = Decimal(LOTS * STANDARD.lot_units).scaleb(-_XOM.decimals)
_PRICE = Decimal(TICKS * LOTS * STANDARD.tick_units).scaleb(-_USD.decimals) / _SIZE

FIGURES = [
    f"in nanoseconds, plus {COUNTER_AHEAD_MS_MAX // 1_000} seconds",
    f"at most {COUNTER_AHEAD_MS_MAX // 1_000} seconds ahead",
    f"each owner's {NONCES_PER_OWNER_ITEMS_MAX} highest nonces",
    f"a record of 1 to {ACTIONS_ITEMS_MAX} actions",
    f"up to {CLIENT_ID_CHARS_MAX} printable ASCII characters",
    f"up to {LIFETIME_HEIGHTS_MAX:,} above the present one",
    f"the side: {Side.BUY:d} buys, {Side.SELL:d} sells",
    f"secret, 0, {TICKS:_}, {LOTS})` buys {_SIZE.normalize():f} XOM for at most "
    f"{_PRICE.normalize():f} USD each",
    f"the lifetime: {Lifetime.GTC:d} rests until cancelled",
]
