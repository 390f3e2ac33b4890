"""One order on real validators, from the deposit to the withdrawal."""

import pytest
import trio

from outcry.client import Trader, Wallet

MARKET = "XOM-USD"
DEADLINE_S = 120


@pytest.mark.smoke
@pytest.mark.usefixtures("two_processes")
async def test_what_a_sale_brings_is_paid_on_the_chain(outcry_clusters):
    state = outcry_clusters(validators=2, traders=2, insurance_usd=0).state
    seller, buyer = (
        Trader.connect(node.api, Wallet.from_hex(trader.evm_secret), evm=state.evm)
        for node, trader in zip(state.nodes, state.traders, strict=True)
    )
    with trio.fail_after(DEADLINE_S):
        async with seller as alice, buyer as bob:
            for trader, token in ((alice, "XOM"), (bob, "USD")):
                await trader.wait_credited(await trader.deposit(token, "100"))
                await trader.confirm(await trader.authorize())
            await alice.confirm(await alice.sell(MARKET, "10", "2"))
            await bob.confirm(await bob.buy(MARKET, "10", "2"))
            while await alice.orders(MARKET):  # her node may be a block behind his
                await trio.sleep(0.1)
            before = await alice.chain.token_balance(1)
            await alice.confirm(await alice.withdraw("USD", "19"))
            while await alice.chain.token_balance(1) == before:
                await trio.sleep(0.2)
            assert await alice.chain.token_balance(1) - before == 19 * 10**6
