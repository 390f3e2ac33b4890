"""The chain tells what came for an account, and nothing else."""

import pytest

from outcry.client import Chain
from outcry.client.evm.moves import chain_moves


@pytest.mark.long
async def test_deposits_for_an_account_are_told_newest_first(bank, funded):
    mine, other = funded(), funded()
    async with (
        Chain.connect([bank.url], mine, bank.genesis) as chain,
        Chain.connect([bank.url], other, bank.genesis) as others,
    ):
        first = await chain.deposit(0, 5_000)
        await others.deposit(0, 7)
        await chain.act(b"\x90")  # a request, which moves nothing
        gift = await others.deposit(1, 9_000, mine.account)
    async with chain_moves([bank.url], bank.genesis, [mine.account]) as moves:
        told = [move async for move in moves]
    assert [(move.kind, move.token, move.units, move.tx) for move in told] == [
        ("deposit", 1, 9_000, "0x" + gift.tx.hex()),
        ("deposit", 0, 5_000, "0x" + first.tx.hex()),
    ]
    assert {move.account for move in told} == {mine.account}
    assert told[0].time_ms >= told[1].time_ms > 1_600_000_000_000
