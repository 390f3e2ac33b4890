"""A whole exchange ends: with its orders, stakes, subaccounts and waiting withdrawals."""

from fractions import Fraction

import pytest

from outcry.exchange.types.actions import Transfer, Withdraw
from outcry.exchange.types.subaccounts import subaccount_address
from outcry.primitives.evm.anchors import data_hash
from outcry.primitives.secp256k1 import checksum_address
from outcry.settlement import Exits, publication
from tests.exchange.staking.staking_world import StakingWorld
from tests.exchange.world import BASE, NETWORK, QUOTE, buy, codes, sell
from tests.settlement.guard.bench import GuardedBench

SILENCE_S = 1_000


@pytest.fixture
def bench(evm):
    """A funded vault that pays, and can be stopped, without delay."""
    made = GuardedBench(evm.url, plan={"grace_s": 0}, window_s=0, silence_s=SILENCE_S)
    made.fund()
    return made


class Settled(StakingWorld):
    """An exchange whose deposits are in a vault, and whose rollup blocks its signers commit."""

    def __init__(self, bench):
        self.bench = bench
        super().__init__()

    def deposit(self, entries):
        for entry in entries:
            account = checksum_address(entry.account)
            self.bench.send("deposit", entry.token, entry.units, account)

    def carry_out(self, block):
        self.deposit(self.chain.entries[self.bench.ask("entry_count") :])
        result = super().carry_out(block)
        if result.rollup is not None:
            self.commit(result.rollup, result.root)
        return result

    def commit(self, rollup, state_root):
        parts = publication.parts(rollup.withdrawals, rollup.changes)
        statement = self.bench.statement(
            height=rollup.height,
            state_root=state_root,
            balance_root=rollup.balance_root,
            withdrawal_root=rollup.withdrawal_root,
            entries=rollup.entries,
            accumulator=rollup.accumulator,
            data_hash=data_hash(parts),
            terms=rollup.terms,
        )
        self.bench.send("commit", *self.bench.arguments(statement, parts))


def pay_everybody(world):
    """Let the validators fall silent, and each owner use the emergency exit; the ways they took."""
    bench = world.bench
    bench.advance(SILENCE_S + 1)
    owners = {world.balances.leaf(index)[0] for index in range(len(world.balances))}
    vault, sender = bench.deployment.vault_bytes, bench.sender
    paid = set()
    for owner in sorted(owners | {sender.address}):
        with Exits([bench.endpoints.current], vault, owner) as exits:
            list(exits.follow())
            if exits.standing().is_due:
                assert sender.receipt(sender.submit(vault, exits.standing().stop_data))
            for payment in exits.payments():
                assert sender.receipt(sender.submit(vault, payment.data))
                paid.add(payment.way)
    return paid


def held(bench, address):
    """The exact units of each token that an address has on the chain."""
    return [
        Fraction(token.functions.balanceOf(checksum_address(address)).call(), plan.scale)
        for token, plan in zip(bench.tokens, bench.deployment.tokens, strict=True)
    ]


@pytest.mark.long
def test_when_an_exchange_ends_everything_in_its_vault_is_paid_out(bench):
    world = Settled(bench)
    maker, taker, saver = world.outsiders[:3]
    world.run(maker.authorize())
    assert codes(world.ask(maker, sell(10, 50), buy(2, 70), Transfer(QUOTE, 5_000, 3))) == []
    world.ask(taker, buy(10, 20), Withdraw(BASE, 1_234, taker.address))
    world.begin()
    world.ask(saver, Withdraw(QUOTE, 777, saver.address))  # still waits when everything ends
    # Never consumed, and nobody has a key for that address.
    world.deposit([world.chain.add(subaccount_address(NETWORK, saver.address, 1), QUOTE, 5)])
    assert pay_everybody(world) == {"claim", "exit", "refund"}
    assert held(bench, bench.deployment.vault_bytes) == [0, 0]
