"""Checks that money is conserved: what came in equals what accounts hold plus what left."""

from collections.abc import Sequence

from outcry.exchange import Entry, Exchange
from outcry.exchange.types.faults import StateCorrupt


def imbalance(exchange: Exchange, deposits: Sequence[Entry], withdrawn: Sequence[int]) -> str:
    """Credited deposits are what all accounts hold and what left; empty when that is so."""
    try:
        exchange.audit()
    except StateCorrupt as fault:
        return fault.sentence
    credited = deposits[: exchange.inbox.next_index]
    for token, gone in enumerate(withdrawn):
        came = sum(item.units for item in credited if item.token == token)
        wallets = (account.wallets[token] for account in exchange.accounts.by_index)
        there = sum(wallet.free + wallet.reserved for wallet in wallets)
        if exchange.staking is not None and token == exchange.staking.token:
            there += sum(item.bonded + item.unbonding for item in exchange.accounts.by_index)
        if came != there + gone:
            return f"token {token}: {came} came, {gone} left, {there} are there"
    return ""
