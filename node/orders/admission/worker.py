"""A worker's process: it checks signatures and computes the secrets of boxes for its node.

The node starts it (`workers`). For each envelope that is right it tells the secret of
the node's box in it, `b""` if there is none. Any other one the node looks at itself, and so finds
the fault.
"""

from functools import partial

import msgspec

from outcry.exchange import Admitted, SealedEnvelope, screen
from outcry.primitives.evm.eip712 import Domain
from outcry.primitives.faults import RemoteFault
from outcry.primitives.protocol_versions import PROTOCOL_VERSION
from outcry.primitives.runtime.worker import Handler, work
from outcry.primitives.sealing import SecretCache


class Setup(msgspec.Struct, frozen=True):
    """A worker's setup: the newest version of the protocol that the node knows, its network, and
    its X25519 sealing key; `b""` if it opens no boxes."""

    version: int
    chain_id: int
    network: bytes
    private: bytes


def _prepare(message: bytes) -> Handler | None:
    setup = msgspec.msgpack.decode(message, type=Setup)
    if setup.version != PROTOCOL_VERSION:  # another release was installed while the node runs
        return None
    secrets = SecretCache(setup.private) if setup.private else None
    return partial(_finding, domain=Domain(setup.chain_id, setup.network), secrets=secrets)


def _finding(wire: bytes, domain: Domain, secrets: SecretCache | None) -> bytes | None:
    try:
        verdict = screen(wire, domain)
    except RemoteFault:
        return None
    if not isinstance(verdict, Admitted):
        return None
    if secrets is not None and isinstance(verdict.transaction, SealedEnvelope):
        return secrets.secret(verdict.transaction.sealed.ephemeral)
    return b""


if __name__ == "__main__":
    work(_prepare)
