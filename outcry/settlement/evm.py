"""The embedded EVM chain as a process of its own, for development networks and tests.

    python -m outcry.settlement.evm --port 0 --state DIR --chain-id 31337 --ready-file FILE

serves eth-tester's py-evm (Prague) as JSON-RPC 2.0 on 127.0.0.1. It mines every transaction at
once, in a block of its own, and answers after that block is on the disk, so that kill -9 loses
nothing that was answered. The first ten accounts of the mnemonic "test test ... junk" hold
10,000 ether each. The ready file appears when requests are served:
`{"url", "port", "pid", "chain_id", "accounts"}`. SIGTERM and SIGINT stop it cleanly, exit 0;
a state directory that it cannot continue is exit 1. `POST /faucet` with `{"address": "0x…"}` gives
gas and test tokens.

Only this module imports py-evm; `settlement.chain` does not.
"""

import argparse
import os
import signal
import sys
import threading
from collections.abc import Iterator
from contextlib import closing, contextmanager
from pathlib import Path

import msgspec
import structlog

from outcry.primitives.runtime.durable import replace_file
from outcry.primitives.secp256k1 import checksum_address
from outcry.settlement.embedded.chain import EmbeddedChain
from outcry.settlement.embedded.faucet import Faucet
from outcry.settlement.embedded.rpc import Rpc
from outcry.settlement.embedded.server import HOST, EvmServer
from outcry.settlement.faults import EvmStateUnusable

log = structlog.get_logger(__name__)

CHAIN_ID_DEFAULT = 31_337
STOP_POLL_S = 0.2
LOCAL_POLL_S = 0.02  # `local_chain` stops within this time
# The frames that py-evm needs for 1,024 nested calls. The stacks hold them: a contract that calls
# itself must not end the process.
FRAMES_MAX = 10_240
STACK_BYTES = 128 * 1_048_576  # of address space, a thread; memory is used as it is needed


class Ready(msgspec.Struct, frozen=True):
    """The contents of the file that the chain's process writes once it is ready."""

    url: str
    port: int
    pid: int
    chain_id: int
    accounts: list[str]


@contextmanager
def local_chain(folder: Path) -> Iterator[str]:
    """Serve the chain in a folder, or a new one there, in threads of this process; its endpoint.

    Errors: `EvmStateUnusable`.
    """
    with (
        closing(EmbeddedChain(folder, CHAIN_ID_DEFAULT)) as chain,
        serving(EvmServer(Rpc(chain), 0, Faucet(chain))) as endpoint,
    ):
        yield endpoint


@contextmanager
def serving(server: EvmServer) -> Iterator[str]:
    """Run a server in threads of this process, and close it afterwards; its endpoint."""
    with server:
        threading.Thread(target=server.serve_forever, args=(LOCAL_POLL_S,), daemon=True).start()
        try:
            yield f"http://{HOST}:{server.port}"
        finally:
            server.shutdown()


def main(arguments: list[str] | None = None) -> int:
    """Serve until told to stop; returns the exit code."""
    options = _parser().parse_args(arguments)
    sys.setrecursionlimit(FRAMES_MAX)
    threading.stack_size(STACK_BYTES)
    structlog.configure(
        processors=[
            structlog.processors.add_log_level,
            structlog.processors.TimeStamper(fmt="iso"),
            structlog.processors.format_exc_info,
            structlog.processors.JSONRenderer(),
        ],
        logger_factory=structlog.PrintLoggerFactory(sys.stderr),
    )
    stop = threading.Event()
    for signum in (signal.SIGTERM, signal.SIGINT):
        signal.signal(signum, lambda *_: stop.set())
    try:
        chain = EmbeddedChain(options.state, options.chain_id)
    except EvmStateUnusable as fault:
        log.error("evm_state_unusable", code=fault.code, fault=fault.sentence)
        return 1
    try:
        server = EvmServer(Rpc(chain), options.port, Faucet(chain))
    except OSError as fault:
        chain.close()
        log.error("evm_port_taken", port=options.port, fault=fault.strerror)
        return 1
    thread = threading.Thread(target=server.serve_forever, args=(STOP_POLL_S,), daemon=True)
    thread.start()
    ready = Ready(
        url=f"http://{HOST}:{server.port}",
        port=server.port,
        pid=os.getpid(),
        chain_id=chain.chain_id,
        accounts=[checksum_address(account) for account in chain.accounts],
    )
    if options.ready_file is not None:
        replace_file(options.ready_file, msgspec.json.encode(ready))
    log.info("evm_ready", url=ready.url, chain_id=ready.chain_id, block=chain.head_number)
    stop.wait()
    server.shutdown()
    server.server_close()
    chain.close()
    log.info("evm_stopped")
    return 0


def _parser() -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(prog="python -m outcry.settlement.evm", description=__doc__)
    parser.formatter_class = argparse.RawDescriptionHelpFormatter
    parser.add_argument("--port", type=int, default=0, help="0 takes a free one")
    parser.add_argument("--state", type=Path, required=True, help="directory of the chain")
    parser.add_argument("--chain-id", type=int, default=CHAIN_ID_DEFAULT)
    parser.add_argument("--ready-file", type=Path, help="written when requests are served")
    return parser


if __name__ == "__main__":
    sys.exit(main())
