"""An owner's ledger entries for the proven ledger. They are unrealised until they are final."""

from collections.abc import Callable, Iterator, Mapping, Sequence
from functools import partial
from itertools import groupby
from typing import Final

from msgspec.structs import replace

from outcry.answers.ledger import LedgerCategory, LedgerEntry
from outcry.exchange import Exchange
from outcry.exchange.money.accounts import Account
from outcry.features.proven.rules.ledger import ProvenLedger
from outcry.features.proven.service.history import entry_view
from outcry.features.proven.service.tables import ENTRIES_OF_OWNER, STATE_ACCOUNTS, ProvenEntryRow
from outcry.features.proven.service.unlisted import token_listed_later
from outcry.features.proven.service.views import ledger_of
from outcry.features.proven.types.responses import ProvenFillView, ProvenMovementView
from outcry.node.accounting.posting import Posting
from outcry.node.accounting.reading import Entries, LedgerReading
from outcry.node.accounting.source import LedgerSource
from outcry.node.risk.holdings import Holding

_PLACE: Final = "proven"
_CLOSED: Final = "the proven state has closed"
_MOVEMENTS: Final[Mapping[str, tuple[str, LedgerCategory, int]]] = {  # with the sign
    "deposit": ("deposit", "transfer", 1),
    "withdrawal": ("withdrawal", "transfer", -1),
    "forced_withdrawal": ("withdrawal", "transfer", -1),
    "sent": ("payment sent", "payment", -1),
    "received": ("payment received", "payment", 1),
    "fence": ("cancellation fee", "fee", -1),
}


class ProvenSource(LedgerSource):
    """The entries from the table of fills and movements, and the exits from a closed state."""

    def before_block(self, exchange: Exchange) -> Callable[[], Iterator[Posting]] | None:
        """Keep the ledger, because the block that ends it may also adopt its successor."""
        ledger = ledger_of(exchange)
        return None if ledger is None or _is_settled(ledger) else partial(_exits, ledger)

    def entries(self, reading: LedgerReading) -> Iterator[Entries]:
        yield _entries(reading)

    def unrealised(
        self,
        _reading: LedgerReading,
        exchange: Exchange,
        account: Account,
        _held: Sequence[Holding],
    ) -> list[Holding]:
        """A closed state is no holding, but its pending blocks can still change the exits."""
        ledger = ledger_of(exchange)
        if ledger is None or ledger.condition != "closed" or _is_settled(ledger):
            return []
        return [
            Holding(_PLACE, _CLOSED, token, -units)
            for token, units in _balances(ledger, account.address)
        ]


def _is_settled(ledger: ProvenLedger) -> bool:
    return ledger.condition == "closed" and not ledger.backlog.blocks


def _exits(ledger: ProvenLedger) -> Iterator[Posting]:
    """Book the last balances as withdrawn: only the chain learns when their owners take them."""
    for owner in sorted(ledger.accounts) if _is_settled(ledger) else ():
        for token, units in _balances(ledger, owner):
            yield Posting(owner, "emergency exit", "transfer", token, -units, _CLOSED, place=_PLACE)


def _balances(ledger: ProvenLedger, owner: bytes) -> Iterator[tuple[int, int]]:
    for account in ledger.accounts.get(owner, ()):
        for number, units in sorted(ledger.balances(account).items()):
            if (token := ledger.terms.token_id(number)) is not None:
                yield token, units


def _entries(reading: LedgerReading) -> Entries:
    rows = reading.rows(ENTRIES_OF_OWNER[None], reading.owner)
    for height, of_block in groupby(rows, lambda row: row.height):
        views = [_view(reading, row) for row in of_block if not 0 < row.voided <= reading.as_of]
        own = {one.state_account for one in views}
        for one in views:
            if isinstance(one, ProvenFillView):
                entry = _trade(reading, one)
            elif one.token is not None:
                entry = _movement(reading, one, one.token, own)
            else:
                continue
            if one.state != "final":
                entry = replace(entry, type=f"pending {entry.type}", category="unrealised")
            yield height, entry


def _view(reading: LedgerReading, row: ProvenEntryRow) -> ProvenFillView | ProvenMovementView:
    view = entry_view(row)
    if isinstance(view, ProvenFillView) or view.token is not None:
        return view
    entry = row.account // STATE_ACCOUNTS, view.reference
    return replace(view, token=token_listed_later(reading.index, *entry, reading.as_of))


def _trade(reading: LedgerReading, fill: ProvenFillView) -> LedgerEntry:
    got, gave = (fill.buys, fill.got + fill.fee), (fill.sells, fill.sold)
    base, quote = (got, gave) if fill.side == "buy" else (gave, got)
    terms = fill.market, fill.side, reading.unit_price(*quote, reading.money(*base)[0])
    amounts = *reading.money(*got), *reading.money(*gave), *reading.money(fill.buys, fill.fee)
    reference = f"proven trade {fill.trade}"
    return LedgerEntry(fill.time_ms, "trade", "trade", _PLACE, *terms, *amounts, reference)


def _movement(
    reading: LedgerReading, one: ProvenMovementView, token: int, own: set[int]
) -> LedgerEntry:
    (kind, category, sign), reference = _MOVEMENTS[one.movement], f"proven block {one.block}"
    if category == "payment":
        reference += f" with account {one.other}"
        category = "internal" if one.other in own else category
    entry = LedgerEntry(one.time_ms, kind, category, _PLACE, reference=reference)
    if one.fee:
        entry = entry.with_fee(*reading.money(token, one.fee))
    return entry.with_change(*reading.money(token, one.units if sign > 0 else -one.units - one.fee))
