"""Several EVM endpoints answer as one, and none of their keys is told."""

import logging

import httpx
import pytest

from outcry.client import Chain, ChainRefused, ChainUnreachable, Wallet
from outcry.client.evm.logs import newest_log
from outcry.client.evm.rpc import Rpc
from outcry.primitives.secp256k1 import checksum_address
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


@pytest.mark.long
async def test_a_log_is_found_however_few_an_endpoint_gives_at_once(bank, funded, rpc):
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
    for manners in (
        FewLogs(blocks=10, status=400, code=-32600),
        FewLogs(blocks=3, status=413, code=-32614),
        FewLogs(blocks=2_000),
        FewLogs(logs=1),
    ):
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
