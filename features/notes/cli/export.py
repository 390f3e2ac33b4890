"""The rows of `outcry export` for all that the pool's log shows of an owner's accounts."""

from collections.abc import AsyncIterator, Iterator, Sequence
from dataclasses import replace

from outcry.cli.export.ledger import Entry, History, Owner, posted_entries
from outcry.cli.extensions import export_histories
from outcry.client import text
from outcry.exchange.types.events import Event
from outcry.exchange.types.genesis import Token
from outcry.features.loans.types.events import FinderRewarded, PledgesBought
from outcry.features.notes.types.events import Carried, Shielded, Unshielded
from outcry.primitives.notes import entries

_SOURCE = bytes(32)  # the log does not name transactions
_KINDS = {
    Shielded: "shielding",
    Unshielded: "unshielding",
    Carried: "carrier fee",
    PledgesBought: "pledge purchase",
    FinderRewarded: "liquidation reward",
}


@export_histories.add
def pool_history(owner: Owner) -> Iterator[History]:
    """The pool's log, which is read whole."""
    if owner.viewer.genesis.exchange.pays_notes and owner.accounts:
        yield History(_pool_entries(owner))


async def _pool_entries(owner: Owner) -> AsyncIterator[Entry]:
    pool, tokens = await owner.viewer.notes.pool(), owner.viewer.genesis.exchange.tokens
    log = await owner.viewer.notes.log() if pool.entries else []
    fees = [one.fee for one in pool.tokens]
    for number in reversed(range(len(log))):
        item, reference = entries.decode_entry(log[number]), f"pool entry {number}"
        for event in _events(item, number, fees):
            for row in posted_entries(owner, event, item.time_ms, reference, _KINDS[type(event)]):
                yield _with_fee(row, event, tokens) if isinstance(event, Shielded) else row


def _events(item: entries.PoolEntry, number: int, fees: Sequence[int]) -> Iterator[Event]:
    """The events that came with an entry of the log, if they have postings."""
    if isinstance(item, entries.Shielding) and item.token < len(fees):  # else a ticket's shares
        yield Shielded(_SOURCE, 0, item.account, item.token, item.units, fees[item.token], number)
    elif isinstance(item, entries.Spending):
        token = (
            item.fee_token if isinstance(item, entries.Dealing | entries.FundTrade) else item.token
        )
        yield Unshielded(_SOURCE, 0, item.recipient, token, item.out - item.fee, number)
        yield Carried(_SOURCE, 0, item.carrier, token, item.fee - fees[token], number)
    elif isinstance(item, entries.Purchase):
        yield PledgesBought(_SOURCE, item.account, item.token, item.units, item.paid_in, item.paid)
    elif isinstance(item, entries.Reward):
        yield FinderRewarded(_SOURCE, item.account, item.token, item.units)


def _with_fee(row: Entry, event: Shielded, tokens: Sequence[Token]) -> Entry:
    """Add the network's fee, which is no posting."""
    token = tokens[event.token]
    sent, fee = text(event.units + event.fee, token), text(event.fee, token)
    return replace(row, sent=sent, fee=fee, fee_token=token.symbol)
