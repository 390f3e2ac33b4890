"""Serves the devnet's Solana on loopback, in this process or as a process of its own.

    with local_solana(SolanaLedger(finality_slots=None)) as solana:
        solana.ledger.fund(address, lamports=SOL, usdc=100_000_000)
        solana.ledger.finalize()

    python -m outcry.devnet.chains.solana --state DIR --ports 0 0 --ready-file FILE

The ready file holds the chain's `ChainSettings` as JSON. A kill loses nothing that was answered.
The faucet is the method `requestAirdrop`, with `[address, lamports, {"usdc": units}]`.
"""

import argparse
import threading
from collections.abc import Iterator, Sequence
from contextlib import ExitStack, contextmanager
from pathlib import Path
from typing import Final, NamedTuple

import msgspec

from outcry.devnet.chains.solana_ledger import GENESIS_HASH, SLOT_S, USDC, SolanaLedger
from outcry.devnet.chains.solana_rpc import SolanaEndpoint
from outcry.features.crosschain.client.chains.base import ChainAsset, ChainSettings
from outcry.primitives.runtime.durable import replace_file
from outcry.settlement.embedded.server import EvmServer
from outcry.settlement.evm import serving

FINALITY_SLOTS: Final = 5  # the public chain takes 32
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


def main() -> None:
    """Serve until a signal ends the process."""
    parser = argparse.ArgumentParser(description="Serve the devnet's Solana on loopback.")
    parser.add_argument("--state", type=Path, required=True, help="directory of the chain")
    parser.add_argument("--ports", type=int, nargs="+", default=[0, 0], help="0 takes a free one")
    parser.add_argument("--finality-slots", type=int, default=FINALITY_SLOTS)
    parser.add_argument("--ready-file", type=Path, help="written when requests are served")
    options = parser.parse_args()
    options.state.mkdir(parents=True, exist_ok=True)
    ledger = SolanaLedger(options.state / "ledger.jsonl", options.finality_slots, SLOT_S)
    with local_solana(ledger, options.ports) as solana:
        if options.ready_file:
            replace_file(options.ready_file, msgspec.json.encode(solana.settings))
        threading.Event().wait()


if __name__ == "__main__":
    main()
