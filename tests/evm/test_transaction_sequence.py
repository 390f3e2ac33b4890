"""The rules that keep every sender from paying twice."""

from functools import partial
from typing import NamedTuple

import pytest

from outcry.evm import sending
from outcry.evm.sending import FEE, TIP, NonceTaken, Pending, Transaction, fields_of, sign_fields
from outcry.primitives.evm.anchors import keccak

KEY = b"k" * 32
CALL = {"nonce": 7, "gas": 21_000, "to": "0x" + "11" * 20, "value": 5, "data": "0x00"}
FIELDS = CALL | {"chainId": 1, TIP: 10, FEE: 100}


class Record(NamedTuple):
    raw: bytes
    hashes: list[bytes]


class Steps:
    """Notes what a transaction sends. The nonces in `taken` are refused."""

    def __init__(self, taken=()):
        self.taken, self.sent, self.discarded = taken, [], []
        self.transaction = Transaction(partial(sign_fields, KEY), self.record, self.broadcast)

    def record(self, earlier, raw):
        return Record(raw, [*(earlier.hashes if earlier else ()), keccak(raw)])

    async def broadcast(self, record):
        self.sent.append(fields := fields_of(record.raw))
        return fields["nonce"] not in self.taken

    async def submit(self):
        async def draft(attempt):
            return FIELDS | {"nonce": attempt}

        return await self.transaction.submit(draft, self.discarded.append)

    def values(self, name):
        return [fields[name] for fields in self.sent]


async def raise_fee(newest):
    return sending.outbid(newest, {FEE: 0}) | {"nonce": 99}


def fail(*_):
    raise PermissionError


async def test_a_version_that_cannot_be_recorded_is_not_sent():
    steps = Steps()
    steps.transaction.record = fail
    with pytest.raises(PermissionError):
        await steps.submit()
    assert steps.sent == []


async def test_replacements_keep_the_nonce_and_are_limited():
    steps = Steps()
    await steps.transaction.send(FIELDS)
    for _ in range(3):
        await steps.transaction.resend(raise_fee, versions_max=3)
    assert steps.sent == [FIELDS | {FEE: fee} for fee in (100, 126, 158, 158)]


async def test_a_replacement_is_remembered_even_if_sending_it_fails():
    transaction = Steps().transaction
    await transaction.send(FIELDS)
    transaction.broadcast = fail
    with pytest.raises(PermissionError):
        await transaction.resend(raise_fee)
    assert len(transaction.versions.hashes) == 2


async def test_a_new_transaction_tries_a_limited_number_of_nonces():
    steps = Steps(taken=range(99))
    with pytest.raises(NonceTaken):
        await steps.submit()
    assert steps.values("nonce") == list(range(sending.NONCE_ATTEMPTS_MAX))
    assert len(steps.discarded) == sending.NONCE_ATTEMPTS_MAX


async def test_a_transaction_with_an_earlier_version_never_gets_another_nonce():
    steps = Steps(taken=[7])
    await steps.transaction.add_version(FIELDS)
    await steps.submit()
    assert (steps.values("nonce"), steps.discarded) == ([7], [])


async def test_legacy_transactions_and_contract_creations_are_decoded():
    creation = {name: value for name, value in FIELDS.items() if name != "to"}
    for fields in (creation, CALL | {"gasPrice": 3}):
        assert fields_of(await sign_fields(KEY, fields)) == fields


@pytest.mark.parametrize(("deadline_s", "outcome"), [(100, "final"), (50, None)])
async def test_a_transaction_is_sent_again_only_while_finality_allows_it(
    autojump_clock, deadline_s, outcome
):
    resent = []

    async def finality(_):
        now = autojump_clock.current_time()
        return Pending.RESEND if now < 25 else Pending.WAIT if now < 60 else "final"

    async def resend():
        resent.append(autojump_clock.current_time() // 10)

    found = await sending.follow(finality, resend, first_s=10, resend_s=10, deadline_s=deadline_s)
    assert (found, resent) == (outcome, [1, 2])
