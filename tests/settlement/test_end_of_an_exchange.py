"""A whole exchange ends: with its orders, stakes, subaccounts and waiting withdrawals."""

from fractions import Fraction
from random import Random

import pytest

from outcry.exchange.money import light_rollups
from outcry.exchange.types.actions import Transfer, Withdraw
from outcry.exchange.types.genesis import Token
from outcry.exchange.types.subaccounts import subaccount_address
from outcry.features.amm.types.actions import AddLiquidity, FundReward, RemoveLiquidity, SetCover
from outcry.features.amm.types.terms import DAY_MS
from outcry.primitives.evm.anchors import data_hash
from outcry.primitives.secp256k1 import checksum_address
from outcry.settlement import Exits, publication
from tests.exchange.staking.staking_world import FUNDS, StakingWorld
from tests.exchange.world import BASE, NETWORK, QUOTE, buy, codes, sell
from tests.features.marketplace.rules.world import STAGES, Shop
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


class WithPools(Settled):
    def make_exchange(self, **changes):
        return super().make_exchange(tokens=[Token("BASE", 6, 1), Token("QUOTE", 6, 1)], **changes)


class WithShop(Settled, Shop):
    pass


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


@pytest.mark.long
@pytest.mark.parametrize("blocks", [6, 11])
def test_the_vault_ends_empty_after_light_blocks_and_within_a_full_one(bench, monkeypatch, blocks):
    monkeypatch.setattr(light_rollups, "ALWAYS_FULL_ACCOUNTS_MAX", 1)
    monkeypatch.setattr(light_rollups, "LEAVES_PER_BLOCK_MAX", 2)
    world, rng = Settled(bench), Random(blocks)
    world.begin()
    for block in range(blocks):
        seller, buyer = rng.sample(world.outsiders, 2)
        withdrawal = Withdraw(rng.choice([BASE, QUOTE]), rng.randint(200, 900), buyer.address)
        world.run(
            seller.envelope(sell(10, 5)),
            buyer.envelope(buy(10, 5), withdrawal),
            report=[world.chain.add(rng.randbytes(20), QUOTE, 7)],
            time_ms=world.exchange.time_ms + 1_000,
        )
        if block == 8:
            world.begin()
    last = world.bench.ask("last_rollup")[1]
    assert world.exchange.included_height(last) < last
    assert pay_everybody(world) >= {"claim", "exit"}
    assert held(bench, bench.deployment.vault_bytes) == [0, 0]


@pytest.mark.long
def test_providers_and_sponsors_get_what_they_had_in_a_pool_and_the_vault_ends_empty(bench):
    world = WithPools(bench)
    wide, narrow, sponsor, taker = world.outsiders
    world.run(sponsor.authorize())
    for trader, *actions in (
        (sponsor, SetCover(0, 9_000), FundReward(0, BASE, 8_000, 1)),
        (wide, AddLiquidity(0, -12_000, 12_000, 30_000, 30_000, 5, 5, wants_cover=True)),
        (narrow, AddLiquidity(0, -600, 1_200, 20_000, 20_000, 5, 5)),
    ):
        assert codes(world.ask(trader, *actions)) == []
    world.begin()
    world.ask(taker, buy(9, 900), sell(1, 200))
    world.begin(after_ms=DAY_MS // 4)
    assert pay_everybody(world) == {"exit"}
    assert held(bench, bench.deployment.vault_bytes) == [0, 0]
    assert held(bench, sponsor.address) == [FUNDS - 2_001, FUNDS]  # a quarter has flowed

    removals = wide.envelope(RemoveLiquidity(1)), narrow.envelope(RemoveLiquidity(2))
    world.run(*removals, time_ms=world.exchange.time_ms)  # as if the network had gone on
    for provider in (wide, narrow):
        removed = [world.balance(provider, token)[0] for token in (BASE, QUOTE)]
        assert held(bench, provider.address) == removed != [FUNDS, FUNDS]


@pytest.mark.long
def test_an_escrow_in_any_state_leaves_the_vault_with_buyer_or_seller_or_half_each(bench):
    world = WithShop(bench)
    for place, stage in reversed(list(enumerate(STAGES))):
        world.do(world.seller, world.offer(1, shipping=[2 * 3**place]))  # no two sums are alike
        world.reach(stage)
    world.begin()
    assert pay_everybody(world) == {"exit"}
    assert held(bench, bench.deployment.vault_bytes) == [0, 0]
    shipped, disputes = 10_018, 10_054 + 10_162 + 10_486 + 11_458
    gains = [held(bench, one.address)[QUOTE] - FUNDS for one in (world.seller, world.buyer)]
    assert gains == [shipped + disputes // 2, -shipped - disputes // 2]
    assert held(bench, world.first.address) == [FUNDS, FUNDS]
