"""An operator's markets and fees, from a file or for a devnet."""

from collections.abc import Sequence
from pathlib import Path
from typing import Final

import msgspec

from outcry.features.states.operator.faults import OperatorTermsInvalid
from outcry.features.states.types.markets import STEP_UNITS_MIN, OperatorTerms, StateMarket
from outcry.primitives.text.mismatch import mismatch
from outcry.primitives.text.text_files import TextUnreadable, parse_toml, read_text
from outcry.settlement.deployment import TokenDeployment

FILE_BYTES_MAX: Final = 1 << 20  # a longer file is refused


def read_terms(path: Path, tokens: int) -> OperatorTerms:
    """The terms in a TOML file, for a state with so many tokens. Errors: `OperatorTermsInvalid`."""
    try:
        table = parse_toml(read_text(path, bytes_max=FILE_BYTES_MAX))
        terms = msgspec.convert(table, OperatorTerms)
    except OSError as error:
        raise OperatorTermsInvalid(f"cannot read {path}: {error.strerror}") from None
    except msgspec.ValidationError as error:
        raise OperatorTermsInvalid(f"{path}: {mismatch(error, OperatorTerms).sentence}") from None
    except TextUnreadable as error:
        raise OperatorTermsInvalid(f"{path}: {error}") from None
    pairs = {frozenset((one.base, one.quote)) for one in terms.markets if one.base != one.quote}
    if not len(terms.markets) == len(pairs) == len({one.symbol for one in terms.markets}):
        raise OperatorTermsInvalid(f"{path}: each market needs its own symbol and pair of tokens")
    if (token := max([len(terms.fee_units) - 1, *map(max, pairs)])) >= tokens:
        raise OperatorTermsInvalid(f"{path}: the state lists no token {token}")
    return terms


def devnet_terms(tokens: Sequence[TokenDeployment]) -> OperatorTerms:
    """A market in USD, or else in the first token, for each other one, with small fees."""
    quote = next((at for at, token in enumerate(tokens) if token.symbol == "USD"), 0)
    units = [10**token.decimals for token in tokens]
    markets = (
        StateMarket(
            f"{token.symbol}-{tokens[quote].symbol}",
            base,
            quote,
            lot_units=max(STEP_UNITS_MIN, units[base] // 100),
            tick_units=max(STEP_UNITS_MIN, units[quote] // 100_000),
            maker_ppm=200,
            taker_ppm=1_000,
            minimum_units=units[quote],
        )
        for base, token in enumerate(tokens)
        if base != quote
    )
    return OperatorTerms(tuple(markets), tuple(one // 10_000 for one in units))
