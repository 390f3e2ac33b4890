"""The checks of the terms that operators vote for."""

from outcry.exchange.context import ExchangeContext
from outcry.exchange.types.resolutions import MotionRefused
from outcry.features.proven.types.terms import ProvenTerms


def check_terms(context: ExchangeContext, terms: ProvenTerms) -> None:
    """Check that the terms could be offered. Errors: `UnknownToken`, `MotionRefused`."""
    for token in terms.tokens:
        context.check_token(token.token)
    if len({token.token for token in terms.tokens}) < len(terms.tokens):
        raise MotionRefused("the terms list a token twice; list the state's tokens in their order")
    if not all(token.fee_units for token in terms.tokens):
        raise MotionRefused("free payments could fill the backlog; give each token a fee")
    if not all(one.minimum_units and one.maker_ppm + one.taker_ppm for one in terms.markets):
        raise MotionRefused("free trades could fill the backlog; give markets a fee and a minimum")
    pairs = {frozenset((one.base, one.quote)) for one in terms.markets if one.base != one.quote}
    if not len(terms.markets) == len(pairs) == len({one.symbol for one in terms.markets}):
        raise MotionRefused("a symbol or token is repeated; give each market its own pair")
    if any(max(pair) >= len(terms.tokens) for pair in pairs):
        raise MotionRefused("a market has a token that the terms lack; list that token")
    if terms.backlog_slots < terms.block_slots:
        raise MotionRefused("the backlog has no room for a full block; allow it more slots")


def check_succession(old: ProvenTerms, new: ProvenTerms) -> None:
    """Check that balances and past trades keep their meaning. Errors: `MotionRefused`."""
    if new.location != old.location:
        raise MotionRefused("the validators' state already has accounts; name the same state")
    if [one.token for one in new.tokens[: len(old.tokens)]] != [one.token for one in old.tokens]:
        raise MotionRefused("tokens keep their numbers; add new ones at the end")
    if {one.identity for one in old.markets} - {one.identity for one in new.markets}:
        raise MotionRefused("a market keeps its symbol, tokens, lot and tick; list it as before")
