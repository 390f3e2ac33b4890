"""Serves the devnet's Solana on loopback.

    with local_solana(SolanaLedger(finality_slots=None)) as solana:
        solana.ledger.fund(address, lamports=SOL, usdc=100_000_000)
        solana.ledger.finalize()

The faucet is the method `requestAirdrop`, with `[address, lamports, {"usdc": units}]`.
"""

from collections.abc import Iterator, Sequence
from contextlib import ExitStack, contextmanager
from typing import Final, NamedTuple

from outcry.devnet.chains.solana_ledger import GENESIS_HASH, SLOT_S, USDC, SolanaLedger
from outcry.devnet.chains.solana_rpc import SolanaEndpoint
from outcry.features.crosschain.client.chains.base import ChainAsset, ChainSettings
from outcry.settlement.embedded.server import EvmServer
from outcry.settlement.evm import serving

CHAIN_ID: Final = f"solana:{str(GENESIS_HASH)[:32]}"
ASSETS: Final = (
    ChainAsset("SOL", "", 9, "SOL"),
    ChainAsset("USDC", str(USDC.mint), USDC.decimals, "USD"),
)


class LocalSolana(NamedTuple):
    """A ledger, its endpoints, and the settings with which a wallet reaches them."""

    ledger: SolanaLedger
    endpoints: list[SolanaEndpoint]
    settings: ChainSettings


@contextmanager
def local_solana(ledger: SolanaLedger, ports: Sequence[int] = (0, 0)) -> Iterator[LocalSolana]:
    """Serve a ledger in threads of this process, with an endpoint on each port."""
    endpoints = [SolanaEndpoint(ledger) for _ in ports]
    with ExitStack() as stack:
        urls = [stack.enter_context(serving(one)) for one in map(EvmServer, endpoints, ports)]
        finality_s = (ledger.finality_slots or 1) * SLOT_S
        settings = ChainSettings("solana", CHAIN_ID, tuple(urls), ASSETS, finality_s)
        yield LocalSolana(ledger, endpoints, settings)
