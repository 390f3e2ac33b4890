"""Swaps at the protection maximum, through the shielded pool of a real node."""

import shutil
from unittest.mock import AsyncMock, patch

import pytest
from coincurve import PublicKey

from outcry.features.notes.lib.association import AssociationSet
from outcry.primitives.evm.anchors import keccak, word
from outcry.routing.chain import decoded
from outcry.routing.faults import BalanceTooLow
from outcry.routing.intent import Intent
from outcry.routing.wallets import shielded
from outcry.routing.wallets.faults import TransferOpen
from outcry.routing.wallets.treasury import Treasury
from outcry.settlement import Chain
from tests.routing.wallets.network import node_on, shield, swap_now, with_pool

pytestmark = pytest.mark.extras("anvil")

INTENT = Intent(100, "USD", "ETH", protection="maximum")
STRANGER = b"\x77" * 20


class Killed(BaseException):
    """The program ends here."""


async def killed_after(routing, owner, name):
    """Begin or resume a swap, and end it when a method has done its work."""
    work = getattr(owner, name)

    async def last(*given, **named):
        await work(*given, **named)
        raise Killed

    setattr(owner, name, last)
    begun = [swap.id for swap in routing.swaps() if swap.state == "open"]
    with pytest.raises(Killed):
        await (routing.resume(*begun) if begun else swap_now(routing, INTENT))


async def test_tokens_and_gas_come_from_the_pool_and_can_be_accounted_for(world):
    with node_on(world):
        await shield(world, world.alice, USD=1_000, GAS=1)
        async with with_pool(world) as routing:
            chain, notes, main = routing.chain, routing.trader.notes, world.alice.account
            before = await chain.head()
            [fill] = (await swap_now(routing, INTENT)).fills
            head = await chain.head()
            assert world.balance(fill.account, "ETH") == fill.bought > 0
            assert await chain.nonce(head, main) == await chain.nonce(before, main)

            own = routing.wallets.stealth.pool.notes
            gas, dollars, *_ = await notes.wallet(own.viewing_key).history()
            assert gas.account == dollars.account == fill.account
            honest = AssociationSet([main, STRANGER])
            await notes.check_origin(await own.show_origin(dollars.entry, honest), honest)

            [log] = await chain.logs({"address": world.settings.announcer}, 0, head.number)
            ephemeral, tag = decoded("bytes,bytes", log.data)
            keys = routing.wallets.addresses.keys
            shared = keccak(PublicKey(ephemeral).multiply(keys.viewing.secret).format())
            found = keccak(keys.spending.public_key.add(shared).format(compressed=False)[1:])[12:]
            assert (found, word(found), shared[:1]) == (fill.account, log.topics[2], tag)


@pytest.mark.usefixtures("quick_proofs")
async def test_kills_and_a_retried_slice_fund_one_address_once(world):
    def restore_price(swap):
        if swap.code == "E564" and moves:
            world.move_price("ETH", moves.pop())

    with node_on(world):
        await shield(world, world.alice, USD=1_000, GAS=1)
        for _ in "USD", "GAS":
            async with with_pool(world) as routing:
                await killed_after(routing, routing.wallets.stealth.pool.notes, "withdraw")
        async with with_pool(world) as routing:
            await killed_after(routing, routing.wallets.stealth.pool, "_withdraw")
        world.move_price("ETH", 2)
        moves = [-2]
        async with with_pool(world, retry_s=0.05) as routing:
            swap = await routing.resume(routing.swaps()[0].id, progress=restore_price)
            drawn = await routing.wallets.stealth.pool.withdrawals()
    assert (swap.state, swap.attempts) == ("filled", 2)
    assert [one.account for one in drawn] == [swap.fills[0].account] * 2
    assert world.balance(swap.fills[0].account, "USD") == 0


@pytest.mark.usefixtures("quick_proofs")
async def test_the_phrase_alone_brings_back_money_that_was_under_way(world):
    with node_on(world):
        await shield(world, world.alice, USD=1_000, GAS=1)
        async with with_pool(world) as routing:
            await killed_after(routing, routing.wallets.stealth.pool.notes, "withdraw")
            usd, stealth = routing.tokens.find("USD"), [*routing.wallets.addresses.known()][-1]
            with pytest.raises(TransferOpen, match="outcry swap stop"):
                await Treasury(routing).shield(stealth, usd)
        shutil.rmtree(world.folder / "records")
        async with with_pool(world) as routing:
            wallets, head = routing.wallets, await routing.chain.head()
            await wallets.stealth.find_funded()
            assert (await wallets.under_way([usd], head))[stealth] == {usd: usd.units(100)}
            await Treasury(routing).shield(stealth, usd)
            held = {one.symbol: one.units for one in await wallets.stealth.pool.notes.balances()}
            assert held["USD"] == usd.units("999.96")  # a proof, its relayer, a payout, a shielding
            assert (await swap_now(routing, INTENT)).fills[0].account != stealth


@pytest.mark.usefixtures("quick_proofs")
async def test_on_a_devnet_the_next_swap_uses_what_a_stopped_one_has_drawn(world):
    with node_on(world, takes_coin=False):
        await shield(world, world.alice, USD=150)
        async with with_pool(world) as routing:
            await killed_after(routing, routing.wallets.stealth.pool.notes, "withdraw")
        async with with_pool(world) as routing:
            assert (await routing.stop(routing.swaps()[0].id)).state == "stopped"
            assert (await swap_now(routing, INTENT)).state == "filled"
            with pytest.raises(BalanceTooLow, match="outcry private shield AMOUNT USD"):
                await swap_now(routing, INTENT)


@pytest.mark.long
@pytest.mark.usefixtures("quick_proofs")
async def test_an_address_claims_what_validators_have_not_paid_out(world, monkeypatch):
    monkeypatch.setattr(shielded, "CLAIM_AFTER_S", 0)
    with node_on(world, takes_coin=False), patch.object(Chain, "pay_out", AsyncMock()):
        await shield(world, world.alice, USD=150)
        async with with_pool(world) as routing:
            await killed_after(routing, routing.wallets.stealth.pool, "_withdraw")
        async with with_pool(world) as routing:
            await routing.stop(routing.swaps()[0].id)
            usd, stealth = routing.tokens.find("USD"), [*routing.wallets.addresses.known()][-1]
            treasury = Treasury(routing)
            await treasury.send(await treasury.plan_payment(stealth, STRANGER, usd))
    assert world.balance(STRANGER, "USD") == usd.units(100)
