"""The checks of `outcry doctor` for a node's connections to other nodes."""

import socket
from collections.abc import Iterator
from contextlib import suppress

from outcry.answers.node import Status
from outcry.cli.doctor.findings import Finding, fail, ok, warn
from outcry.node.config import Config
from outcry.node.keys import NodeKeys

CONNECT_TIMEOUT_S = 3
PEERS_TRIED_MAX = 64  # of the configured addresses
PORT_MAX = 65_535
GREETING = b"\x13/multistream/1.0.0\n"  # both sides begin a libp2p connection with this


def check_peers(config: Config, keys: NodeKeys | None, running: Status | None) -> Iterator[Finding]:
    """Report how a running node is connected, or else try the addresses in its configuration.

    A node that has peers no longer depends on these addresses. `diagnose` names the validators that
    it cannot reach.
    """
    if running is None or not running.peers_connected:
        yield from _check_addresses(config, "" if keys is None else keys.peer_id())
        return
    validators = [peer for peer in running.peers if peer.validator is not None]
    if not validators:  # as for most attesters of a large network
        yield ok("peers", f"connected to {running.peers_connected} nodes without a seat")
        return
    direct = sum(peer.connected and not peer.relay for peer in validators)
    relayed = sum(bool(peer.relay) for peer in validators)
    what = f"reaches {direct} of {len(validators)} other validators directly"
    yield ok("peers", what + (f", and {relayed} through relays" if relayed else ""))


def _check_addresses(config: Config, own: str) -> Iterator[Finding]:
    """Check that the configured addresses lead to libp2p nodes; a founder's own is left out."""
    setting, kind = ("sentries", "sentry") if config.p2p.sentries else ("bootstrap", "bootstrap")
    configured = config.p2p.sentries or config.p2p.bootstrap
    wanted = [item for item in configured if not own or not item.endswith(own)][:PEERS_TRIED_MAX]
    if not wanted:
        yield warn("peers", f"no {kind} address", f"add other nodes to [p2p] {setting}")
        return
    reached = 0
    for address in wanted:
        _, _, host, _, port, *_ = address.split("/")
        if int(port) > PORT_MAX:  # the resolver would take it modulo 65536
            advice = f"correct [p2p] {setting}"
            yield warn("peers", f"{address} has a port above {PORT_MAX}", advice)
            continue
        try:
            if speaks_libp2p(host, int(port)):
                reached += 1
            else:
                advice = f"in [p2p] {setting}, give the port of the node's peers, not of its API"
                yield warn("peers", f"{address} is open, but no node answers there", advice)
        except (OSError, UnicodeError) as error:
            advice = "ask the node's operator, or check the firewall"
            yield warn("peers", f"{address} does not answer ({error})", advice)
    if reached:
        yield ok("peers", f"{reached} of {len(wanted)} {kind} addresses answer")
    else:
        yield fail("peers", f"no {kind} address answers", "check the network and the addresses")


def speaks_libp2p(host: str, port: int) -> bool:
    """Whether the program at an open port returns libp2p's greeting. Errors: OSError."""
    with socket.create_connection((host, port), CONNECT_TIMEOUT_S) as connection:
        connection.sendall(GREETING)
        with suppress(TimeoutError, ConnectionResetError), connection.makefile("rb") as reader:
            return reader.read(len(GREETING)) == GREETING
    return False
