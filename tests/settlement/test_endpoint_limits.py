"""By default, the chains of tests give no more than a provider does."""

import pytest

from outcry.devnet.faults import OutsidePoolsFailed
from outcry.devnet.outside.chain import DevChain
from outcry.settlement.embedded.limits import LIMITS_VARIABLE
from tests.waiting import wait_until

pytestmark = [pytest.mark.long, pytest.mark.endpoint(empty_block_s=None)]
NOBODY = "0x" + 40 * "0"


@pytest.fixture
def chain(evm):
    with DevChain(evm.url) as chain:
        for _ in range(130 - number(chain)):
            chain.rpc("evm_mine")
        yield chain


def number(chain, tag="latest"):
    return int(chain.rpc("eth_getBlockByNumber", tag, False)["number"], 16)


@pytest.mark.parametrize("call", [("eth_getCode", NOBODY), ("eth_call", {"to": NOBODY})])
def test_only_128_states_are_kept(chain, call):
    assert chain.rpc(*call, hex(number(chain) - 127)) == "0x"
    with pytest.raises(OutsidePoolsFailed, match="missing trie node"):
        chain.rpc(*call, hex(number(chain) - 128))


def test_logs_come_for_ten_blocks_at_most(chain):
    where = {"address": NOBODY, "fromBlock": hex(1)}
    assert chain.rpc("eth_getLogs", where | {"toBlock": hex(10)}) == []
    with pytest.raises(OutsidePoolsFailed, match="range of 10 blocks"):
        chain.rpc("eth_getLogs", where | {"toBlock": hex(11)})


def test_finality_is_late(chain):
    assert number(chain, "finalized") == number(chain) - 64


@pytest.mark.endpoint(empty_block_s=1)
def test_empty_blocks_follow(chain):
    head = number(chain)
    wait_until(lambda: number(chain) > head)
    assert chain.rpc("eth_getBlockByNumber", hex(head + 1), False)["transactions"] == []


def test_a_devnet_has_no_limits(chain, monkeypatch):
    monkeypatch.delenv(LIMITS_VARIABLE)
    assert chain.rpc("eth_getCode", NOBODY, "earliest") == "0x"
    assert chain.rpc("eth_getLogs", {"address": NOBODY, "fromBlock": "earliest"}) == []
    assert number(chain, "finalized") == number(chain)
