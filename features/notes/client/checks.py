"""Verifies disclosures of private payments and withdrawals against the proven log."""

from dataclasses import dataclass

import trio

from outcry.features.notes.client.log import ProvenLog
from outcry.features.notes.lib.association import Association, AssociationSet
from outcry.features.notes.lib.disclosure import Disclosure
from outcry.primitives.notes.entries import Spending


@dataclass(frozen=True)
class ShownPayment:
    """A disclosed payment of `units` to the private address `payee`, in `entry` of the log.

    Only a proof `by_payer` also shows that the payee's wallet can find the note.
    """

    entry: int
    time_ms: int
    token: int
    units: int
    payee: str
    memo: str
    by_payer: bool


@dataclass(frozen=True)
class ShownOrigin:
    """A proven origin: in log `entry`, `account` got `units` that a listed account had shielded."""

    entry: int
    time_ms: int
    token: int
    units: int
    account: bytes


async def check_payment(pool: ProvenLog, proof: str) -> ShownPayment:
    """Verify the disclosure of a payment against the proven log.

    Errors: `Mistyped`, `NoSuchEntry`, `FalseDisclosure`; those of `ProvenLog.catch_up`.
    """
    disclosure = Disclosure.parse(proof)
    await pool.catch_up()
    time_ms, token, units, payee, memo, by_payer = disclosure.check(pool.entry(disclosure.entry))
    return ShownPayment(disclosure.entry, time_ms, token, units, payee.text(), memo, by_payer)


async def check_origin(
    pool: ProvenLog, network: bytes, proof: str, accounts: AssociationSet
) -> ShownOrigin:
    """Verify that a withdrawal's money came from one of `accounts`. Errors: as `check_payment`."""
    association = Association.parse(proof)
    await pool.catch_up()
    entry = pool.entry(association.entry)
    await trio.to_thread.run_sync(association.check, network, entry, accounts, pool.keys)
    assert isinstance(entry, Spending), "or the check had failed"
    withdrawn = entry.token, entry.out - entry.fee, entry.recipient
    return ShownOrigin(association.entry, entry.time_ms, *withdrawn)
