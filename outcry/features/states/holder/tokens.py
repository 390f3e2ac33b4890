"""Turns what a trader writes into tokens and units, by the chain's symbols and decimals."""

from fractions import Fraction

from outcry.client import amounts
from outcry.client.amounts import Amount
from outcry.client.faults import AmountOffGrid
from outcry.exchange.types.genesis import Token
from outcry.features.states.holder.faults import StateRequestInvalid
from outcry.features.states.settlement.connection import COIN
from outcry.features.states.types.markets import StateMarket
from outcry.primitives.text.wording import quoted
from outcry.settlement.deployment import TokenDeployment


class StateTokens:
    """The `listed` tokens of a state, by number."""

    def __init__(self, listed: list[TokenDeployment]) -> None:
        self.listed = listed

    def find(self, name: str) -> int:
        """The only token with this symbol, address or number. Errors: `StateRequestInvalid`."""
        found = self._named(name)
        if len(found) > 1:
            raise StateRequestInvalid(
                f"several tokens are called {quoted(name)}; give a number of outcry state status"
            )
        if not found:
            raise StateRequestInvalid(f"the state lists no token {quoted(name)}")
        return found[0]

    def name(self, token: int) -> str:
        """A token's symbol, or its number if the symbol could mean another."""
        symbol = self.token(token).symbol
        return symbol if self._named(symbol) == [token] else f"#{token}"

    def units(self, token: int, amount: Amount) -> int:
        """The units of an amount in whole tokens. Errors: `AmountOffGrid`."""
        return amounts.units(amount, self.token(token))

    def amount(self, token: int, units: int) -> str:
        """Units in whole tokens, such as "12.5"."""
        return amounts.text(units, self.token(token))

    def text(self, token: int, units: int) -> str:
        """Units with the token's name, such as "12.5 USD"."""
        return f"{self.amount(token, units)} {self.name(token)}"

    def steps(self, market: StateMarket, size: Amount, price: Amount) -> tuple[int, int]:
        """Ticks and lots. Nothing is rounded, so the operator's steps change no amount.

        Errors: `AmountOffGrid`.
        """
        base, quote = self.token(market.base), self.token(market.quote)
        lots, rest = divmod(self.units(market.base, size), market.lot_units)
        tick = Fraction(market.tick_units * 10**base.decimals, market.lot_units)
        ticks = Fraction(amounts.number(price, "price", quote.symbol)) * 10**quote.decimals / tick
        if rest or ticks.denominator != 1:
            raise AmountOffGrid(
                f"sizes go in steps of {self.text(market.base, market.lot_units)}, and prices in "
                f"steps of {float(tick / 10**quote.decimals):g}; give multiples of these"
            )
        return int(ticks), lots

    def _named(self, name: str) -> list[int]:
        """A number, an address or "coin" comes first: a token can take each as its symbol."""
        name, listed = name.lower(), list(enumerate(self.listed))
        name = f"0x{COIN.hex()}" if name == "coin" else name
        exact = [at for at, one in listed if name in (str(at), f"#{at}", one.address.lower())]
        return exact or [at for at, one in listed if name == one.symbol.lower()]

    def token(self, token: int) -> Token:
        """A token's symbol and decimals."""
        if token >= len(self.listed):  # an operator can name any
            return Token("", 0)
        return Token(self.listed[token].symbol, self.listed[token].decimals)
