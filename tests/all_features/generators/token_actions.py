"""Generators for later tokens and listed perpetual markets, and the validators' trials."""

from outcry.exchange.types.actions import Action
from outcry.exchange.types.tokens import SCALE_UNITS_MAX, TrialReport
from outcry.features.listings.types import OpenMarket
from outcry.features.tokens.rules.admission import Tokens
from outcry.features.tokens.rules.proposals import Proposal
from outcry.features.tokens.types.actions import AdmitToken, ListPerpetual, ProposeToken
from tests.all_features.actions import generates
from tests.all_features.scenario import USD
from tests.all_features.values import Draw


def _proposals(draw: Draw) -> list[Proposal]:
    tokens = draw.exchange.context.get(Tokens)
    return [] if tokens is None else list(tokens.proposals().values())


@generates(ProposeToken, "resolutions", 0.6, "owner")
def _propose(draw: Draw) -> Action:
    """Or a market for the newest token, if that has none."""
    context = draw.exchange.context
    newest = max(context.later_tokens, default=None)
    if newest is not None and all(market.base != newest for market in context.markets):
        symbol = f"{context.tokens[newest].symbol}-{context.tokens[USD].symbol}"
        return OpenMarket(symbol, newest, USD, 1_000, 1, 1_000, 2_000)
    symbol = draw.one("LINK", "UNI", "AAVE", "L1NK", "USD2")
    return ProposeToken(symbol, symbol.encode().ljust(20), draw.one(3, 6, 9))


@generates(AdmitToken, "resolutions", 0.6, "validators")
def _admit(draw: Draw) -> Action:
    if not (proposals := _proposals(draw)):
        return AdmitToken(1, "LINK", b"LINK".ljust(20), 1)
    chosen, amounts = draw.one(*proposals), (draw.one(1, 10**4), draw.one(None, 0, 10))
    return AdmitToken(chosen.number, chosen.terms.symbol, chosen.terms.contract, *amounts)


@generates(ListPerpetual, "resolutions", 0.2, "validators")
def _list_perpetual(draw: Draw) -> Action:
    asset = draw.one("SOL", "LINK", "BTC")
    draw.prices.setdefault(f"{asset}-PERP", 15_000)
    return ListPerpetual(asset, draw.one(-1, 0, 3), draw.one(1, 100))


def trials(draw: Draw, places: list[int]) -> tuple[tuple[int, TrialReport], ...]:
    """Now and then the reports on a proposal, most of which find it sound."""
    if not (proposals := _proposals(draw)) or draw.chance(0.5):
        return ()
    number = draw.one(*proposals).number
    odd = TrialReport(number, draw.one("sound", "unsound", "untried"), SCALE_UNITS_MAX, "odd")
    return tuple((at, odd if draw.chance(0.1) else TrialReport(number, "sound")) for at in places)
