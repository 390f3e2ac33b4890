"""A solver's quotes, from its stock, its costs and the exchange's books.

state = await Quoter(trader, settings).read(pair)
quotes = state.less(open_terms).quotes(settings)

Only a node tells the books. Off a development chain they count only near a price that the
validators have signed, or that the settings give.

A fixed fee covers the lock, a new account and the gas of one transfer in a deposit. In a withdrawal
it covers the lock and two transfers: the payment, and a stipend for the trader's sweep. Each pair
counts all of its token on Outcry as its stock.
"""

from collections.abc import Iterable, Sequence
from contextlib import suppress
from dataclasses import dataclass, replace
from decimal import Decimal
from fractions import Fraction
from math import ceil, floor
from typing import Final, NamedTuple, get_args

from outcry.client import amounts
from outcry.client.prices.limits import ROOM_PPM
from outcry.client.trader import Trader
from outcry.exchange.types.genesis import PPM, Token, margin_token
from outcry.exchange.types.service_prices import DOLLAR
from outcry.features.amm.client.faults import NoRoute
from outcry.features.crosschain.client.chains.base import ChainAsset, OtherChain, find_asset
from outcry.features.crosschain.client.chains.settings import find_chain
from outcry.features.crosschain.client.solver.faults import PairUnpriced
from outcry.features.crosschain.client.solver.settings import SolverSettings
from outcry.features.crosschain.client.solver.stock import StockCache, read_stock
from outcry.features.crosschain.types.quotes import SolverQuote
from outcry.features.crosschain.types.terms import ACCOUNT_FEE, LOCK_FEE, LockTerms, SwapDirection

ASSUMED_PRICES: Final = {"ETH": 5_000, "SOL": 300}  # in dollars; for fees and limits only
PROBE_DOLLARS: Final = 100  # a token's price is that of buying for so much
BOOK_GAP_PERCENT_MAX: Final = 5  # between buying and selling; with more, a book gives no price
SWAP_TRANSFERS_MAX: Final = 3  # for which each open swap keeps gas: payment, stipend and sweep
GAS_SPENT: Final = Fraction(3, 4)  # at most, of a chain's `transfer_cost`; the rest is its margin
REBALANCE_BELOW_PERCENT: Final = 20  # of a pair's stock on one side


class QuotedPair(NamedTuple):
    """An `asset` on a `chain` against the `token` with this `number`.

    If the exchange has the asset itself as another token, that is the `hedge` token's number.
    """

    chain: OtherChain
    asset: ChainAsset
    number: int
    token: Token
    hedge: int | None

    def __str__(self) -> str:
        return f"{self.asset.symbol} on {self.chain.settings.name} for {self.token.symbol}"

    def has(self, swap: LockTerms | SolverQuote) -> bool:
        """Whether terms or a quote are for this pair."""
        own = self.chain.settings.id, self.asset.address, self.number
        return (swap.chain, swap.asset, swap.token) == own


def find_pairs(
    trader: Trader, chains: Sequence[OtherChain], settings: SolverSettings
) -> list[QuotedPair]:
    """The pairs of the settings, or each listed asset against its equal token, if that exists.

    Errors: those of `find_chain` and `find_asset`; `UnknownSymbol`.
    """
    tokens, opened = trader.known_tokens, {chain.settings: chain for chain in chains}

    def pair(chain: OtherChain, asset: ChainAsset, symbol: str = "") -> QuotedPair:
        number, token = tokens.find(symbol or asset.token)
        is_hedged = asset.token != token.symbol and asset.token in tokens.symbols()
        hedge = tokens.find(asset.token)[0] if is_hedged else None
        return QuotedPair(chain, asset, number, token, hedge)

    named = [(find_chain([*opened], one.chain), one) for one in settings.pairs]
    listed = [(chain, asset) for chain in chains for asset in chain.settings.assets]
    chosen = [pair(opened[chain], find_asset(chain, one.asset), one.token) for chain, one in named]
    return chosen or [
        pair(chain, asset) for chain, asset in listed if asset.token in tokens.symbols()
    ]


@dataclass(frozen=True)
class PairState:
    """A pair's stock, prices and costs at one time.

    here, there  the solver's units of the token, and of the asset
    hedge_stock  its hedge token in units of the asset, if the pair has one
    coin, gas    its units of the chain's coin, and those that one transfer needs
    bid, ask     the units of the token that a unit of the asset brings, and costs
    """

    pair: QuotedPair
    here: int
    there: int
    hedge_stock: int
    coin: int
    gas: int
    bid: Fraction
    ask: Fraction
    unit_usd: Fraction
    gas_usd: Fraction

    def less(self, swaps: Iterable[LockTerms], opened: Iterable[LockTerms] = ()) -> "PairState":
        """The state without what open `swaps` need. The exchange reserves for `opened` ones."""
        pair, reserved = self.pair, set(opened)
        here, there, hedge_stock = self.here, self.there, self.hedge_stock
        coin = self.coin - SWAP_TRANSFERS_MAX * self.gas  # for the next swap
        for terms in swaps:
            payment, is_deposit = int(terms.payment), terms.direction == "deposit"
            if is_deposit and terms.token == pair.number and terms not in reserved:
                here -= terms.units
            if is_deposit and pair.has(terms):
                hedge_stock -= payment
            if terms.chain == pair.chain.settings.id:
                owed = {} if is_deposit else {terms.asset: payment}
                there -= owed.get(pair.asset.address, 0)
                coin -= owed.get("", 0) + SWAP_TRANSFERS_MAX * self.gas
        there = there if pair.asset.address else coin
        return replace(self, here=here, there=there, hedge_stock=hedge_stock, coin=coin)

    def capacity(self, direction: SwapDirection) -> int:
        """The most units of the token that the stock can swap; 0 or less without stock or gas."""
        if self.coin < 0:
            return 0
        if direction == "withdrawal":
            return floor(self.there * self.ask)
        is_hedged = self.pair.hedge is not None
        return min(self.here, floor(self.hedge_stock * self.bid)) if is_hedged else self.here

    def cost_usd(self, direction: SwapDirection) -> Fraction:
        """A swap's fees and gas: for an account and a sweep, or for a payment and its stipend."""
        other = Fraction(ACCOUNT_FEE, DOLLAR) if direction == "deposit" else self.gas_usd
        return Fraction(LOCK_FEE, DOLLAR) + self.gas_usd + other

    def spent_usd(self, terms: LockTerms) -> Fraction:
        """What a swap really costs: its fees, its whole stipend, and gas without the margin."""
        fees = LOCK_FEE + (ACCOUNT_FEE if terms.direction == "deposit" else 0)
        transfers = GAS_SPENT + Fraction(int(terms.gas), max(1, self.gas))
        return Fraction(fees, DOLLAR) + transfers * self.gas_usd

    def gain_usd(self, terms: LockTerms) -> Fraction:
        """What the solver gets less what it gives, at these prices and before its costs."""
        if terms.direction == "deposit":
            return (int(terms.payment) * self.bid - terms.units) * self.unit_usd
        return (terms.units - int(terms.payment) * self.ask) * self.unit_usd

    def quotes(self, settings: SolverSettings) -> list[SolverQuote]:
        """The offers for deposits and for withdrawals, as far as there is stock for them."""
        return [*filter(None, (self._quote(way, settings) for way in get_args(SwapDirection)))]

    def _quote(self, direction: SwapDirection, settings: SolverSettings) -> SolverQuote | None:
        pair, fee = self.pair, ceil(self.cost_usd(direction) / self.unit_usd)
        units = min(self.capacity(direction), floor(exact(settings.swap_usd_max) / self.unit_usd))
        if units < 2 * fee:
            return None
        is_equal = pair.asset.token == pair.token.symbol
        spread = exact(settings.spread_percent if is_equal else settings.hedged_spread_percent)
        here, there = self._sides()
        skew = min(spread, exact(settings.skew_percent)) * (here - there) / max(1, here + there)
        if direction == "deposit":
            payment, gas = ceil(units / (self.bid * (1 - (spread - skew) / 100))), 0
        else:
            payment, gas = floor(units / (self.ask * (1 + (spread + skew) / 100))), self.gas
        offered = direction, pair.number, pair.chain.settings.id, pair.asset.address
        return SolverQuote(*offered, 2 * fee, units, str(payment), fee, str(gas))

    def advice(self) -> str:
        """How to refill gas or to even the stock out; empty if neither is needed."""
        pair, (here, there) = self.pair, self._sides()
        chain, asset, name = pair.chain, pair.asset, pair.chain.settings.name
        if here + there and self.coin < SWAP_TRANSFERS_MAX * self.gas:
            return f"send {chain.settings.assets[0].symbol} for gas to {chain.address} on {name}"
        if 100 * min(here, there) >= REBALANCE_BELOW_PERCENT * (here + there):
            return ""
        half = abs(here - there) // 2
        amount = _rounded(asset.text(half))
        if here < there:
            command = f"outcry wallet deposit {amount} {asset.symbol} --from-chain {name}"
            return f"move {amount} {asset.symbol} from {name} to Outcry: {command}"
        if pair.hedge is None and asset.token != pair.token.symbol:
            return f"buy {amount} {asset.symbol} for {chain.address} on {name}"
        command = f"outcry withdraw {amount} {asset.token} --to-chain {name}"
        return f"move {amount} {asset.token} from Outcry to {name}: {command}"

    def _sides(self) -> tuple[int, int]:
        """The stocks that swaps move between, in units of the asset."""
        here = floor(self.here / self.ask) if self.pair.hedge is None else self.hedge_stock
        return max(0, here), max(0, self.there)


class Quoter:
    """Reads the states of pairs."""

    def __init__(self, trader: Trader, settings: SolverSettings) -> None:
        self._trader, self._settings = trader, settings

    async def read(self, pair: QuotedPair, cache: StockCache | None = None) -> PairState:
        """A pair's state now. Errors: `PairUnpriced`; those of the node and the chain."""
        trader, chain, asset = self._trader, pair.chain, pair.asset
        there, coin, gas = await (cache.read() if cache else read_stock(chain, asset))
        gas_asset = chain.settings.assets[0]
        gas_usd = gas * await self._value(gas_asset.token) / 10**gas_asset.decimals
        unit_usd = await self._value(pair.token.symbol) / 10**pair.token.decimals
        account, hedge_stock = await trader.account(trader.address), 0
        if pair.hedge is None:
            bid = ask = await self._fixed_rate(pair)
        else:
            scale = Fraction(10) ** (asset.decimals - trader.known_tokens[pair.hedge].decimals)
            bid, ask = (rate / scale for rate in await self._book_rates(pair, unit_usd))
            hedge_stock = floor(account.free(pair.hedge) * scale)
        stock = account.free(pair.number), there, hedge_stock, coin
        return PairState(pair, *stock, gas, bid, ask, unit_usd, gas_usd)

    async def _fixed_rate(self, pair: QuotedPair) -> Fraction:
        """The units of the token for one of the asset: at par, or by the settings' price."""
        scale, symbol = (
            Fraction(10) ** (pair.token.decimals - pair.asset.decimals),
            pair.token.symbol,
        )
        if pair.asset.token == symbol:
            return scale
        return scale * await self._price(pair.asset.token) / await self._price(symbol)

    async def _book_rates(self, pair: QuotedPair, unit_usd: Fraction) -> tuple[Fraction, Fraction]:
        """What a unit of the hedge token brings and costs in the largest swap, after fees."""
        quote, hedge, token = self._trader.liquidity.quote, pair.asset.token, pair.token
        amount = amounts.text(ceil(exact(self._settings.swap_usd_max) / unit_usd), token)
        with suppress(NoRoute):
            sale = await quote(amount, hedge, token.symbol, exact_output=True)
            purchase = await quote(amount, token.symbol, hedge)
            bid, ask = Fraction(sale.got, sale.given), Fraction(purchase.given, purchase.got)
            if 100 * abs(ask - bid) <= BOOK_GAP_PERCENT_MAX * bid:
                bid, ask = sorted((bid, ask))
                await self._check_rates(pair, bid, ask)
                return bid, ask
        raise PairUnpriced(
            f"the books do not buy and sell {hedge} for {amount} {token.symbol} within "
            f"{BOOK_GAP_PERCENT_MAX}%; wait for orders, or lower swap_usd_max"
        )

    async def _check_rates(self, pair: QuotedPair, bid: Fraction, ask: Fraction) -> None:
        """Raise `PairUnpriced` if the books' rates would give the solver's stock away."""
        if await self._trader.is_development():
            return
        hedge, token = self._trader.known_tokens.find(pair.asset.token)[1], pair.token
        own, other = [
            await self._mark(one) or await self._price(one.symbol) for one in (hedge, token)
        ]
        fair = own / other * Fraction(10) ** (token.decimals - hedge.decimals)
        if max(bid - fair, fair - ask) * PPM > ROOM_PPM * fair:
            raise PairUnpriced(
                f"the books' price of {hedge.symbol} is more than {100 * ROOM_PPM / PPM:g}% from "
                "its signed mark or your setting; check the node, and [prices]"
            )

    async def _mark(self, token: Token) -> Fraction | None:
        """A whole token in dollars by the validators' signed mark, if it has one."""
        trader, dollar = self._trader, margin_token(self._trader.genesis.exchange)
        if dollar is None:
            return None
        rate = await trader._limits.trusted_rate(trader.known_tokens.find(token.symbol)[0], dollar)
        scale = Fraction(10) ** (token.decimals - trader.known_tokens[dollar].decimals)
        return rate.price * scale if rate else None

    async def _value(self, symbol: str) -> Fraction:
        """A token's price for fees and limits, which may be an assumed one."""
        try:
            return await self._price(symbol)
        except PairUnpriced:
            if symbol not in ASSUMED_PRICES:
                raise
            return Fraction(ASSUMED_PRICES[symbol])

    async def _price(self, symbol: str) -> Fraction:
        """A whole token in dollars: by the settings, or else its mark, or a devnet's books.

        Errors: `PairUnpriced`.
        """
        trader, tokens = self._trader, self._trader.known_tokens
        if symbol in self._settings.prices:
            return exact(self._settings.prices[symbol])
        number = margin_token(trader.genesis.exchange)
        if number is not None and symbol in tokens.symbols():
            dollar, token = tokens[number], tokens.find(symbol)[1]
            if token == dollar:
                return Fraction(1)
            if await trader.is_development():
                with suppress(NoRoute):
                    found = await trader.liquidity.quote(PROBE_DOLLARS, dollar.symbol, symbol)
                    scale = Fraction(10) ** (token.decimals - dollar.decimals)
                    return Fraction(found.given, found.got) * scale
            elif mark := await self._mark(token):
                return mark
        raise PairUnpriced(f"{symbol} has no price")


def exact(number: float) -> Fraction:
    """A setting as it was written."""
    return Fraction(str(number))


def _rounded(amount: str) -> str:
    """An amount with two significant digits, so that advice does not change with each swap."""
    return amounts.plain(Decimal(f"{Decimal(amount):.1e}"))
