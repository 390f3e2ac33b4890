"""What the state of a perpetual market's price means for traders, and why, in plain words."""

from typing import Final

from outcry.exchange.governance.quorum import is_quorum
from outcry.exchange.types.genesis import PPM
from outcry.features.perpetuals.rules.views import PerpetualView

_TENTH_PERCENT_PPM: Final = 1_000
_HALTS: Final = {
    "no price": "The market has not opened yet: it needs a first price.",
    "paused": "The market is halted, because it was paused after a block had failed.",
    "silence": "The market is halted, because it had no good price for too long.",
    "jump": "The market is halted, because the index has jumped far from the mark.",
    "outage": "The market is halted, because the network stood still.",
}
_HALTED: Final = (
    "Orders wait for an auction, which comes when the index is good and steady. Liquidations and "
    "funding wait, too, and you can add margin meanwhile."
)
_UNCERTAIN: Final = (
    "So the mark stays, and liquidations, funding and new risk wait. You can close positions and "
    "add margin, but you cannot take margin out while you have a position here."
)
_UNSURE: Final = "The prices that validators report are too far apart."
_ENDED: Final = (
    "The market has ended, because its price fell too low. All positions were closed at the mark."
)


def price_note(market: PerpetualView) -> str:
    """Whole sentences; none while the price is good."""
    if market.state == "good":
        return ""
    if market.state == "ended":
        return _ENDED
    if market.state == "halted":
        too_few = not is_quorum(market.reporting_ppm, PPM)
        why = _HALTS.get(market.reason, "The market is halted.")
        sentences = [why, _reporting(market) if too_few else "", _HALTED]
    else:
        sentences = [_UNSURE if market.state == "unsure" else _reporting(market), _UNCERTAIN]
    return " ".join(filter(None, [*sentences, _waiting(market.waiting)]))


def _reporting(market: PerpetualView) -> str:
    """Rounded down, so that too little never reads as enough."""
    if not market.reporting_ppm:
        return "No validator reports a price that counts."
    percent = market.reporting_ppm // _TENTH_PERCENT_PPM / 10
    return (
        f"Only {percent:g}% of the validators' power reports a price, and more than two thirds "
        "have to."
    )


def _waiting(accounts: int) -> str:
    if not accounts:
        return ""
    if accounts == 1:
        return "1 account lacks margin and waits to be liquidated."
    return f"{accounts:,} accounts lack margin and wait to be liquidated."
