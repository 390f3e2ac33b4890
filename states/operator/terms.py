"""Reads an operator's markets and fees from a file."""

from pathlib import Path

import msgspec

from outcry.primitives.codec import UNDECODABLE
from outcry.states.api import OperatorTerms
from outcry.states.operator.faults import OperatorTermsInvalid


def read_terms(path: Path, tokens: int) -> OperatorTerms:
    """The terms in a TOML file, for a state with so many tokens. Errors: `OperatorTermsInvalid`."""
    try:
        terms = msgspec.toml.decode(path.read_bytes(), type=OperatorTerms)
    except OSError as error:
        raise OperatorTermsInvalid(f"cannot read {path}: {error.strerror}") from None
    except UNDECODABLE as error:
        raise OperatorTermsInvalid(f"{path}: {error}") from None
    pairs = {frozenset((one.base, one.quote)) for one in terms.markets if one.base != one.quote}
    if not len(terms.markets) == len(pairs) == len({one.symbol for one in terms.markets}):
        raise OperatorTermsInvalid(f"{path}: each market needs its own symbol and pair of tokens")
    if (token := max([len(terms.fee_units) - 1, *map(max, pairs)])) >= tokens:
        raise OperatorTermsInvalid(f"{path}: the state lists no token {token}")
    return terms
