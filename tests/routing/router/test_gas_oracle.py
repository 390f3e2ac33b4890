"""Fees and access lists, from an endpoint's canned answers and from anvil."""

from types import SimpleNamespace

import pytest
from eth_abi.abi import encode

from outcry.client.faults import ChainRefused, NodeMisbehaved
from outcry.primitives.evm.calldata import calldata
from outcry.routing import gas
from outcry.routing.chain import ChainReader, ContractCall, EvmBlock, to_hex
from outcry.routing.gas import GasFees, GasOracle, access_list

GWEI = 10**9
BLOCK = EvmBlock(100, bytes(32), 0, 7 * GWEI)
CALL, SENDER = ContractCall(b"\x11" * 20), b"\x22" * 20
ENTRY = {"address": "0x" + "33" * 20, "storageKeys": [to_hex(bytes(32))]}


def chain(**answers):
    """A chain that refuses all other methods."""
    answers = {"eth_getCode": "0x", "eth_maxPriorityFeePerGas": "0x0"} | answers

    async def call(method, *params):
        if method not in answers:
            raise ChainRefused("no such method")
        return answers[method](*params) if callable(answers[method]) else answers[method]

    return ChainReader(SimpleNamespace(call=call), 1)


def history(bases, blocks=()):
    """Each block has its used share, and a tip that is `factor` times the percentile."""
    return lambda _count, _newest, percentiles: {
        "baseFeePerGas": [hex(base * GWEI) for base in bases],
        "gasUsedRatio": [used for used, _ in blocks],
        "reward": [[hex(factor * one * GWEI) for one in percentiles] for _, factor in blocks],
    }


def rollup(oracle, data, *words):
    result = to_hex(encode(["uint256"] * len(words), words))
    return {
        "eth_getCode": lambda address, _: "0xfe" if address == to_hex(oracle) else "0x",
        "eth_call": lambda call, _: result if call == ContractCall(oracle, data).request() else "",
    }


OP = rollup(gas.OP_ORACLE, calldata("getL1FeeUpperBound(uint256)", 32), 777)
ARBITRUM = rollup(gas.ARBITRUM_ORACLE, bytes.fromhex("41b247a8"), 1_400, 10, 3, 4, 5, 6)


async def test_tips_are_median_percentiles_of_blocks_that_are_not_empty():
    blocks = [(0.5, 1), (1, 900), (0.4, 2), (0, 0), (0.01, 0)]
    report = await GasOracle(chain(eth_feeHistory=history([9] * 5 + [10], blocks))).report(BLOCK)
    assert [fees.tip // GWEI for fees in report.fees.values()] == [20, 100, 160, 190]
    assert report.fees["low"] == GasFees(10 * GWEI, 20 * GWEI, 40 * GWEI)


@pytest.mark.parametrize(
    ("bases", "trend"),
    [([8, 10, 12], "rising"), ([12, 10, 8], "falling"), ([20, 21], "steady"), ([0, 0], "steady")],
)
async def test_the_trend_follows_the_base_fee(bases, trend):
    assert (await GasOracle(chain(eth_feeHistory=history(bases))).report(BLOCK)).trend == trend


@pytest.mark.parametrize("answers", [{}, {"eth_feeHistory": None}, {"eth_feeHistory": {}}])
async def test_without_a_history_the_fees_are_the_block_s_and_the_least_tip(answers):
    fees = await GasOracle(chain(**answers)).fees("urgent", BLOCK)
    assert (fees.base, fees.tip) == (BLOCK.base_fee, gas.TIP_WEI_MIN)


async def test_a_fee_that_is_no_number_is_refused():
    with pytest.raises(NodeMisbehaved):
        await GasOracle(chain(eth_feeHistory={"baseFeePerGas": ["much"]})).fees("low", BLOCK)


@pytest.mark.parametrize(
    ("answers", "wei"), [({}, 0), (OP, 777), (ARBITRUM, 1_720), ({"eth_getCode": "0xfe"}, 0)]
)
async def test_a_rollup_s_oracle_gives_the_data_fee(answers, wei):
    assert await GasOracle(chain(**answers)).data_fee(32, BLOCK) == wei


@pytest.mark.parametrize(
    ("entries", "saved", "others", "expected"),
    [
        ([ENTRY, ENTRY | {"address": to_hex(CALL.to)}], 200, {}, [ENTRY]),
        ([ENTRY], 0, {}, []),
        ([ENTRY], 200, OP, []),
        ([ENTRY | {"storageKeys": ["0x01"]}], 200, {}, []),
    ],
)
async def test_an_access_list_is_used_only_if_it_pays(entries, saved, others, expected):
    reader = chain(
        eth_createAccessList={"accessList": entries},
        eth_estimateGas=lambda call, _: hex(50_000 - saved * ("accessList" in call)),
        **others,
    )
    assert await access_list(reader, BLOCK, CALL, SENDER) == expected


async def test_an_endpoint_need_not_make_access_lists():
    assert await access_list(chain(), BLOCK, CALL, SENDER) == []


@pytest.mark.extras("anvil")
async def test_anvil_lists_the_tokens_that_a_pair_reads(world):
    call = ContractCall(world.pair("alpha", "ETH", "USD"), calldata("sync()"))
    async with world.reader() as reader:
        entries = await access_list(reader, await reader.head(), call, world.alice.account)
    listed = {entry["address"].lower() for entry in entries}
    assert listed >= {to_hex(world.tokens[name]) for name in ("ETH", "USD")}
