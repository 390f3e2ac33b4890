"""What docs/trading/fees.md says of a new devnet's fees, and how amounts are counted."""

from decimal import Decimal

from outcry.chat._retention import bounds_of
from outcry.devnet.creation import TOKENS
from outcry.devnet.markets import FEES, STANDARD
from outcry.exchange.money.volumes import DAY_MS, DAYS
from outcry.exchange.types.genesis import (
    BUDGETS_ITEMS_MAX,
    FEE_SHARE_DEFAULT_PPM,
    HANDED_BACK_MAX_PPM,
    PPM,
    Token,
    least_lot_units,
)
from outcry.exchange.types.service_prices import ServicePrices
from outcry.features.marketplace.rules.featured import BIDS_ITEMS_MAX
from outcry.features.marketplace.types.featured import BID_MS, PLACES
from outcry.features.perpetuals.rules import terms
from outcry.features.perpetuals.rules.clearinghouse import INSURANCE_SHARE_PPM
from outcry.features.pricing.client.viewer import SLIPPAGE_PERCENT
from outcry.features.pricing.service.premium import HISTORY_FACTOR, SPACE_FACTOR
from outcry.features.pricing.types.actions import MONTHS_MAX
from outcry.features.pricing.types.terms import dollars


def _percent(ppm: int) -> str:
    return f"{(Decimal(100 * ppm) / PPM).normalize():f}%"


def _text(value: Decimal) -> str:
    return f"{value.normalize():f}"


def _unit(token: Token) -> str:
    return f"{Decimal(1).scaleb(-token.decimals):f} {token.symbol}"


_XOM, _USD, *_ = TOKENS
_LOT = Decimal(STANDARD.lot_units).scaleb(-_XOM.decimals)
_TICK = Decimal(STANDARD.tick_units).scaleb(-_USD.decimals) / _LOT
_RETURNED = FEES.referral_ppm + FEES.referred_ppm
_FIRST = FEES.tiers[0]
_VOLUME = Decimal(_FIRST.volume).scaleb(-_USD.decimals)
_LOST = _VOLUME * (STANDARD.maker_ppm + STANDARD.taker_ppm) / PPM * (PPM - _RETURNED) / PPM
_SAVED = _VOLUME * STANDARD.taker_ppm * _FIRST.taker_discount_ppm / PPM / PPM
_COMPANY = PPM - FEE_SHARE_DEFAULT_PPM - FEES.fund_ppm
_PRICES, _LONG = ServicePrices(), bounds_of("#a", HISTORY_FACTOR)
_PER = {
    "premium_listing": "a year",
    "premium_chat": "30 days",
    "group_video": "30 days",
    "storage": "a GB and 30 days",
    "downloads": "a TB",
    "showing": "one check",
}

FIGURES = [
    f"was in the book first, pays {_percent(STANDARD.maker_ppm)}",
    f"whose order met it, pays {_percent(STANDARD.taker_ppm)}",
    f"| *lots* | {_text(_LOT)} XOM |",
    f"| *ticks* | {_text(_TICK)} USD for one XOM |",
    f"| *units* | {_unit(_USD)}, {_unit(_XOM)} |",
    f"{least_lot_units(STANDARD.maker_ppm, STANDARD.taker_ppm):,} tickets at "
    f"{_percent(STANDARD.maker_ppm)}",
    f"fewer than {least_lot_units(STANDARD.taker_ppm)} tickets are free at "
    f"{_percent(STANDARD.taker_ppm)}",
    f"| traded in {DAYS} days |",
    f"The {DAYS} days are today and the {DAYS - 1} days before",
    f"receives {_percent(FEES.referral_ppm)} of all fees that your accounts pay, and you get "
    f"{_percent(FEES.referred_ppm)} back",
    f"| validators | {_percent(FEE_SHARE_DEFAULT_PPM)} of the rest |",
    f"| the development fund | {_percent(FEES.fund_ppm)} of the rest |",
    f"| the company that runs the exchange | {_percent(_COMPANY)} of the rest |",
    f"return {_percent(_RETURNED + FEES.tiers[-1].rebate_ppm)} of a fee here, and a genesis that "
    f"returns more than {'half' if 2 * HANDED_BACK_MAX_PPM == PPM else '?'}",
    f"If two wallets trade {_VOLUME:,.0f} USD with each other to reach the first tier, they lose "
    f"{_LOST:.2f} USD",
    f"Each then saves {_text(_SAVED)} USD on the next {_VOLUME:,.0f}",
    f"{_percent(_RETURNED)} of its fees come back",
    f"makers pay {_percent(terms.MAKER_PPM)} of a trade's value",
    f"takers {_percent(terms.TAKER_PPM)}",
    f"A {'tenth' if 10 * INSURANCE_SHARE_PPM == PPM else '?'} of each fee",
    f"| {dollars(_PRICES.featured_min)} to {dollars(_PRICES.featured_max)} | a week |",
    *(f"| {dollars(getattr(_PRICES, name))} | {per} | `{name}` |" for name, per in _PER.items()),
    f"sign {SLIPPAGE_PERCENT}% more",
    f"keep {bounds_of('#a').in_room:,} messages | {_LONG.in_room:,}, and {_LONG.per_author:,} of",
    f"{SPACE_FACTOR} times the space",
    f"at most {MONTHS_MAX} months ahead",
    f"has {PLACES} places",
    f"waits for up to {BID_MS // DAY_MS} days",
    f"Up to {BIDS_ITEMS_MAX} bids wait",
    f"up to {BUDGETS_ITEMS_MAX} accounts",
]
