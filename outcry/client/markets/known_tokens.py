"""The tokens that a trader can name: those of the genesis, and those admitted later.

    number, token = viewer.known_tokens.find("USD")
    viewer.known_tokens[balance.token].decimals

The genesis is proven by the network's id. Later tokens are a node's word, which `client.terms`
confirms before anything is signed.
"""

import re
from collections.abc import Iterable, Iterator, Mapping

from msgspec.structs import replace

from outcry.answers.markets import LaterTokenView
from outcry.client.faults import UnknownSymbol
from outcry.exchange.types.genesis import VAULT_TOKENS_MAX, Token
from outcry.exchange.types.network import NetworkGenesis, TokenContract

_SYMBOL = re.compile("[A-Z0-9]{1,12}")
_ADDRESS = re.compile("0x[0-9a-fA-F]{40}")
_DECIMALS = range(10)


class KnownTokens(Mapping[int, Token]):
    """All tokens of one network by id, with their `contracts`. `later` came after the genesis."""

    def __init__(self, genesis: NetworkGenesis) -> None:
        self._tokens = dict(enumerate(genesis.exchange.tokens))
        self._later_ids = range(len(self._tokens) + 1, VAULT_TOKENS_MAX)
        self.contracts = dict(enumerate(genesis.contracts))
        self.later: dict[int, LaterTokenView] = {}

    def __getitem__(self, number: int) -> Token:
        return self._tokens[number]

    def __iter__(self) -> Iterator[int]:
        return iter(list(self._tokens))  # another task may learn of more

    def __len__(self) -> int:
        return len(self._tokens)

    def symbols(self) -> list[str]:
        """The symbols of all tokens."""
        return [token.symbol for token in self._tokens.values()]

    def find(self, symbol: str) -> tuple[int, Token]:
        """Id and parameters of a token, upper or lower case. Errors: `UnknownSymbol`."""
        for number, token in self._tokens.items():
            if token.symbol == symbol.strip().upper():
                return number, token
        raise UnknownSymbol("token", symbol, self.symbols())

    def learn(self, told: Iterable[LaterTokenView]) -> None:
        """Take in a node's later tokens, unless one takes the id or the symbol of a known one."""
        for view in filter(self._is_possible, told):
            self._tokens[view.id] = Token(view.symbol, view.decimals, 0, view.payout_fee_units)
            self.contracts[view.id] = TokenContract(bytes.fromhex(view.contract[2:]), view.scale)
            self.later[view.id] = view

    def set_payout_fees(self, fees: Mapping[int, int]) -> None:
        """Take in the units that proposals have set, by token."""
        for number, units in fees.items():
            self._tokens[number] = replace(self._tokens[number], payout_fee_units=units)
            if number in self.later:
                self.later[number] = replace(self.later[number], payout_fee_units=units)

    def _is_possible(self, view: LaterTokenView) -> bool:
        if view.id in self._tokens or view.id not in self._later_ids:
            return False
        if not _SYMBOL.fullmatch(view.symbol) or view.symbol in self.symbols():
            return False
        is_contract = bool(_ADDRESS.fullmatch(view.contract) and int(view.contract, 16))
        return is_contract and view.decimals in _DECIMALS and view.scale > 0
