"""Validating through the SDK: a stake is checked before anything is signed, views are typed."""

from collections.abc import Iterator

import pytest
import trio

from outcry import client
from outcry.exchange.types.faults import InsufficientFunds, NoStaking
from outcry.features.staking.types.errors import StakeTooSmall
from outcry.node.keys import NodeKeys, create_keys
from tests.node.api.api_served import Living, living, served
from tests.node.api.api_world import STAKE_MIN
from tests.node.api.api_world import Trader as Owner

ROUNDS_MAX = 400
PAUSE_S = 0.05


@pytest.fixture(scope="module")
def network(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Living]:
    with living(tmp_path_factory.mktemp("living")) as found:
        yield found


def wallet(number: int) -> client.Wallet:
    return client.Wallet.from_hex((bytes([number]) * 32).hex())


def proven(trader: client.Trader, keys: NodeKeys, name: str) -> client.ValidatorKeys:
    return keys.prove(trader.network, trader.wallet.account, name, "")


async def reached(trader: client.Viewer, name: str, status: str) -> None:
    for _ in range(ROUNDS_MAX):
        if (await trader.validators.get(name)).status == status:
            return
        await trio.sleep(PAUSE_S)
    raise AssertionError(f"{name} never was {status}: {await trader.validators.get(name)}")


async def test_a_validator_joins_grows_rotates_and_leaves(network: Living) -> None:
    keys, following = create_keys(), create_keys()
    await trio.to_thread.run_sync(network.fund, Owner(61), 4 * STAKE_MIN)
    for item in (keys, following):
        network.token.run_sync_soon(network.world.add_keys, item.signing())
    async with client.Trader.connect(network.url, wallet(61)) as trader:
        sent = await trader.validators.authorize_staking()
        assert sent is not None
        await trader.wait_executed(sent.id)
        assert await trader.validators.authorize_staking() is None
        known = (await trader.account(trader.wallet.account)).key(trader.wallet.trading.public)
        assert known is not None
        assert known.scope & client.Scope.STAKE

        sent = await trader.validators.join(proven(trader, keys, "ada"), "2000")
        trader.check_actions(await trader.wait_executed(sent.id))
        assert (await trader.account(trader.wallet.account)).bonded == 2 * STAKE_MIN
        sent = await trader.validators.top_up("0.5")
        trader.check_actions(await trader.wait_executed(sent.id))
        await reached(trader, "ada", "voting")
        found = await trader.validators()
        mine = found.find("0x" + trader.wallet.account.hex())
        assert mine == found.find("ada")
        assert mine is not None
        assert mine.stake == 2 * STAKE_MIN + STAKE_MIN // 2_000

        changed = NodeKeys(**{**vars(following), "evm": keys.evm})
        with network.holding_epochs():
            sent = await trader.validators.rotate_keys(proven(trader, changed, "ada"))
            trader.check_actions(await trader.wait_executed(sent.id))
            pending = (await trader.validators.get("ada")).keys_next
            assert pending is not None
            assert pending.consensus == "0x" + following.signing().public.hex()

            sent = await trader.validators.unjail()
            with pytest.raises(client.RefusedByNode) as refused:
                trader.check_actions(await trader.wait_executed(sent.id))
            assert refused.value.code == "E228"
            assert "not in jail" in refused.value.sentence

            sent = await trader.validators.leave()
            trader.check_actions(await trader.wait_executed(sent.id))
            assert (await trader.validators.get("ada")).status == "leaving"


async def test_a_stake_is_refused_before_anything_is_signed(network: Living) -> None:
    await trio.to_thread.run_sync(network.fund, Owner(62), 3 * STAKE_MIN)
    async with client.Trader.connect(network.url, wallet(62)) as trader:
        keys = proven(trader, create_keys(), "bea")
        with pytest.raises(StakeTooSmall, match="999 ETH is too small: a validator needs 1"):
            await trader.validators.join(keys, "999")
        with pytest.raises(InsufficientFunds, match="3000 ETH are free"):
            await trader.validators.join(keys, "3000.5")
        with pytest.raises(client.AmountOffGrid):
            await trader.validators.join(keys, "1000.000000001")
        with pytest.raises(InsufficientFunds):
            await trader.validators.top_up("4000")
        assert await trader.validators.check_stake("3000") == 3 * STAKE_MIN
        assert trader.statistics().envelopes_sent == 0
    async with client.Trader.connect(network.url, wallet(63)) as stranger:
        with pytest.raises(client.RefusedByNode) as refused:
            await stranger.validators.check_stake("2000")
        assert refused.value.code == "E108"


async def test_a_key_without_the_scope_may_not_stake(network: Living) -> None:
    await trio.to_thread.run_sync(network.fund, Owner(64), 3 * STAKE_MIN)
    async with client.Trader.connect(network.url, wallet(64)) as trader:
        await trader.wait_executed((await trader.authorize(client.Scope.TRADE)).id)
        with pytest.raises(client.RefusedByNode) as refused:
            await trader.validators.join(proven(trader, create_keys(), "cid"), "2000")
        assert refused.value.code == "E109"
        sent = await trader.validators.authorize_staking()
        assert sent is not None
        await trader.wait_executed(sent.id)
        known = (await trader.account(trader.wallet.account)).key(trader.wallet.trading.public)
        assert known is not None
        assert known.scope == client.Scope.TRADE | client.Scope.STAKE


async def test_scores_and_proofs_are_read_without_a_wallet(network: Living) -> None:
    async with client.Viewer.connect(network.url) as viewer:
        for _ in range(ROUNDS_MAX):
            found = await viewer.validators.score("v0")
            if found.closed:
                break
            await trio.sleep(PAUSE_S)
        assert 0 < found.quality <= client.SCORE_PARTS
        assert found.duties[0].name == "vote"
        again = await viewer.validators.score(found.operator, found.epoch)
        assert again == found
        assert await viewer.validators.evidence() == []
        for who in ("nobody", "a/b?c#d", "%", "\N{PILE OF POO}"):
            with pytest.raises(client.RefusedByNode):
                await viewer.validators.score(who)
        with pytest.raises(client.RefusedByNode) as refused:
            await viewer.validators.score("v0", 2**62)
        assert refused.value.code == "E471"


def test_a_network_without_staking_is_told_from_one_with(tmp_path_factory) -> None:
    with served(tmp_path_factory.mktemp("plain"), staked=False) as plain:

        async def look() -> None:
            async with client.Trader.connect(plain.url, wallet(1)) as trader:
                with pytest.raises(client.RefusedByNode) as refused:
                    await trader.validators()
                assert refused.value.code == NoStaking.code
                for act in (
                    trader.validators.leave,
                    trader.validators.unjail,
                    trader.validators.authorize_staking,
                ):
                    with pytest.raises(NoStaking):
                        await act()
                with pytest.raises(NoStaking):
                    await trader.validators.join(proven(trader, create_keys(), "dot"), "1")

        trio.run(look)


async def test_orders_are_sealed_to_a_validator_that_has_joined(network: Living) -> None:
    keys = create_keys()
    await trio.to_thread.run_sync(network.fund, Owner(62), 4 * STAKE_MIN)
    network.token.run_sync_soon(network.world.add_keys, keys.signing())
    async with client.Trader.connect(network.url, wallet(62)) as trader:
        sent = await trader.validators.authorize_staking()
        assert sent is not None
        await trader.wait_executed(sent.id)
        sent = await trader.validators.join(proven(trader, keys, "bea"), "2000")
        trader.check_actions(await trader.wait_executed(sent.id))
        await reached(trader, "bea", "voting")
    async with client.Viewer.connect(network.url) as viewer:
        assert keys.public("bea", 1).sealing in (await viewer.seal_group()).keys
