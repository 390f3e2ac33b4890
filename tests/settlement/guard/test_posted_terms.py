"""A rollup block's terms reach the vault, and come back from its logs."""

from contextlib import closing

import pytest

from outcry.primitives import bls
from outcry.primitives.evm.guard import Terms
from outcry.settlement import Chain, dev_key
from tests.settlement.guard.bench import GuardedBench


@pytest.mark.long
async def test_64_signers_post_terms_and_the_logs_give_the_content_back(evm):
    bench = GuardedBench(evm.url, powers=[1] * 64)
    with closing(Chain([evm.url], bench.deployment, key=dev_key(5))) as chain:
        for number, terms in enumerate([Terms(b"r" * 32, {1: 7}).encode(), b""], 1):
            statement = bench.statement(terms=terms)
            signature = bls.aggregate([key.sign(statement.digest()) for key in bench.keys[:63]])
            await chain.post_rollup(statement, [b""], bench.signers, 1 << 63, signature)
            assert await chain.recent_content(number) == statement.content()
        assert (await chain.posted_rollup(1))[1] == bench.ask("contents", 1)
    assert bench.ask("allowance", 3, 1)[0] == 7
