"""The second EVM chain of a development network."""

import math

from outcry.client import Wallet
from outcry.devnet.chains.evm import USDC
from outcry.devnet.outside.chain import DevChain


def test_both_endpoints_see_a_block_before_it_is_finalized(base):
    address, base.finality_s = Wallet.create().address, math.inf
    base.mint(address, "", 5)

    def seen(block):
        for url in base.settings.endpoints:
            with DevChain(url) as endpoint:
                yield int(endpoint.rpc("eth_getBalance", address, block), 16)

    assert [*seen("latest"), *seen("finalized")] == [5, 5, 0, 0]
    base.finalize()
    assert [*seen("finalized")] == [5, 5]


def test_the_listed_token_is_deployed(base):
    address = Wallet.create().address
    base.mint(address, USDC.address, 7)
    assert base.balance(address, USDC.address) == 7
