"""Every validator dies, for good, and everybody gets his money: what the whole network promises."""

import json
import os
import subprocess
import sys
from contextlib import closing

import pytest
import trio

from outcry.client import Trader, Wallet
from outcry.settlement import Chain, Exits, TransactionReverted, dev_key

pytestmark = pytest.mark.cluster

MARKET, TOKENS = "XOM-USD", ("XOM", "USD", "ETH", "BTC")
SILENCE_S = 5  # nobody stops the vault before the test does, however rare rollup blocks are
EPOCH_MS = 10_000
COMMAND_S = 120


@pytest.fixture
def cluster(outcry_clusters):
    times = {"epoch_ms": EPOCH_MS, "silence_s": SILENCE_S, "deadline_s": SILENCE_S}
    return outcry_clusters(validators=1, traders=3, pays_out=False, **times)


async def done(trader, sent):
    trader.check_actions(await trader.wait_executed(sent.id))


async def trade(alice, bob, carol_key):
    """Deposits, trades, orders that rest, a subaccount, private notes, and a withdrawal that nobody
    claims."""
    for trader, token in ((alice, "XOM"), (bob, "USD")):
        await trader.wait_credited(await trader.deposit(token, "1000"))
        await done(trader, await trader.authorize())
    await done(alice, await alice.sell(MARKET, "50", "1.20"))
    await done(bob, await bob.buy(MARKET, "20", "1.20"))
    await done(bob, await bob.buy(MARKET, "100", "0.90"))
    await done(bob, await bob.transfer("USD", "150", 2))
    await pay_privately(alice, bob, carol_key)
    await done(bob, await bob.withdraw("USD", "40"))
    with trio.fail_after(COMMAND_S):
        while not [item for item in await bob.withdrawals() if item.state == "payable"]:
            await trio.sleep(0.1)


async def pay_privately(alice, bob, carol_key):
    """Notes of two tokens, spent ones among them; Carol has no account, and is away."""
    await done(alice, await alice.shield("XOM", "200"))
    await done(bob, await bob.shield("USD", "300"))
    carol = bob.notes.wallet(carol_key).address
    bobs = bob.notes.wallet(bob.wallet)
    await bobs.pay("USD", "120", carol)
    await bobs.withdraw("USD", "30", alice.wallet.account)


async def units_in_notes(viewer, key):
    """By token."""
    held = {item.token: item.units for item in await viewer.notes.wallet(key).balances()}
    return [held.get(token, 0) for token in range(len(TOKENS))]


async def units_owned(trader):
    """What an owner has in accounts and notes, and can claim, by token."""
    sums = await units_in_notes(trader, trader.wallet)
    for account in await trader.accounts():
        for item in account.balances:
            sums[item.token] += item.free + item.reserved
    for item in await trader.withdrawals():
        sums[item.token] += item.units
    return sums


def run_exit(cluster, directory, secret):
    """What `outcry exit` says to the owner of this key."""
    wallet = directory / f"{secret[-8:]}.json"
    if not wallet.exists():
        Wallet.from_hex(secret).save(wallet, "secret", light=True)
    place = ["--evm", cluster.state.evm, "--vault", cluster.state.vault, "--wallet", str(wallet)]
    ran = subprocess.run(
        [sys.executable, "-m", "outcry.cli.main", "exit", "--dust", "--json", *place],
        env=os.environ | {"OUTCRY_PASSPHRASE": "secret"},
        capture_output=True,
        text=True,
        timeout=COMMAND_S,
        check=False,
    )
    assert ran.returncode == 0, ran.stderr
    return json.loads(ran.stdout)


async def test_when_all_validators_are_dead_everybody_takes_his_money_out(cluster, tmp_path):
    state = cluster.state
    secrets = [trader.evm_secret for trader in state.traders]
    alice_key, bob_key, carol_key = map(Wallet.from_hex, secrets)
    async with (
        Trader.connect(cluster.node("v0").api, alice_key, evm=state.evm) as alice,
        Trader.connect(cluster.node("v0").api, bob_key, evm=state.evm) as bob,
    ):
        await trade(alice, bob, carol_key)
        owned = [await units_owned(alice), await units_owned(bob)]
        owned.append(await units_in_notes(bob, carol_key))
        assert owned[2][1] > 0
        await done(alice, await alice.withdraw("XOM", "7"))  # too late for any rollup block
    for node in state.nodes:
        cluster.kill(node.name)

    vault = bytes.fromhex(state.vault[2:])
    with Exits([state.evm], vault) as exits:
        deployment = exits.deployment
        list(exits.follow())
        owners = {exits.balances.leaf(index)[0] for index in range(len(exits.balances))}
    keys = (alice_key, bob_key, carol_key)
    with closing(Chain([state.evm], deployment, key=carol_key.evm.secret)) as chain:

        async def outside(account):
            return [
                await chain.token_balance(token, account) // deployment.tokens[token].scale
                for token in range(len(TOKENS))
            ]

        before = [await outside(key.account) for key in keys]
        await chain.approve(1, 25)
        await chain.deposit(1, 25, carol_key.account)  # nobody is left who could credit it
        with Exits([state.evm], vault) as exits:
            list(exits.follow())
            while not exits.standing().is_due:  # the chain's clock runs ahead when it is busy
                await trio.sleep(0.5)
        told = [run_exit(cluster, tmp_path, secret) for secret in secrets]
        assert all(item["stopped"] for item in told)
        assert all(row["tx"] for item in told for row in item["payments"])
        after = [await outside(key.account) for key in keys]
        gained = [
            [new - old for new, old in zip(*both, strict=True)]
            for both in zip(after, before, strict=True)
        ]
        assert gained == owned
        assert [run_exit(cluster, tmp_path, secret)["payments"] for secret in secrets] == [[]] * 3

    # Operators, and whoever has the fees: anybody may send what has them paid.
    with closing(Chain([state.evm], deployment, key=dev_key(0))) as chain:
        for owner in sorted(owners):
            with Exits([state.evm], vault, owner) as exits:
                list(exits.follow())
                for payment in exits.payments():
                    await chain.send(payment.data)
                    with pytest.raises(TransactionReverted, match="already"):
                        await chain.send(payment.data)
        assert not any([await chain.token_balance(token, vault) for token in range(len(TOKENS))])
