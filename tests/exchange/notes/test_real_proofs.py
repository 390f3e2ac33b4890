"""Wallets, the prover and the exchange agree: with the true statement, and no verdict handed in."""

import pytest
from msgspec.structs import replace

from outcry.features.notes.lib.drafts import RelayBinding, draft, shield
from outcry.features.notes.lib.keys import SpendingKey
from outcry.features.notes.lib.planning import Payment, Withdrawal, plan
from outcry.features.notes.lib.wallet import Wallet
from outcry.features.notes.types.errors import NoteSpent, ProofWrong
from outcry.primitives.notes.development import development_keys
from outcry.privacy.statements import TRANSACTION
from tests.exchange.pool_world import FEE, STRANGER, TERMS, PoolWorld
from tests.exchange.world import BASE, NETWORK, codes
from tests.privacy.proving import prove

PAYER, PAYEE = (SpendingKey.of(bytes([number]) * 32) for number in (1, 2))


def read(world, key):
    wallet = Wallet(key.viewing)
    wallet.read(world.notes.entries)
    return wallet


def proved(world, key, transfer):
    wallet = read(world, key)
    step = plan(wallet.notes(), transfer, FEE).step
    made = draft(wallet, key, step, RelayBinding(NETWORK, world.bob.address, 100))
    return made.spend(prove(TRANSACTION, made.claim, made.secrets))


@pytest.mark.long
def test_money_is_shielded_paid_and_withdrawn_to_the_last_unit():
    world = PoolWorld(pool=replace(TERMS, keys=development_keys()))
    world.run(world.alice.envelope(shield(PAYER.viewing, BASE, 900)))
    payment = proved(world, PAYER, Payment(BASE, 900 - FEE, PAYEE.address))
    assert codes(world.carry(payment, payment)) == [NoteSpent.code]
    assert world.notes.view().hidden[BASE] == read(world, PAYEE).balances()[BASE] == 900 - FEE
    withdrawal = proved(world, PAYEE, Withdrawal(BASE, 900 - 2 * FEE, STRANGER))
    stolen = replace(withdrawal, recipient=world.bob.address)
    assert codes(world.carry(stolen, withdrawal)) == [ProofWrong.code]
    assert world.exchange.account(STRANGER).balances[BASE] == (900 - 2 * FEE, 0)
    assert world.notes.view().hidden == (0, 0)
