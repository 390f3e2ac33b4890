"""Serves the other chains of a development network until a signal ends the process.

    python -m outcry.devnet.chains FOLDER SETTINGS PORT PORT PORT PORT

It writes the file SETTINGS when all endpoints answer. A kill loses nothing that was answered.
"""

import sys
import threading
from pathlib import Path

from outcry.devnet.chains import FINALITY_S
from outcry.devnet.chains.evm import CHAIN_ID, local_base
from outcry.devnet.chains.solana import local_solana
from outcry.devnet.chains.solana_ledger import SLOT_S, SolanaLedger
from outcry.features.crosschain.client.chains.settings import write_chains
from outcry.settlement.embedded.chain import EmbeddedChain
from outcry.settlement.evm import FRAMES_MAX, STACK_BYTES

TIP_WEI = 10**6  # as on a rollup; at Ethereum's prices, a swap of 100 USD costs too much


def serve(folder: Path, settings: Path, ports: list[int]) -> None:
    """Serve the EVM chain on two ports, and Solana on two more."""
    sys.setrecursionlimit(FRAMES_MAX)
    threading.stack_size(STACK_BYTES)
    evm = EmbeddedChain(folder, CHAIN_ID)
    evm.finality_s, evm.tip_wei = FINALITY_S, TIP_WEI
    ledger = SolanaLedger(folder / "solana.jsonl", round(FINALITY_S / SLOT_S), SLOT_S)
    with local_base(evm, ports[:2]) as base, local_solana(ledger, ports[2:]) as solana:
        write_chains(settings, [base, solana.settings])
        threading.Event().wait()


if __name__ == "__main__":
    serve(Path(sys.argv[1]), Path(sys.argv[2]), [int(port) for port in sys.argv[3:]])
