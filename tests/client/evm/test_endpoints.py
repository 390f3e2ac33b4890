"""Several EVM endpoints answer as one, and none of their keys is told."""

import logging

import httpx
import pytest
import trio

from outcry.client import Chain, ChainRefused, ChainUnreachable, Wallet, WrongChain
from outcry.client.evm.logs import newest_log
from outcry.client.evm.rpc import Rpc
from outcry.primitives.secp256k1 import checksum_address
from tests.client.nobody import NOBODY
from tests.providers import Busy, FewLogs, provider

KEY = "s3cretKeyOfMine"
HEAD = "eth_blockNumber"
CHAIN_ID = 31_337


@pytest.fixture
async def rpc():
    """A maker of clients for some endpoints."""
    made = []

    def make(*urls, chain_id=CHAIN_ID):
        made.append(Rpc(urls, chain_id))
        return made[-1]

    yield make
    for one in made:
        await one.aclose()


@pytest.mark.parametrize("status", [200, 429, 502, 503])
async def test_the_next_endpoint_answers_for_one_that_is_busy(bank, rpc, status):
    with provider(bank.url, Busy(HEAD, times=9, status=status, retry_after="60")) as url:
        asked = rpc(url, bank.url)
        with trio.fail_after(5):
            assert int(await asked.call(HEAD), 16) > 0


async def test_a_pause_that_an_endpoint_asks_for_is_kept(bank, rpc):
    manners = Busy(HEAD, status=429, retry_after="1")
    with provider(bank.url, manners) as url:
        asked, begun = rpc(url), trio.current_time()
        await asked.call(HEAD)
        assert trio.current_time() - begun >= 1
        assert manners.asked[HEAD] == 2


async def test_a_busy_endpoint_is_asked_again_if_its_pause_is_over_already(bank, rpc, monkeypatch):
    monkeypatch.setattr("outcry.client.evm.rpc.BUSY_PAUSE_S_MAX", 0)
    with provider(bank.url, Busy(HEAD, times=3, status=429)) as url:
        assert int(await rpc(url).call(HEAD), 16) > 0


@pytest.mark.parametrize(
    ("wanted", "told"), [("600", 600), ("Fri, 31 Dec 2100 23:59:59 GMT", 3_600)]
)
async def test_a_pause_that_is_too_long_is_told_at_once(bank, rpc, wanted, told):
    with provider(bank.url, Busy(HEAD, status=429, retry_after=wanted)) as url:
        asked = rpc(url)
        with trio.fail_after(5):
            with pytest.raises(ChainUnreachable, match=f"asked again in {told} s"):
                await asked.call(HEAD)
            with pytest.raises(ChainUnreachable, match="asked again in"):
                await asked.call(HEAD)


async def test_an_endpoint_of_another_chain_is_passed_over(bank, rpc):
    asked = rpc(NOBODY, bank.url, chain_id=1)
    with pytest.raises(WrongChain):
        await asked.call(HEAD)


async def test_what_one_endpoint_refuses_another_may_answer(bank, rpc):
    closed = Busy("eth_getLogs", times=9, code=-32601, message="method is not in your plan")
    with provider(bank.url, closed) as url:
        found = await rpc(url, bank.url).call("eth_getLogs", {"fromBlock": "0x0"})
        assert isinstance(found, list)
        with pytest.raises(ChainRefused, match="is not in your plan"):
            await rpc(url).call("eth_getLogs", {"fromBlock": "0x0"})


@pytest.mark.parametrize(
    "manners",
    [
        FewLogs(blocks=10, status=400, code=-32600),
        FewLogs(blocks=3, status=413, code=-32614),
        FewLogs(blocks=2_000),
        FewLogs(logs=1),
    ],
)
@pytest.mark.long
async def test_a_log_is_found_however_few_an_endpoint_gives_at_once(bank, funded, rpc, manners):
    async with Chain.connect([bank.url], funded(), bank.genesis) as chain:
        made = await chain.deposit(0, 5)
        await chain.deposit(0, 6)
        for _ in range(70):
            await chain._rpc.call("evm_mine")
        where = {
            "address": checksum_address(bank.genesis.vault),
            "topics": [None, f"0x{made.entry:064x}"],
        }
        last = await chain.block_number()
    with provider(bank.url, manners) as url:
        found = await newest_log(rpc(url), where, bank.genesis.vault_block, last)
    assert int(found["blockNumber"], 16) == made.block


@pytest.mark.parametrize("place", ["path", "query", "user"])
async def test_the_key_in_an_address_is_told_nowhere(bank, caplog, place):
    caplog.set_level(logging.DEBUG)
    manners = Busy(HEAD, times=9, code=-32000, message=f"project {KEY} has no access")
    with provider(bank.url, manners) as url:
        host = url.removeprefix("http://")
        secret = {
            "path": f"{url}/v3/{KEY}",
            "query": f"{url}?apikey={KEY}",
            "user": f"http://user:{KEY}@{host}",
        }[place]
        with pytest.raises(ChainRefused) as refused:
            async with Chain.connect([secret], Wallet.create(), bank.genesis):
                pass
    with pytest.raises(ChainUnreachable, match=host) as away:
        async with Chain.connect([secret], Wallet.create(), bank.genesis):
            pass
    assert "has no access" in refused.value.sentence
    for text in (caplog.text, repr(refused.value), repr(away.value)):
        assert KEY not in text
    assert "127.0.0.1" in caplog.text


async def test_what_is_no_address_is_said_without_it(bank):
    with pytest.raises(ChainUnreachable) as away:
        async with Chain.connect([f"http://user:{KEY}"], Wallet.create(), bank.genesis):
            pass
    assert KEY not in repr(away.value)


def test_httpx_is_what_writes_addresses_into_its_log(caplog):
    caplog.set_level(logging.INFO)
    with httpx.Client(transport=httpx.MockTransport(lambda _: httpx.Response(200))) as http:
        http.get(f"http://127.0.0.1/{KEY}")
    assert KEY in caplog.text, "otherwise the filter is not needed any more"
