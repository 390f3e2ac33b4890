"""Rotation, rebalancing, recovery, and the payments that would link addresses."""

import re

import pytest
import trio
from hypothesis import given
from hypothesis import strategies as st

from outcry.routing.chain import from_hex, to_hex
from outcry.routing.faults import BalanceTooLow, LimitExceeded
from outcry.routing.intent import Intent
from outcry.routing.settings import SwapLimits, WalletSettings
from outcry.routing.wallets.addresses import STEALTH_KEYS_CONTRACT
from outcry.routing.wallets.faults import (
    ForeignAddress,
    InvalidTransfer,
    NoShieldedFunding,
    WouldLink,
)
from outcry.routing.wallets.keys import DerivedKeys
from outcry.routing.wallets.treasury import Treasury, levelling
from tests.conftest import EXTRAS
from tests.routing.wallets.network import swap_now

on_anvil = pytest.mark.extras("anvil")
STRANGER = b"\x77" * 20


def funded(world, routing, *dollars):
    owners = routing.wallets.addresses.rotating()
    for owner, amount in zip(owners, dollars, strict=True):
        world.fund(owner, USD=amount, GAS=1)
    return owners


async def payer_of(routing, label):
    swap = await swap_now(routing, Intent(10, "USD", "ETH", protection="basic", label=label))
    return swap.fills[0].account


@on_anvil
async def test_each_slice_takes_the_next_address_that_has_the_money(world):
    intent = Intent(30, "USD", "ETH", protection="basic", strategy="twap", slices=3)
    async with world.routing(wallets=WalletSettings(addresses=3)) as routing:
        first, _, third = funded(world, routing, 100, 5, 100)
        swap = await swap_now(routing, intent)
    assert [fill.account for fill in swap.fills] == [first, third, first]


@on_anvil
async def test_each_strategy_keeps_its_own_address(world):
    async with world.routing(wallets=WalletSettings(addresses=2, rotation="strategy")) as routing:
        first, second = funded(world, routing, 100, 100)
        assert [await payer_of(routing, label) for label in "abb"] == [first, second, second]


@on_anvil
async def test_each_day_has_another_address(world):
    world.advance(86_400 - world.time_s() % 86_400 + 60)
    async with world.routing(wallets=WalletSettings(addresses=2, rotation="day")) as routing:
        funded(world, routing, 100, 100)
        today = await payer_of(routing, "a")
        assert await payer_of(routing, "b") == today
        world.advance(86_400)
        assert await payer_of(routing, "a") != today


@on_anvil
async def test_the_commands_that_a_refusal_names_make_the_swap_possible(world):
    intent = Intent(100, "USD", "ETH", protection="enhanced", strategy="twap", slices=3)
    async with world.routing(wallets=WalletSettings(addresses=2)) as routing:
        with pytest.raises(BalanceTooLow) as refusal:
            await swap_now(routing, intent)
        treasury = Treasury(routing)
        for symbol, each in re.findall(r"wallet rebalance (\w+) --each (\S+)", str(refusal.value)):
            token = routing.tokens.find(symbol)
            for transfer in await treasury.plan_rebalance(token, token.units(each)):
                await treasury.send(transfer)
        assert (await swap_now(routing, intent)).state == "filled"


@given(st.lists(st.integers(0, 10**20), min_size=1, max_size=9), st.integers(9, 10**19))
def test_levelling_takes_fewer_transfers_than_there_are_addresses(held, tolerance):
    excess = {bytes([n]): units - sum(held) // len(held) for n, units in enumerate(held)}
    moves = list(levelling(excess, tolerance))
    for sender, receiver, units in moves:
        excess[sender] -= units
        excess[receiver] += units
    assert len(moves) < len(held)
    assert max(map(abs, excess.values())) <= tolerance


@on_anvil
async def test_a_payment_that_was_killed_after_its_block_is_not_made_again(world, monkeypatch):
    async def pay(routing):
        treasury, usd = Treasury(routing), routing.tokens.find("USD")
        await treasury.send(await treasury.plan_payment(world.alice.account, STRANGER, usd, 5))

    async def killed_once_paid(*_):
        if world.balance(STRANGER, "USD"):
            program.cancel()

    with trio.CancelScope() as program:
        async with world.routing() as routing:
            monkeypatch.setattr(routing.outbox.finality, "outcome", killed_once_paid)
            await pay(routing)
    async with world.routing() as routing:
        await pay(routing)
        assert world.balance(STRANGER, "USD") == 5
        await pay(routing)
        assert world.balance(STRANGER, "USD") == 10


@on_anvil
async def test_recovery_finds_addresses_with_tokens_only_and_gaps_between_them(world):
    keys = DerivedKeys(world.alice.evm.secret, world.chain_id)
    owners = [keys.rotating(40), keys.rotating(199), keys.stealth(30), keys.stealth(70)]
    for owner in owners:
        world.mint(owner.address, "BTC", 7)
    async with world.routing() as routing:
        head, btc = await routing.chain.head(), routing.tokens.find("BTC")
        await routing.wallets.search([btc], head)
        found = await routing.wallets.balances([btc], head)
        assert routing.wallets.signer(owners[-1].address).address == owners[-1].address
    assert [at for at, held in found.items() if held[btc] == 7] == [one.address for one in owners]


@pytest.mark.extras("anvil", "venues")
async def test_a_stealth_address_meets_neither_its_sender_nor_a_registered_address(world):
    """With the real registry of ERC-6538."""
    codes = EXTRAS["venues"] / "@scopelift/stealth-address-sdk/dist/config/bytecode.js"
    registry = world.deploy(from_hex(re.findall(r"6538_BYTECODE = '(\w+)", codes.read_text())[0]))
    code = world.rpc("eth_getCode", to_hex(registry), "latest")
    world.rpc("anvil_setCode", to_hex(STEALTH_KEYS_CONTRACT), code)
    world.send(
        STEALTH_KEYS_CONTRACT,
        "registerKeys(uint256,bytes)",
        1,
        b"keys",
        sender=(known := world.wallet()),
    )
    async with world.routing() as routing:
        keys, treasury, main = (
            routing.wallets.addresses.keys,
            Treasury(routing),
            world.alice.account,
        )
        usd, stealth = routing.tokens.find("USD"), keys.stealth(0).address
        world.fund(stealth, USD=5, GAS=1)
        for to in main, known.account, keys.rotating(9).address, keys.stealth(1).address:
            with pytest.raises(WouldLink):
                await treasury.plan_payment(stealth, to, usd)
            with pytest.raises(WouldLink):
                await swap_now(routing, Intent(5, "USD", "ETH", protection="maximum", receiver=to))
        with pytest.raises(WouldLink):
            await treasury.plan_payment(main, stealth, routing.wallets.coin, 10**15)
        with pytest.raises(WouldLink):
            await swap_now(routing, Intent(5, "USD", "GAS", receiver=stealth))
        await treasury.send(await treasury.plan_payment(stealth, STRANGER, usd))
    assert world.balance(STRANGER, "USD") == 5 * 10**6


@on_anvil
async def test_impossible_transfers_and_swaps_are_refused_before_signing(world):
    main = world.alice.account
    async with world.routing(limits=SwapLimits(receivers=(to_hex(STRANGER),))) as routing:
        treasury, usd = Treasury(routing), routing.tokens.find("USD")
        world.fund(gasless := routing.wallets.addresses.rotating()[0], USD=1)
        for sender, receiver, units, fault in [
            (STRANGER, main, 1, ForeignAddress),
            (main, main, 1, InvalidTransfer),
            (main, bytes(20), 1, InvalidTransfer),
            (main, usd.address, 1, InvalidTransfer),
            (main, b"\x78" * 20, 1, LimitExceeded),
            (main, STRANGER, 10**30, BalanceTooLow),
            (gasless, main, 1, BalanceTooLow),
        ]:
            with pytest.raises(fault):
                await treasury.plan_payment(sender, receiver, usd, units)
        with pytest.raises(NoShieldedFunding, match="--node"):
            await swap_now(routing, Intent(5, "USD", "ETH", protection="maximum"))
