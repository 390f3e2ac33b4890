"""The terms of proven markets as operators read and edit them: TOML, with symbols and amounts."""

from collections.abc import Sequence
from decimal import Decimal
from pathlib import Path
from typing import Final, Self

import msgspec
import tomlkit

from outcry.client import AmountOffGrid, amounts, parse_address
from outcry.client.markets.known_tokens import KnownTokens
from outcry.exchange.types.genesis import Market, Token
from outcry.features.proven.types.responses import ProvenMarketView, ProvenStateView
from outcry.features.proven.types.terms import (
    BACKLOG_SLOTS_MAX,
    ProvenLocation,
    ProvenMarket,
    ProvenTerms,
    ProvenToken,
)
from outcry.features.states.settlement.quorum import QuorumContract
from outcry.features.states.types.markets import STEP_UNITS_MIN
from outcry.primitives.codec import Unsigned
from outcry.primitives.faults import LocalFault
from outcry.primitives.secp256k1 import checksum_address
from outcry.primitives.text.mismatch import mismatch, record_mismatch
from outcry.primitives.text.text_files import TextUnreadable, parse_toml, read_text

FILE_BYTES_MAX: Final = 65_536  # a longer file: E793

_REMARKS: Final = {
    "block_s": "a block is cut after so many seconds",
    "block_slots": "or with so many slots",
    "backlog_slots": "markets wait while more slots are unproved",
    "fee": "for a withdrawal or transfer; choose one that covers its gas",
    "minimum": "the least value of an order, in the quote token",
}


class TermsFileInvalid(LocalFault, code="E793"):
    """The file with the terms of proven markets is missing or wrong."""

    advice = "write it as docs/operations/proven.md shows"


class _Token(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    symbol: str
    fee: str


class _Market(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    symbol: str
    base: str
    quote: str
    lot: str
    tick: str
    maker_ppm: int
    taker_ppm: int
    minimum: str

    @classmethod
    def like(cls, signed: Market, known: KnownTokens) -> Self:
        base, quote = known[signed.base], known[signed.quote]
        lots = 1 if min(signed.lot_units, signed.tick_units) >= STEP_UNITS_MIN else 10
        lot = amounts.text(lots * signed.lot_units, base)
        tick = amounts.plain(Decimal(amounts.text(lots * signed.tick_units, quote)) / Decimal(lot))
        fees = signed.maker_ppm, signed.taker_ppm
        return cls(signed.symbol, base.symbol, quote.symbol, lot, tick, *fees, minimum="")

    @classmethod
    def same(cls, old: ProvenMarketView, tokens: Sequence[Token]) -> Self:
        base, quote = tokens[old.base], tokens[old.quote]
        lot, minimum = amounts.text(old.lot_units, base), amounts.text(old.minimum_units, quote)
        tick = amounts.plain(Decimal(amounts.text(old.tick_units, quote)) / Decimal(lot))
        fees = old.maker_ppm, old.taker_ppm
        return cls(old.symbol, base.symbol, quote.symbol, lot, tick, *fees, minimum)

    def in_units(self, known: KnownTokens, listed: Sequence[int]) -> ProvenMarket:
        (base_id, base), (quote_id, quote) = known.find(self.base), known.find(self.quote)
        if base_id not in listed or quote_id not in listed:
            raise TermsFileInvalid(f"{self.symbol} has a token that is not among the [[tokens]]")
        tick = amounts.number(self.tick, "tick") * amounts.number(self.lot, "lot")
        return ProvenMarket(
            self.symbol.upper(),
            listed.index(base_id),
            listed.index(quote_id),
            _units(self.lot, base, f"the lot of {self.symbol}"),
            _units(str(tick), quote, f"tick times lot of {self.symbol}"),
            self.maker_ppm,
            self.taker_ppm,
            _units(self.minimum, quote, f"the minimum of {self.symbol}"),
        )


class TermsFile(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """`ProvenTerms` for people. `tokens` are in the state's order."""

    contract: str
    state: Unsigned
    block_s: int
    block_slots: int
    backlog_slots: int
    tokens: list[_Token]
    markets: list[_Market] = []

    @classmethod
    def draft(
        cls, quorum: QuorumContract, known: KnownTokens, signed: Sequence[Market], block_s: int
    ) -> Self:
        """Markets like the `signed` ones. Amounts that depend on prices are left empty."""
        listed = quorum.tokens()
        pairs = {frozenset((one.base, one.quote)): one for one in reversed(signed)}
        offered = [one for pair, one in reversed(pairs.items()) if pair <= set(listed)]
        return cls(
            checksum_address(quorum.chain.states.address),
            quorum.state.number,
            block_s,
            quorum.block_slots_max,
            BACKLOG_SLOTS_MAX,
            [_Token(known[token].symbol, fee="") for token in listed],
            [_Market.like(one, known) for one in offered],
        )

    @classmethod
    def successor(cls, quorum: QuorumContract, known: KnownTokens, old: ProvenStateView) -> Self:
        """The terms of an `old` state, for a new one."""
        tokens = [known[one.token] for one in old.tokens]
        fees = {one.token: amounts.text(one.fee_units, known[one.token]) for one in old.tokens}
        return cls(
            checksum_address(quorum.chain.states.address),
            quorum.state.number,
            old.block_s,
            min(old.block_slots, quorum.block_slots_max),
            old.backlog_slots,
            [_Token(known[token].symbol, fees.get(token, "")) for token in quorum.tokens()],
            [_Market.same(one, tokens) for one in old.markets],
        )

    @classmethod
    def read(cls, path: Path) -> Self:
        """The terms in a TOML file. Errors: `TermsFileInvalid`."""
        try:
            return msgspec.convert(parse_toml(read_text(path, bytes_max=FILE_BYTES_MAX)), cls)
        except OSError as error:
            raise TermsFileInvalid(f"cannot read {path}: {error.strerror}") from None
        except msgspec.ValidationError as error:
            raise TermsFileInvalid(f"{path}: {mismatch(error, cls).sentence}") from None
        except TextUnreadable as error:
            raise TermsFileInvalid(f"{path}: {error}") from None

    def text(self) -> str:
        """The file's content."""
        document = tomlkit.item(msgspec.to_builtins(self))
        for table in (document, *document["tokens"], *document["markets"]):
            for name in _REMARKS.keys() & table.keys():
                table[name].comment(_REMARKS[name])
        if not self.markets:
            del document["markets"]  # an empty array could not be extended with [[markets]]
        return tomlkit.dumps(document)

    def in_units(self, known: KnownTokens, blocks: bytes) -> ProvenTerms:
        """What operators vote for. Errors: `TermsFileInvalid`, `UnknownSymbol`, `AmountOffGrid`."""
        listed = [known.find(one.symbol)[0] for one in self.tokens]
        tokens = [
            ProvenToken(token, _units(one.fee, known[token], f"the fee of {one.symbol}"))
            for token, one in zip(listed, self.tokens, strict=True)
        ]
        markets = [one.in_units(known, listed) for one in self.markets]
        location = ProvenLocation(parse_address(self.contract), blocks, self.state)
        sizes = self.block_s, self.block_slots, self.backlog_slots
        terms = ProvenTerms(location, tokens, markets, *sizes)
        if reason := record_mismatch(terms):
            raise TermsFileInvalid(reason)
        return terms


def _units(amount: str, token: Token, what: str) -> int:
    if not amount:
        raise TermsFileInvalid(f"{what} is empty; fill in an amount of {token.symbol}")
    try:
        return amounts.units(amount, token)
    except AmountOffGrid as fault:
        raise TermsFileInvalid(f"{what}: {fault.sentence}") from None
