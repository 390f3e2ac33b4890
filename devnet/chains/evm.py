"""A second embedded EVM chain, which a development network calls `base`."""

from collections.abc import Iterator, Sequence
from contextlib import ExitStack, contextmanager

from outcry.devnet.outside.chain import DevChain
from outcry.features.crosschain.client.chains.base import ChainAsset, ChainSettings
from outcry.routing.chain import ContractCall
from outcry.settlement import TokenPlan
from outcry.settlement.deploying.preparation import token_creation
from outcry.settlement.embedded.chain import EmbeddedChain
from outcry.settlement.embedded.faucet import Faucet
from outcry.settlement.embedded.rpc import Rpc
from outcry.settlement.embedded.server import EvmServer
from outcry.settlement.evm import serving

CHAIN_ID = 1_337
COIN = ChainAsset("ETH", "", 18, "ETH")
# The first contract of the first funded account.
USDC = ChainAsset("USDC", "0x5FbDB2315678afecb367f032d93F642f64180aa3", 6, "USD")


@contextmanager
def local_base(chain: EmbeddedChain, ports: Sequence[int] = (0, 0)) -> Iterator[ChainSettings]:
    """Serve a chain in threads of this process, with an endpoint on each port, and deploy USDC."""
    rpc, faucet = Rpc(chain, has_own_finality=True), Faucet(chain)
    with ExitStack() as stack:
        urls = tuple(stack.enter_context(serving(EvmServer(rpc, port, faucet))) for port in ports)
        if not chain.head_number:
            plan = TokenPlan(USDC.symbol, "Test USDC", USDC.decimals, 1)
            with DevChain(urls[0]) as minter:
                minter.transact(ContractCall(b"", token_creation(plan)))
            chain.finalize()
        yield ChainSettings("base", f"eip155:{CHAIN_ID}", urls, (COIN, USDC), chain.finality_s)
