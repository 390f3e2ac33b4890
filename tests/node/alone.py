"""A validator that is a network by itself."""

import time
from functools import cache

from outcry.exchange.types.genesis import (
    ExchangeGenesis,
    Market,
    OperatorGenesis,
    StakingGenesis,
    Token,
)
from outcry.exchange.types.network import NetworkGenesis, TokenContract
from outcry.node.keys import NodeKeys
from outcry.primitives.evm.guard import GUARDED_VERSION
from tests.genesis import live_genesis

CONFIG = """
[node]
name = "alice"
[evm]
endpoints = ["http://127.0.0.1:1"]
"""


@cache
def genesis_of(keys: NodeKeys) -> NetworkGenesis:
    """A network of one validator, with a stake."""
    operator = OperatorGenesis(b"\1" * 20, 1_000)
    return live_genesis(
        name="test",
        time_ms=time.time_ns() // 1_000_000,
        exchange=ExchangeGenesis(
            chain_id=1337,
            tokens=[Token("USD", 6), Token("XOM", 8)],
            markets=[Market("XOM-USD", 1, 0, 10_000, 100, 100, 500)],
            fee_account=b"\xfe" * 20,
            powers=[1],
            rollup_interval_ms=1_000,
            staking=StakingGenesis(1, 1_000, [operator], 20_000, 700_000, 2),
            vault_version=GUARDED_VERSION,
        ),
        validators=[keys.public("alice", 1)],
        vault=b"\xaa" * 20,
        vault_block=3,
        contracts=[TokenContract(bytes([9 + n]) * 20, 10**10) for n in range(2)],
        epoch_ms=60_000,
    )
