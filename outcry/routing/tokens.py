"""The tokens that a swap can name: those of token lists, of a known chain, and of the network."""

from collections.abc import Iterable, Iterator, Sequence
from pathlib import Path
from typing import Self

import msgspec

from outcry.client import amounts
from outcry.client.amounts import Amount
from outcry.client.evm.chain import COIN
from outcry.client.faults import InvalidKey
from outcry.client.trader import Trader
from outcry.client.wallet import parse_address
from outcry.primitives.amounts import COIN_DECIMALS, format_units
from outcry.primitives.secp256k1 import ADDRESS_BYTES, checksum_address
from outcry.primitives.text.human_text import harmless
from outcry.primitives.text.text_files import TextUnreadable, parse_json_as, read_text
from outcry.primitives.text.wording import listed, quoted, suggestion
from outcry.routing.chain import ChainReader, EvmBlock
from outcry.routing.multicall import read_groups, view
from outcry.routing.settings import RoutingSettings
from outcry.routing.venues.deployments import ListEntry, known_chain
from outcry.routing.venues.faults import InvalidTokenList, TokenNotListed

LIST_BYTES_MAX = 16 << 20  # a larger token list is refused
SYMBOL_CHARS_MAX = 20  # the rest is left out
UNITS_MAX = 2**255 - 1  # of an amount; pools take signed words


class ChainToken(msgspec.Struct, frozen=True):
    """An ERC-20 token, or the chain's native coin if its address is `COIN`."""

    symbol: str
    address: bytes
    decimals: int

    def units(self, amount: Amount) -> int:
        """Convert a positive decimal amount to integer units.

        Errors: `AmountOffGrid`.
        """
        return amounts.units(amount, self, UNITS_MAX)

    def decimal(self, units: int) -> str:
        """Format an amount in units as an exact decimal string."""
        return format_units(units, self.decimals)

    def text(self, units: int) -> str:
        """Format an amount in units with the token's symbol, such as "1.5 ETH"."""
        return f"{self.decimal(units)} {self.symbol}"


class _ListFile(msgspec.Struct):
    tokens: list[ListEntry]


class TokenList:
    """The known tokens of one chain.

    `wrapped` represents the native coin in pools, and `via` lists the intermediate tokens that
    routes may use. A token with several symbols can be looked up by any of them, and is displayed
    with the first.
    """

    def __init__(
        self, tokens: Iterable[ChainToken], wrapped: bytes = COIN, via: Sequence[str] = ()
    ) -> None:
        self.wrapped = wrapped
        self._tokens: dict[bytes, ChainToken] = {}
        self._symbols: dict[str, dict[bytes, ChainToken]] = {}
        self._verified = {COIN}
        for token in tokens:
            first = self._tokens.setdefault(token.address, token)
            _check_decimals(first, token.decimals, "another entry")
            self._symbols.setdefault(token.symbol.upper(), {}).setdefault(self.pooled(token), first)
        passed = [wrapped, *(self.pooled(self.find(name)) for name in via)]
        self.via = tuple(address for address in dict.fromkeys(passed) if address != COIN)

    @classmethod
    def load(cls, settings: RoutingSettings, trader: Trader | None = None) -> Self:
        """Collect the tokens of the settings, of the chain and of the trader's network.

        Errors: `InvalidTokenList`; `TokenNotListed` for a token in `via`.
        """
        tokens = [ChainToken(settings.coin, COIN, COIN_DECIMALS)]
        wrapped = parse_address(settings.wrapped_coin) if settings.wrapped_coin else COIN
        if wrapped != COIN:
            tokens.append(ChainToken(f"W{settings.coin}", wrapped, COIN_DECIMALS))
        for path in settings.token_lists:
            tokens += _read_list(Path(path), settings.chain_id)
        tokens += map(_token, known_chain(settings.chain_id).tokens)
        if trader is not None and trader.genesis.exchange.chain_id == settings.chain_id:
            tokens += _network_tokens(trader)
        return cls(tokens, wrapped, settings.via)

    def __iter__(self) -> Iterator[ChainToken]:
        return iter(self._tokens.values())

    def find(self, name: str) -> ChainToken:
        """Look up a token by its symbol or address.

        Errors: `TokenNotListed`, `InvalidKey`.
        """
        name = harmless(str(name)).strip()
        if name.startswith("0x") and len(name) > ADDRESS_BYTES:
            return self.at(parse_address(name))
        found = list(self._symbols.get(name.upper(), {}).values())
        if not found:
            near = suggestion(name, self._symbols)
            raise TokenNotListed(f"no token {quoted(name)} is listed{near}")
        if len(found) > 1:
            addresses = listed([checksum_address(token.address) for token in found])
            raise TokenNotListed(f"{quoted(name)} names several tokens; give one of {addresses}")
        return found[0]

    def at(self, address: bytes) -> ChainToken:
        """Return the token at an address.

        Errors: `TokenNotListed`.
        """
        if address not in self._tokens:
            raise TokenNotListed(f"no token at {checksum_address(address)} is listed")
        return self._tokens[address]

    def pooled(self, token: ChainToken) -> bytes:
        """Return the address under which pools hold a token."""
        return self.wrapped if token.address == COIN else token.address

    async def verify(self, chain: ChainReader, block: EvmBlock, *tokens: ChainToken) -> None:
        """Check the tokens' decimals against their contracts.

        Errors: `InvalidTokenList`.
        """
        new = [token for token in tokens if token.address not in self._verified]
        calls = {token: [view(token.address, "decimals()")] for token in new}
        for token, [words] in (await read_groups(chain, block, calls)).items():
            if words:  # ERC-20 does not require the function
                _check_decimals(token, words[0], "its contract")
                self._verified.add(token.address)


def _check_decimals(token: ChainToken, decimals: int, source: str) -> None:
    if token.decimals != decimals:
        raise InvalidTokenList(
            f"{token.symbol} at {checksum_address(token.address)} is listed with "
            f"{token.decimals} decimals, but {source} says {decimals}"
        )


def _token(entry: ListEntry) -> ChainToken:
    symbol = " ".join(harmless(entry.symbol).split())[:SYMBOL_CHARS_MAX]
    return ChainToken(symbol, parse_address(entry.address), entry.decimals)


def _read_list(path: Path, chain_id: int) -> list[ChainToken]:
    try:
        entries = parse_json_as(_ListFile, read_text(path, bytes_max=LIST_BYTES_MAX)).tokens
        return [_token(entry) for entry in entries if entry.chain_id == chain_id]
    except OSError as error:
        raise InvalidTokenList(f"{path}: {error.strerror}") from None
    except (TextUnreadable, InvalidKey) as error:
        raise InvalidTokenList(f"{path}: {error}") from None


def _network_tokens(trader: Trader) -> Iterator[ChainToken]:
    """The network's tokens, but none whose contract is only a node's word."""
    for token_id, contract in trader.known_tokens.contracts.items():
        if not trader._terms.has_token(token_id):
            continue
        token, digits = trader.known_tokens[token_id], len(str(contract.scale)) - 1
        if contract.scale == 10**digits:  # any other scale says nothing about the decimals
            yield ChainToken(token.symbol, contract.address, token.decimals + digits)
