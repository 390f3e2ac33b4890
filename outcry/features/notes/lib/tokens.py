"""The symbol and the decimals of anything that a note can hold."""

from outcry.exchange.types.genesis import ExchangeGenesis, Token
from outcry.exchange.types.tokens import FIRST_FUND_ID
from outcry.features.loans.rules.terms import note_tokens


def note_token(genesis: ExchangeGenesis, token: int) -> Token:
    """A token of the genesis, the lenders' shares, or the shares of a fund."""
    return Token(f"FUND{token}", 0) if token >= FIRST_FUND_ID else note_tokens(genesis)[token]
