"""The lent token and the collateral tokens, which all follow from the genesis.

Collateral tokens have markets elsewhere, and are never the network's own token: their amounts are
hidden, so no limit could stop somebody who pushes its price.
"""

from dataclasses import dataclass
from typing import Final

from outcry.exchange.feature import Feature
from outcry.exchange.types.faults import ActionFault
from outcry.exchange.types.genesis import ExchangeGenesis, Token, margin_token
from outcry.features.loans.types.errors import NoLoans
from outcry.features.perpetuals.rules.oracle import MARK_TICKS_MAX
from outcry.features.perpetuals.rules.terms import Terms, terms_of
from outcry.primitives.codec import AMOUNT_MAX
from outcry.primitives.notes.cover import ONE
from outcry.primitives.notes.operations import SHARES_SYMBOL

ASSETS: Final = ("BTC", "ETH")  # in the order of the slots; a position has room for two more


@dataclass(frozen=True, slots=True)
class CollateralAsset:
    """A collateral `token`, and the perpetual market whose mark is its price.

    A lot has `lot_units` of the token.
    """

    token: int
    market: str
    tick_units: int
    lot_units: int

    def price(self, ticks: int) -> int:
        """Of one unit, in 2^-32 units of the lent token; rounded down."""
        return ticks * self.tick_units * ONE // self.lot_units


@dataclass(frozen=True, slots=True)
class LoanTerms:
    """The tokens of a network's loans.

    `token` is lent, and `dollar` of its units are one. Lenders hold the token `shares`, which is in
    notes only. `assets` are by slot.
    """

    token: int
    dollar: int
    shares: int
    assets: tuple[CollateralAsset, ...]

    @property
    def collateral(self) -> list[int]:
        """The token in each slot that has one."""
        return [asset.token for asset in self.assets]

    def slot_of(self, token: int) -> int | None:
        """The slot of a collateral token; None for any other token."""
        return self.collateral.index(token) if token in self.collateral else None


def loan_terms(genesis: ExchangeGenesis) -> LoanTerms | None:
    """None if a network that began so can have no loans."""
    token, markets = margin_token(genesis), {terms.asset: terms for terms in terms_of(genesis)}
    assets = tuple(
        filter(None, (_collateral_asset(markets[name]) for name in ASSETS if name in markets))
    )
    if token is None or not assets or not genesis.pays_notes:
        return None
    return LoanTerms(token, 10 ** genesis.tokens[token].decimals, len(genesis.tokens), assets)


class LoanFeature(Feature):
    """A feature that only networks with loans have."""

    @classmethod
    def is_in(cls, genesis: ExchangeGenesis) -> bool:
        return loan_terms(genesis) is not None

    @classmethod
    def refusal(cls) -> ActionFault:
        return NoLoans()


def note_tokens(genesis: ExchangeGenesis) -> list[Token]:
    """All that a note can hold, by number: the tokens of the genesis, and the lenders' shares."""
    terms, tokens = loan_terms(genesis), genesis.tokens
    if terms is None:
        return tokens
    return [*tokens, Token(SHARES_SYMBOL, tokens[terms.token].decimals)]


def _collateral_asset(terms: Terms) -> CollateralAsset | None:
    """None without a token for the asset, or if a price of it could be too large for a proof."""
    if terms.collateral is None:
        return None
    market, (token, lot_units, _) = terms.market, terms.collateral
    asset = CollateralAsset(token, market.symbol, market.tick_units, lot_units)
    return asset if asset.price(MARK_TICKS_MAX) <= AMOUNT_MAX else None
