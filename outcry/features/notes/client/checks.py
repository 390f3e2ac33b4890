"""Verifies disclosures of private payments and withdrawals against the proven log."""

from dataclasses import dataclass

import trio

from outcry.features.funds.lib.disclosure import TradeDisclosure, is_trade, shares_in
from outcry.features.notes.client.log import ProvenLog
from outcry.features.notes.lib.association import Association, AssociationSet
from outcry.features.notes.lib.disclosure import Disclosure
from outcry.features.notes.lib.records import GIVEN_UP
from outcry.features.notes.lib.texts import FUND_TRADE
from outcry.primitives.notes.entries import Spending


@dataclass(frozen=True)
class ShownPayment:
    """A disclosed payment of `units` to the private address `payee`, in `entry` of the log.

    Only a proof `by_payer` also shows that the payee's wallet can find the note.

    If its `kind` is "purchase" or "redemption", the units are the payee's shares of a fund. The
    account `origin` brought their money; it is empty if they have none. A redemption paid
    `proceeds`, as (token, units).
    """

    entry: int
    time_ms: int
    token: int
    units: int
    payee: str
    memo: str
    by_payer: bool
    kind: str = "payment"
    origin: bytes = b""
    proceeds: tuple[tuple[int, int], ...] = ()


@dataclass(frozen=True)
class ShownOrigin:
    """A proven origin: in log `entry`, `account` got `units` that a listed account had shielded.

    If its `kind` is "purchase" or "redemption", the units are shares of a fund, without an account.
    """

    entry: int
    time_ms: int
    token: int
    units: int
    account: bytes
    kind: str = "withdrawal"


async def check_payment(pool: ProvenLog, proof: str) -> ShownPayment:
    """Verify the disclosure of a payment against the proven log.

    Errors: `Mistyped`, `NoSuchEntry`, `FalseDisclosure`; those of `ProvenLog.catch_up`.
    """
    if f"{FUND_TRADE.prefix}_" in proof.lower():
        return await _check_trade(pool, FUND_TRADE.read(TradeDisclosure, proof))
    disclosure = Disclosure.parse(proof)
    await pool.catch_up()
    time_ms, token, units, payee, memo, by_payer = disclosure.check(pool.entry(disclosure.entry))
    return ShownPayment(disclosure.entry, time_ms, token, units, payee.text(), memo, by_payer)


async def _check_trade(pool: ProvenLog, disclosure: TradeDisclosure) -> ShownPayment:
    await pool.catch_up()
    disclosure.check(entry := pool.entry(disclosure.entry))
    assert is_trade(entry), "or the check had failed"
    kind, fund, shares = shares_in(entry)
    origin = b"" if disclosure.origin == GIVEN_UP else disclosure.origin
    proceeds = entry.proceeds if isinstance(entry, Spending) and entry.token == fund else []
    traded = disclosure.entry, entry.time_ms, fund, shares, disclosure.payee.text()
    return ShownPayment(*traded, "", False, kind, origin, tuple(proceeds))


async def check_origin(
    pool: ProvenLog, network: bytes, proof: str, accounts: AssociationSet
) -> ShownOrigin:
    """Verify that a withdrawal's money came from one of `accounts`. Errors: as `check_payment`."""
    association = Association.parse(proof)
    await pool.catch_up()
    entry = pool.entry(association.entry)
    await trio.to_thread.run_sync(association.check, network, entry, accounts, pool.keys)
    if is_trade(entry):
        kind, fund, shares = shares_in(entry)
        return ShownOrigin(association.entry, entry.time_ms, fund, shares, b"", kind)
    assert isinstance(entry, Spending), "or the check had failed"
    withdrawn = entry.token, entry.out - entry.fee, entry.recipient
    return ShownOrigin(association.entry, entry.time_ms, *withdrawn)
