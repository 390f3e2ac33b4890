"""The process behind `outcry signer run`: opens what a signer stands on, and serves it.

It prints one line of JSON when it listens: {"event": "ready", "listen": "127.0.0.1:9100", ...}.
SIGINT and SIGTERM stop it; what was signed is in the journal by then.
"""

import signal
import threading
from contextlib import closing
from dataclasses import dataclass
from pathlib import Path

import structlog

from outcry.node.config import LogSection, split_listen
from outcry.node.genesis.document import load_genesis
from outcry.node.keys import load_consensus_key, take_unused_note
from outcry.node.signing.channel import read_secret
from outcry.node.signing.faults import SignerUnusable
from outcry.node.signing.guard import Guard
from outcry.node.signing.messages import KINDS
from outcry.node.signing.service import Service
from outcry.node.telemetry.logs import configure_logs
from outcry.storage import Journal

log = structlog.get_logger(__name__)


@dataclass(frozen=True)
class SignerFiles:
    """A signer's files: key, network, the secret that it shares with its node, and its journal."""

    keystore: Path
    genesis: Path
    secret: Path
    journal: Path


def run_signer(files: SignerFiles, listen: str, passphrase: str) -> None:
    """Sign for nodes that have the secret, until a signal comes.

    A journal that has to be begun for a key that was used before waits for a fresh epoch.
    Errors: `GenesisInvalid`, `SignerUnusable`, those of keystore and journal.
    """
    configure_logs(LogSection())
    network = load_genesis(files.genesis).network_id()
    secret = read_secret(files.secret)
    key = load_consensus_key(files.keystore, passphrase)
    is_used = not take_unused_note(files.keystore)
    once = sorted(KINDS.values())
    journal = Journal.open(files.journal, key.public, network, once=once, watch=is_used)
    with closing(journal):
        try:
            service = Service(Guard(key, network, journal), secret, split_listen(listen))
        except OSError as error:
            raise SignerUnusable(
                f"cannot listen at {listen}: {error.strerror}; choose another --listen"
            ) from None

        def stop(number: int, _frame: object) -> None:
            log.info("stopping", signal=signal.Signals(number).name)
            threading.Thread(target=service.stop, daemon=True).start()

        signal.signal(signal.SIGINT, stop)
        signal.signal(signal.SIGTERM, stop)
        host, port = service.address
        log.info(
            "ready",
            listen=f"{host}:{port}",
            consensus=key.public.hex(),
            network=network.hex(),
            waits=journal.watch,
        )
        service.run()
