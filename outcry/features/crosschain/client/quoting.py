"""Ranks the solvers' quotes for what a trader wants to swap."""

import secrets
from collections.abc import Collection, Sequence
from dataclasses import dataclass
from decimal import Decimal
from typing import Final

from outcry.client import amounts
from outcry.client.amounts import Amount
from outcry.exchange.types.genesis import Token
from outcry.features.crosschain.client.answers import QuotingSolver
from outcry.features.crosschain.client.chains.base import ChainAsset, ChainSettings, OtherChain
from outcry.features.crosschain.client.faults import NoSolverQuote, QuoteImplausible, SwapTooCostly
from outcry.features.crosschain.client.swaps import CrosschainAmount
from outcry.features.crosschain.types.quotes import SolverQuote
from outcry.features.crosschain.types.responses import SolverView
from outcry.features.crosschain.types.terms import LockTerms, SwapDirection
from outcry.primitives.amounts import UINT256_MAX

COST_PERCENT_MAX: Final = 2  # by default; a quote that costs more: E066
GAIN_PERCENT_MAX: Final = 5  # a quote that beats the fair price by more: E075
BEYOND_FINALITY_S: Final = 5  # what a swap usually takes at most


@dataclass(frozen=True)
class CrosschainIntent:
    """A wish to give `units` of the `asset` in a deposit, or of the `token` in a withdrawal.

    `address` is where the asset comes from, or goes to. `price` is the fair price of the asset in
    the token, if the trader has given one.
    """

    direction: SwapDirection
    chain: ChainSettings
    asset: ChainAsset
    token_id: int
    token: Token
    units: int
    address: str
    price: Decimal | None = None

    def is_met_by(self, terms: LockTerms) -> bool:
        """Whether a swap on these terms does this, at whatever price."""
        units = int(terms.payment) if terms.direction == "deposit" else terms.units
        return self.has_route_of(terms) and (units, terms.address) == (self.units, self.address)

    def has_route_of(self, other: LockTerms | SolverQuote) -> bool:
        """Whether direction, chain, asset and token are the same."""
        own = self.direction, self.chain.id, self.asset.address, self.token_id
        return own == (other.direction, other.chain, other.asset, other.token)


@dataclass(frozen=True)
class CrosschainQuote:
    """A `solver`'s offer to swap `units` of the token for a `payment` of the asset.

    record     the solver's bond and past swaps, by a node's word
    stipend    the units of the coin that the solver adds for the sweep
    gas        what the wallet needs of the coin beyond that, with a margin
    continues  the id of an interrupted swap on these terms, which is continued instead
    """

    intent: CrosschainIntent
    solver: bytes
    record: SolverView | None
    units: int
    payment: int
    stipend: int
    gas: CrosschainAmount
    continues: bytes | None = None

    @property
    def gives(self) -> CrosschainAmount:
        """What the trader gives."""
        return self._amounts()[0]

    @property
    def gets(self) -> CrosschainAmount:
        """What arrives."""
        return self._amounts()[1]

    @property
    def price(self) -> Decimal:
        """What one of the asset counts as in the token: the trader's price, or else 1."""
        return self.intent.price or Decimal(1)

    @property
    def cost(self) -> CrosschainAmount:
        """The difference at `price`, in the token, without `gas`."""
        (given, got), token = self._values(), self.intent.token
        return CrosschainAmount.of(round((given - got).scaleb(token.decimals)), token)

    @property
    def cost_percent(self) -> Decimal:
        """`cost` as a part of the value of `gives`."""
        given, got = self._values()
        return 100 * (given - got) / given

    @property
    def expected_s(self) -> float:
        """The usual duration."""
        return self.intent.chain.finality_s + BEYOND_FINALITY_S

    def is_as_good_as(self, shown: "CrosschainQuote") -> bool:
        """Whether as much arrives, and the wallet pays no more of the gas."""
        has_gas = self.stipend >= shown.stipend or self.gas.amount <= shown.gas.amount
        return has_gas and self.gets.amount >= shown.gets.amount

    def terms(self, trader: bytes, turn_ms: int, expires_ms: int) -> LockTerms:
        """The terms of a new swap."""
        return LockTerms(
            direction=self.intent.direction,
            trader=trader,
            solver=self.solver,
            token=self.intent.token_id,
            units=self.units,
            chain=self.intent.chain.id,
            asset=self.intent.asset.address,
            payment=str(self.payment),
            gas=str(self.stipend),
            address=self.intent.address,
            turn_ms=turn_ms,
            expires_ms=expires_ms,
            salt=secrets.token_bytes(32),
        )

    def _values(self) -> tuple[Decimal, Decimal]:
        if self.intent.direction == "deposit":
            return self.gives.amount * self.price, self.gets.amount
        return self.gives.amount, self.gets.amount * self.price

    def _amounts(self) -> tuple[CrosschainAmount, CrosschainAmount]:
        locked = CrosschainAmount.of(self.units, self.intent.token)
        paid = CrosschainAmount.of(self.payment, self.intent.asset)
        return (paid, locked) if self.intent.direction == "deposit" else (locked, paid)


def asset_units(amount: Amount, asset: ChainAsset) -> int:
    """Units for an amount of whole tokens, also beyond 64 bits. Errors: `AmountOffGrid`."""
    return amounts.units(amount, asset, UINT256_MAX)


def fair_price(price: Amount | None, asset: ChainAsset) -> Decimal | None:
    """A trader's price of an asset in its token, if any. Errors: `AmountOffGrid`."""
    return None if price is None else amounts.number(price, "price", asset.token)


async def ranked_quotes(
    intent: CrosschainIntent,
    solvers: Sequence[QuotingSolver],
    chain: OtherChain,
    avoided: Collection[bytes],
) -> list[CrosschainQuote]:
    """Each solver's best usable quote: the best first, but those of `avoided` solvers last.

    Errors: `NoSolverQuote`, and those of the chain.
    """
    what = f"{intent.direction} of {intent.asset.symbol} on {intent.chain.name}"
    offers = [(by, one) for by in solvers for one in by.sheet.quotes if intent.has_route_of(one)]
    if not offers:
        raise NoSolverQuote(f"no solver quotes a {what}")
    cost = await chain.transfer_cost(intent.asset.address)
    quotes = [quote for by, offer in offers if (quote := _priced(intent, by, offer, cost))]
    if not quotes:
        least = amounts.text(min(offer.units_min for _, offer in offers), intent.token)
        most = CrosschainAmount.of(max(offer.units_max for _, offer in offers), intent.token)
        raise NoSolverQuote(f"no solver quotes this amount for a {what}, only {least} to {most}")
    if intent.direction == "withdrawal" and any(quote.gas.amount for quote in quotes):
        owned = await chain.balance(chain.address, "")
        if not (quotes := [quote for quote in quotes if _can_sweep(quote, cost, owned)]):
            needed = CrosschainAmount.of(cost, intent.chain.assets[0])
            raise NoSolverQuote(
                f"no solver adds enough gas to a {what}; send {needed} to {chain.address} first"
            )
    quotes.sort(key=lambda one: (one.solver in avoided, -one.gets.amount, one.gas.amount))
    best: dict[bytes, CrosschainQuote] = {}
    for quote in quotes:
        best.setdefault(quote.solver, quote)
    return list(best.values())


def within_cost(quotes: Sequence[CrosschainQuote], percent: Amount) -> list[CrosschainQuote]:
    """The plausible quotes that cost at most so much.

    Errors: `SwapTooCostly`, `QuoteImplausible`, `AmountOffGrid`.
    """
    allowed = Decimal(amounts.ppm_or_zero(percent, 1_000_000)) / 10_000
    quotes = _plausible(quotes)
    if found := [quote for quote in quotes if quote.cost_percent <= allowed]:
        return found
    best = min(quotes, key=lambda quote: quote.cost_percent)
    raise SwapTooCostly(
        f"the best quote costs {best.cost}, or {best.cost_percent:.2f}%, {price_text(best)}, "
        f"and you allow {amounts.plain(allowed)}%"
    )


def price_text(quote: CrosschainQuote) -> str:
    """The assumption behind a quote's cost, such as "if 1 SOL is worth 150 USD"."""
    price = CrosschainAmount(quote.price, quote.intent.token.symbol)
    return f"if 1 {quote.intent.asset.symbol} is worth {price}"


def _plausible(quotes: Sequence[CrosschainQuote]) -> list[CrosschainQuote]:
    """The quotes that are not far better than the price. Errors: `QuoteImplausible`."""
    best = min(quotes, key=lambda quote: quote.cost_percent)
    if best.intent.price is None and not (asset := best.intent.asset).is_like_token:
        raise QuoteImplausible(
            f"the cost depends on what 1 {asset.symbol} is worth in {asset.token}"
        )
    found = [quote for quote in quotes if quote.cost_percent >= -GAIN_PERCENT_MAX]
    if not found:
        offer = f"{best.gets} for {best.gives}"
        raise QuoteImplausible(f"a solver offers {offer}, which is implausible {price_text(best)}")
    return found


def _priced(
    intent: CrosschainIntent, by: QuotingSolver, offer: SolverQuote, transfer_cost: int
) -> CrosschainQuote | None:
    if intent.direction == "deposit":
        units, payment, stipend = offer.units_for(intent.units), intent.units, 0
    else:
        units, payment, stipend = intent.units, offer.payment_for(intent.units), int(offer.gas)
    gas = CrosschainAmount.of(max(0, transfer_cost - stipend), intent.chain.assets[0])
    quote = CrosschainQuote(intent, by.sheet.solver, by.solver, units, payment, stipend, gas)
    return quote if units and payment else None


def _can_sweep(quote: CrosschainQuote, cost: int, owned: int) -> bool:
    """Whether the stipend pays for the sweep, or else the wallet, or a payment in the coin."""
    return max(quote.stipend, owned if quote.intent.asset.address else quote.payment) >= cost
