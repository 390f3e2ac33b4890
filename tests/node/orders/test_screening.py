"""Envelopes are screened in batches with cached secrets, and each keeps its own verdict."""

from unittest.mock import Mock

import pytest
from msgspec.structs import replace

from outcry.exchange import admit
from outcry.exchange.envelope import seal_envelope
from outcry.exchange.types.receipt import sign_receipt, sign_receipts
from outcry.node.execution.contents import sealed_in
from outcry.node.orders.admission.intake import Taken
from outcry.node.orders.admission.lane import Lane
from outcry.node.orders.admission.screening import Screening
from outcry.primitives import codec
from outcry.primitives.sealing import Sealer, secret_cache
from tests.node.api.api_people import Trader, buy
from tests.node.orders.test_unsealing import EVERYBODY, HALL, TRADER

DOMAIN = HALL.genesis.domain()


@pytest.fixture
def node():
    made = HALL.make(0)
    made._network = Mock()
    return made


@pytest.fixture
def agreed(monkeypatch):
    """The size of each batch of secrets that is computed."""
    sizes, agree_many = [], secret_cache.agree_many

    def counted(private, keys):
        sizes.append(len(keys))
        return agree_many(private, keys)

    monkeypatch.setattr(secret_cache, "agree_many", counted)
    return sizes


def sealed(nonce, sealer=None):
    signer = TRADER.key, HALL.network, TRADER.address
    return seal_envelope(*signer, nonce, 99, [buy(1, 1)], HALL.group, sealer)


def forged(wire):
    return wire[:-1] + bytes([wire[-1] ^ 1])


async def offer(node, wires):
    return await Screening(DOMAIN, node).offered(wires, Lane(1))


async def test_each_envelope_of_a_batch_has_its_own_verdict(node):
    secret, plain = sealed(1), Trader(2).sign(HALL.network, buy(1, 1))
    found = await offer(node, [forged(secret), secret, b"junk", plain, forged(plain), secret])
    assert found[1::2] == [admit(wire, DOMAIN) for wire in (secret, plain, secret)]
    faults = [type(fault).__name__ for fault in found[::2]]
    assert faults == ["BadSignature", "MalformedEnvelope", "BadSignature"]


async def test_a_secret_is_computed_once_for_each_key_and_not_for_forgeries(node, agreed):
    sealer = Sealer()
    await offer(node, [sealed(1, sealer), sealed(2, sealer), sealed(3), forged(sealed(4))])
    await offer(node, [sealed(5, sealer)])
    assert agreed == [2]


async def test_a_cached_secret_opens_no_copy_of_a_seal_under_another_sender(node):
    (original,), thief = await offer(node, [sealed(1)]), Trader(2)
    copied = replace(original.transaction, account=thief.address, key=thief.key.public)
    wire = codec.encode(replace(copied, signature=thief.key.sign(copied.signed)))
    assert [fault.code for fault in await offer(node, [wire])] == ["E021"]


async def test_fresh_keys_displace_no_secret_of_a_final_block(node, agreed, monkeypatch):
    monkeypatch.setattr(secret_cache, "SEGMENT_ITEMS_MAX", 2)
    trader, stranger = Sealer(), Sealer()
    final, _ = await offer(node, [sealed(1, trader), sealed(2, stranger)])
    node.release(7, 1, sealed_in([final], ()), EVERYBODY)
    for nonce in range(3, 9):
        await offer(node, [sealed(nonce)])
    agreed.clear()
    await offer(node, [sealed(9, trader)])
    assert agreed == []
    await offer(node, [sealed(10, stranger)])
    assert agreed == [1]


async def test_own_shares_are_kept_only_until_they_are_released(node):
    (admitted,) = await offer(node, [sealed(1)])
    assert node.unchecked([admitted]) == []
    node.release(7, 1, sealed_in([admitted], ()), EVERYBODY)
    assert node.unchecked([admitted]) == [admitted]


def test_receipts_of_a_batch_are_those_that_are_signed_one_by_one():
    taken = [Taken(bytes([number]) * 32, number, 1_000 * number) for number in range(3)]
    singly = [sign_receipt(TRADER.key, HALL.network, *item) for item in taken]
    assert sign_receipts(TRADER.key, HALL.network, taken) == singly
