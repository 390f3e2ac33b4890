"""The terms of a pool of private notes, from what its founders or its validators choose.

terms = pool_terms(Path("pool.keys"), genesis.tokens, fees={"XOM": 1_000_000}, daily={})
"""

from collections.abc import Mapping, Sequence
from pathlib import Path

from outcry.exchange.types.genesis import PoolTerms, Token
from outcry.primitives.codec import AMOUNT_MAX

FEES_PER_TOKEN = 10_000  # without a void bond, which says what a small amount of a token is
FEES_PER_DAY = 100_000


def pool_terms(
    keys: Path, tokens: Sequence[Token], fees: Mapping[str, int], daily: Mapping[str, int]
) -> PoolTerms:
    """The terms for the proving keys in a file; `fees` and `daily` are units, by symbol.

    If nothing else is said, a token's fee is its void bond, and `FEES_PER_DAY` times that may
    always leave in a day. Errors: `KeysUnusable`.
    """
    from outcry.privacy.keys import ProvingKeys  # prover and statements: slow to import

    usual = {token.symbol: _usual_fee(token) for token in tokens}
    return PoolTerms(
        ProvingKeys.load(keys).verifying,
        [fees.get(symbol, fee) for symbol, fee in usual.items()],
        [daily.get(symbol, min(FEES_PER_DAY * fee, AMOUNT_MAX)) for symbol, fee in usual.items()],
    )


def _usual_fee(token: Token) -> int:
    return token.void_bond_units or max(1, int(10**token.decimals) // FEES_PER_TOKEN)
