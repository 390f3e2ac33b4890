"""The ledger's public entries from before the node's postings, as the pool's log has them."""

from collections.abc import Iterator, Sequence
from typing import NamedTuple

from outcry.answers.ledger import LedgerCategory, LedgerEntry
from outcry.client.amounts import text
from outcry.client.ledger.parts import LedgerOwner
from outcry.exchange.types.genesis import Token
from outcry.primitives.notes import entries


class _Move(NamedTuple):
    """The signed `units`, by token, that an entry of the log has added to an account."""

    account: bytes
    type: str
    category: LedgerCategory
    units: dict[int, int]
    fee: int = 0


def log_entries(
    log: Sequence[bytes], owner: LedgerOwner, tokens: Sequence[Token], fees: Sequence[int]
) -> Iterator[LedgerEntry]:
    """Yield the entries of the owner's accounts, newest first. `fees` are the pool's, by token."""
    for number in reversed(range(len(log))):
        item = entries.decode_entry(log[number])
        for move in _moves(item, fees):
            if move.account in owner.accounts and any(move.units.values()):
                head = item.time_ms, move.type, move.category, owner.accounts[move.account]
                entry = LedgerEntry(*head, reference=f"pool entry {number}")
                yield _with_amounts(entry, move, tokens)


def _moves(item: entries.PoolEntry, fees: Sequence[int]) -> Iterator[_Move]:
    if isinstance(item, entries.Shielding) and item.token < len(fees):  # else a ticket's shares
        fee = fees[item.token]
        yield _Move(item.account, "shielding", "internal", {item.token: -item.units - fee}, fee)
    elif isinstance(item, entries.Spending):
        token = (
            item.fee_token if isinstance(item, entries.Dealing | entries.FundTrade) else item.token
        )
        yield _Move(item.recipient, "unshielding", "internal", {token: item.out - item.fee})
        yield _Move(item.carrier, "carrier fee", "income", {token: item.fee - fees[token]})
    elif isinstance(item, entries.Purchase):
        units = {item.paid_in: -item.paid, item.token: item.units}
        yield _Move(item.account, "pledge purchase", "trade", units)
    elif isinstance(item, entries.Reward):
        yield _Move(item.account, "liquidation reward", "income", {item.token: item.units})


def _with_amounts(entry: LedgerEntry, move: _Move, tokens: Sequence[Token]) -> LedgerEntry:
    for number, units in move.units.items():
        token = tokens[number]
        entry = entry.with_change(text(units, token), token.symbol)
        if move.fee:
            entry = entry.with_fee(text(move.fee, token), token.symbol)
    return entry
