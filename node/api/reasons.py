"""The exchange's refusals in the numbers that traders type.

Rules count in integers, and write quantities in these forms. They are converted here and not in a
block, so that no mistake in a text can change what a block does.

    1500000 units of token 0     1.5 USD
    token 0                      USD
    25 lots of market 1          0.025 BTC
    600000 ticks of market 1     60000 USD
    90000 ms of block time       90 seconds
    2880 epochs of block time    1 day
"""

import re
from decimal import Context
from fractions import Fraction
from typing import Final

from outcry.answers.node import Refusal
from outcry.exchange import Exchange
from outcry.node.api.meanings import meaning_of
from outcry.node.api.node_interface import NodeInterface, later_epochs_ms
from outcry.node.api.refusals import action_refusal
from outcry.primitives.text.wording import duration_text

_QUANTITY: Final = re.compile(
    r"\b(?:(?P<count>\d{1,40}) (?P<unit>units|lots|ticks|ms|epochs) of )?"
    r"(?:(?<!no )token (?P<token>\d{1,4})|market (?P<market>\d{1,4})|block time)\b"
)
_DIGITS: Final = Context(prec=40)


def reason_of(node: NodeInterface, source: bytes, position: int | None, code: str) -> Refusal:
    """Why a block refused an action, or without a `position` a whole envelope.

    If the node no longer knows, this is the meaning of the code.
    """
    sentence = node.exchange.context.reasons.find(source, position, code)
    if sentence is None:
        meaning = meaning_of(code)
        return Refusal(code, meaning.message, meaning.next)
    return in_decimals(node, action_refusal(code, sentence))


def in_decimals(node: NodeInterface, refusal: Refusal) -> Refusal:
    """A refusal with all its quantities converted."""
    message, step = (
        _QUANTITY.sub(lambda found: _converted(node, found), text)
        for text in (refusal.message, refusal.next)
    )
    return Refusal(refusal.code, message, step)


def _converted(node: NodeInterface, found: re.Match[str]) -> str:
    """A quantity for traders; unchanged if there is no such token or market."""
    exchange, tokens = node.exchange, node.exchange.context.tokens
    count, unit = int(found["count"] or 0), found["unit"]
    if unit in ("ms", "epochs"):
        return duration_text(count * later_epochs_ms(node) if unit == "epochs" else count)
    if found["token"] and int(found["token"]) in tokens:
        token = tokens[int(found["token"])]
        return _text(Fraction(count, 10**token.decimals), token.symbol) if unit else token.symbol
    if unit and found["market"] and int(found["market"]) < len(exchange.markets):
        lot, tick = _steps(exchange, int(found["market"]))
        step, symbol = tick if unit == "ticks" else lot
        return _text(count * step, symbol)
    return found[0]


def _steps(exchange: Exchange, number: int) -> list[tuple[Fraction, str]]:
    """A lot and a tick of a market in whole tokens, each with the token's symbol."""
    market, tokens = exchange.markets[number], exchange.context.tokens
    base, quote = tokens[market.base], tokens[market.quote]
    lot, asset = Fraction(market.lot_units, 10**base.decimals), base.symbol
    if market.is_perpetual and exchange.perpetuals is not None:
        terms = exchange.perpetuals.find(number).contract.terms
        lot, asset = terms.lot, terms.asset
    return [(lot, asset), (Fraction(market.tick_units, 10**quote.decimals) / lot, quote.symbol)]


def _text(amount: Fraction, symbol: str) -> str:
    return f"{_DIGITS.divide(amount.numerator, amount.denominator):f} {symbol}"
