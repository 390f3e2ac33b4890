"""The API's views of the proven ledger as it is now. None of them changes it."""

from collections import Counter
from collections.abc import Sequence
from typing import Final

from msgspec.structs import astuple

from outcry.exchange import Exchange
from outcry.exchange.types.faults import UnknownMarket
from outcry.features.proven.rules import Proven
from outcry.features.proven.rules.backlog import PendingBlock
from outcry.features.proven.rules.ledger import ProvenLedger
from outcry.features.proven.rules.succession import EarlierState
from outcry.features.proven.types import responses
from outcry.features.proven.types.errors import NoProvenState
from outcry.features.proven.types.terms import ProvenMarket, ProvenToken
from outcry.features.states.types.slots import HEAD, Target
from outcry.node.api.texts import hexed, unknown_symbol
from outcry.primitives.text.wording import suggestion

SHOWN_BLOCKS_MAX: Final = 100  # later ones that are not final are only counted


def ledger_of(exchange: Exchange) -> ProvenLedger | None:
    """The proven ledger; None until a resolution has opened it."""
    proven = exchange.context.get(Proven)
    return None if proven is None else proven.ledger


def earlier_states(exchange: Exchange) -> Sequence[EarlierState]:
    """The states that have a successor, the oldest first."""
    proven = exchange.context.get(Proven)
    return () if proven is None else proven.succession.earlier


def find_market(exchange: Exchange, symbol: str) -> ProvenMarket:
    """A market's terms. Errors: `NoProvenState`, `UnknownMarket`."""
    if (ledger := ledger_of(exchange)) is None:
        raise NoProvenState("no resolution has opened proven markets")
    symbols = [market.symbol for market in ledger.terms.markets]
    if symbol not in symbols:
        sentence = f"there is no proven market {symbol}{suggestion(symbol, symbols)}"
        raise unknown_symbol(UnknownMarket, symbol, f"{sentence}; see /v1/proven")
    return ledger.terms.markets[symbols.index(symbol)]


def market_named(exchange: Exchange, symbol: str) -> ProvenMarket | None:
    """A market's terms; None if there is none, as after a resolution has dropped it."""
    markets = ledger.terms.markets if (ledger := ledger_of(exchange)) else []
    return next((market for market in markets if market.symbol == symbol), None)


def status_view(exchange: Exchange, time_ms: int) -> responses.ProvenStatus:
    """The state at a block time."""
    if (ledger := ledger_of(exchange)) is None:
        return responses.ProvenStatus(exchange.height, time_ms, None)
    terms, pending = ledger.terms, ledger.backlog.blocks
    operated = responses.ProvenStateView(
        chain_id=exchange.genesis.chain_id,
        contract=hexed(terms.location.contract),
        blocks=hexed(terms.location.blocks),
        state=terms.location.state,
        domain=hexed(ledger.domain.to_bytes(32)),
        tokens=[_token_view(exchange, *one) for one in enumerate(terms.tokens)],
        markets=[responses.ProvenMarketView(*astuple(one)) for one in terms.markets],
        block_s=terms.block_s,
        block_slots=terms.block_slots,
        backlog_slots=terms.backlog_slots,
        condition=ledger.condition,
        waiting=ledger.waiting(time_ms // 1_000),
        entries=ledger.entries,
        final_blocks=ledger.backlog.final,
        pending_blocks=len(pending),
        pending_slots=ledger.backlog.slots,
        proved_slots=ledger.backlog.proved_slots,
        pending=[_block_view(one) for one in pending[:SHOWN_BLOCKS_MAX]],
        is_abandoned=ledger.is_abandoned,
        earlier=[_earlier_view(one) for one in earlier_states(exchange)],
    )
    return responses.ProvenStatus(exchange.height, time_ms, operated)


def _earlier_view(earlier: EarlierState) -> responses.EarlierStateView:
    location = earlier.terms.location
    contracts = hexed(location.contract), hexed(location.blocks)
    return responses.EarlierStateView(*contracts, location.state, earlier.height, earlier.time_ms)


def _token_view(exchange: Exchange, number: int, one: ProvenToken) -> responses.ProvenTokenView:
    token = exchange.context.tokens[one.token]
    return responses.ProvenTokenView(number, one.token, token.symbol, token.decimals, one.fee_units)


def _block_view(block: PendingBlock) -> responses.ProvenBlockView:
    slots, time_ms = len(block.draft.slots), 1_000 * block.draft.time_s
    return responses.ProvenBlockView(block.serial, block.draft.number, block.state, slots, time_ms)


def book_view(exchange: Exchange, symbol: str, depth: int) -> responses.ProvenBook:
    """The best levels of a market; none if a resolution has dropped it."""
    if ledger := ledger_of(exchange):
        for market, book in zip(ledger.terms.markets, ledger.sequencer.engine.books, strict=True):
            if market.symbol == symbol:
                sides = book.bids.depth(depth), book.asks.depth(depth)
                return responses.ProvenBook(symbol, exchange.height, *sides)
    return responses.ProvenBook(symbol, exchange.height, [], [])


def account_views(
    ledger: ProvenLedger, accounts: Sequence[int]
) -> list[responses.ProvenAccountView]:
    """Accounts that the ledger has."""
    final = {account: ledger.balances(account) for account in accounts}
    for slot in ledger.backlog.slots_of(final):
        final[slot.account][slot.sells] += slot.sold
        if slot.target == Target.OWN:
            final[slot.account][slot.buys] -= slot.got
    return [_account_view(ledger, account, final[account]) for account in accounts]


def _account_view(
    ledger: ProvenLedger, account: int, final: Counter[int]
) -> responses.ProvenAccountView:
    live, balances = ledger.sequencer.account(account), []
    wallets = {at: (one.free, one.reserved) for at, one in live.funds.wallets.used()}
    for token in sorted(final):
        if any(units := (*wallets.get(token, (0, 0)), final[token])):
            listed = ledger.terms.token_id(token)
            balances.append(responses.ProvenBalanceView(token, listed, *units))
    fence, number = divmod(live.next_rank(), 1 << HEAD["number"])
    key, ranks = hexed(live.key.to_bytes(32)), [live.ranks[place] for place in live.open]
    return responses.ProvenAccountView(account, key, fence, number, ranks, balances)
