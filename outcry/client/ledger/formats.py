"""The rows of the export, and those of the import files of Koinly and BittyTax.

Both programs take the fee on top of what was sent, and out of what was received.
`web/src/portfolio/csv.ts` writes the same rows.
"""

from collections.abc import Callable, Iterator, Mapping, Sequence
from datetime import UTC, datetime, timedelta, tzinfo
from decimal import Decimal
from typing import Final, NamedTuple

from msgspec.structs import replace

from outcry.answers.ledger import LedgerEntry
from outcry.client.amounts import plain
from outcry.client.ledger.parts import EXACT

TIME_MS_MAX: Final = 253_370_764_800_000  # in the year 9999; later times are written as this one
COLUMNS: Final = [
    *("time", "zone", "type", "account", "market", "side", "price"),
    *("received", "received token", "sent", "sent token", "fee", "fee token", "reference"),
    "category",
]
_KOINLY_COLUMNS: Final = [
    *("Date", "Sent Amount", "Sent Currency", "Received Amount", "Received Currency"),
    *("Fee Amount", "Fee Currency", "Label", "Description", "TxHash"),
]
_BITTYTAX_COLUMNS: Final = [
    *("Type", "Buy Quantity", "Buy Asset", "Buy Value", "Sell Quantity", "Sell Asset"),
    *("Sell Value", "Fee Quantity", "Fee Asset", "Fee Value", "Wallet", "Timestamp", "Note"),
]

# By category: the word if money came, and if it went. Other categories are plain transfers.
_KOINLY_TAGS: Final = {
    "income": ("income", "cost"),
    "staking": ("reward", "cost"),
    "rebate": ("fee refund", "cost"),
    "fee": ("fee refund", "cost"),
    "futures": ("realized gain", "realized gain"),
    "futures fee": ("fee refund", "margin fee"),
    "loan": ("loan", "loan repayment"),
}
_BITTYTAX_TYPES: Final = {
    "trade": ("Trade", "Trade"),
    "payment": ("Gift-Received", "Spend"),
    "income": ("Income", "Spend"),
    "staking": ("Staking", "Spend"),
    "rebate": ("Fee-Rebate", "Spend"),
    "fee": ("Fee-Rebate", "Spend"),
    "futures": ("Margin-Gain", "Margin-Loss"),
    "futures fee": ("Margin-Fee-Rebate", "Margin-Fee"),
    "loan": ("Loan", "Loan-Repayment"),
}


class LedgerFormat(NamedTuple):
    """A table's `columns`, and the function that gives the `rows` for an entry in a time zone."""

    columns: Sequence[str]
    rows: Callable[[LedgerEntry, tzinfo], Iterator[list[str]]]


def moment_of(time_ms: int, zone: tzinfo = UTC) -> datetime:
    """Return a block time in a time zone. A node may claim any time."""
    since = timedelta(milliseconds=min(max(time_ms, 0), TIME_MS_MAX))
    return (datetime.fromtimestamp(0, UTC) + since).astimezone(zone)


def _own_rows(entry: LedgerEntry, zone: tzinfo) -> Iterator[list[str]]:
    moment = moment_of(entry.time_ms, zone)
    offset, fields = f"{moment:%z}", (getattr(entry, one.replace(" ", "_")) for one in COLUMNS[2:])
    yield [f"{moment:%Y-%m-%d %H:%M:%S}", f"UTC{offset[:3]}:{offset[3:]}", *fields]


def _koinly_rows(entry: LedgerEntry, _zone: tzinfo) -> Iterator[list[str]]:
    """Koinly takes a withdrawal without a match for a sale, so internal moves are left out."""
    for one in _with_fee_apart(entry):
        if one.category != "internal":
            tag = _KOINLY_TAGS.get(one.category, ("", ""))[not one.received]
            amounts = one.sent, one.sent_token, one.received, one.received_token
            transaction = one.reference.split(" ")[0] if one.reference.startswith("0x") else ""
            time = f"{moment_of(one.time_ms):%Y-%m-%d %H:%M:%S} UTC"
            yield [time, *amounts, one.fee, one.fee_token, tag, _note(one), transaction]


def _bittytax_rows(entry: LedgerEntry, _zone: tzinfo) -> Iterator[list[str]]:
    for one in _with_fee_apart(entry):
        kind = _BITTYTAX_TYPES.get(one.category, ("Deposit", "Withdrawal"))[not one.received]
        amounts = one.received, one.received_token, "", one.sent, one.sent_token, ""
        time = f"{moment_of(one.time_ms):%Y-%m-%dT%H:%M:%S.%f} UTC"
        yield [kind, *amounts, one.fee, one.fee_token, "", "Outcry", time, _note(one)]


def _with_fee_apart(entry: LedgerEntry) -> list[LedgerEntry]:
    """A trade as it is; any other entry without its fee, and then the fee as an entry."""
    if entry.received and entry.sent:
        if entry.category == "trade":
            return [entry]
        sides = (
            replace(entry, sent="", sent_token=""),
            _payment(entry, entry.sent, entry.sent_token),
        )
        return [one for side in sides for one in _with_fee_apart(side)]
    found = [entry.with_fee("", "")]
    if entry.fee and entry.fee != entry.sent:
        sent = entry.sent and plain(EXACT.subtract(Decimal(entry.sent), Decimal(entry.fee)))
        fee = _payment(entry, entry.fee, entry.fee_token)
        category = "unrealised" if entry.category == "unrealised" else "fee"
        found = [replace(found[0], sent=sent), replace(fee, category=category)]
    return [one for one in found if Decimal(one.received or one.sent or 0)]


def _payment(entry: LedgerEntry, amount: str, token: str) -> LedgerEntry:
    bare = replace(entry.with_fee("", ""), received="", received_token="")
    return replace(bare, sent=amount, sent_token=token)


def _note(entry: LedgerEntry) -> str:
    return " / ".join(filter(None, (entry.type, entry.market, entry.reference)))


FORMATS: Final[Mapping[str, LedgerFormat]] = {
    "outcry": LedgerFormat(COLUMNS, _own_rows),
    "koinly": LedgerFormat(_KOINLY_COLUMNS, _koinly_rows),
    "bittytax": LedgerFormat(_BITTYTAX_COLUMNS, _bittytax_rows),
}
