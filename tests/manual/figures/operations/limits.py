"""Limits in docs/operations/limits.md."""

from libp2p.stream_muxer.yamux.yamux import DEFAULT_WINDOW_SIZE

from outcry.features.loans.rules.deals import RELIEFS_SECOND_ITEMS_MAX, SPARE_ENTRIES
from outcry.features.loans.rules.rounds import VALIDATOR_SECOND_ITEMS_MAX
from outcry.features.marketplace.service import service as shop
from outcry.features.notes.rules.limits import SECOND_ITEMS_MAX
from outcry.features.notes.rules.publishing import BACKLOG_ITEMS_MAX
from outcry.features.notes.service import proofs, relayer
from outcry.features.proven.service.duties import signatures
from outcry.node.api import (
    allowance,
    connection,
    middleware,
    outbox,
    recent,
    sending,
    server,
    stream,
)
from outcry.node.api.allowance import _V6_PREFIX_BITS
from outcry.node.api.channels import watched
from outcry.node.api.sockets import pool, subscription, websocket
from outcry.node.chat.service import CHECK_PAUSES
from outcry.node.config import ApiSection, P2pSection
from outcry.node.orders.admission.intake import GOSSIP_THREADS_MAX
from outcry.node.sync.server import REQUESTS_PER_SECOND, STRANGERS_THREADS_MAX
from outcry.node.telemetry.memory import LOOK_S_MAX
from outcry.p2p import _budget, _conduct, _gossip, _guard
from outcry.p2p.limits import Limits
from outcry.p2p.logs import WARNING_PAUSE_S
from outcry.p2p.peers import FAULTS_MAX
from outcry.p2p.transport import handshakes, host, outgoing, ping, streams
from outcry.settlement._claimed import CLAIMED_THREADS_MAX, NUMBERS_PER_CALL_MAX

_KIB, _MIB = 1 << 10, 1 << 20
_PARTS = {5: "a fifth", 6: "a sixth", 10: "a tenth"}
_SPANS = {3_600: "an hour", 120: "two minutes"}
_HALF = 2  # see `node.api.shares`: one client alone gets half
PEERS = Limits()
assert P2pSection().strangers == PEERS.strangers_max
assert server.OPEN_FILES_SHARE == _HALF


def _mib(size: float) -> str:
    return f"{size / _MIB:.0f} MiB"


def _room(what: str, most: int) -> str:
    """A row of what clients share: all of it, and half."""
    return f"| {what} | {most:,} | {most // _HALF:,} |"


def _room_mib(what: str, most: int) -> str:
    return f"| {what} | {_mib(most)} | {_mib(most / _HALF)} |"


FIGURES = [
    f"can ask {signatures.REQUESTS_PER_SECOND:.0f} times in a second",
    f"the marketplace | {shop.FILES_MAX} | {shop.FILES_PER_CLIENT_MAX} |",
    f"of listings | {shop.SEARCHES_MAX} | {shop.SEARCHES_PER_CLIENT_MAX} |",
    f"if more than {_mib(outbox.OUTGOING_BYTES_MAX)} of messages wait",
    f"An update above {subscription.COPIED_BYTES_MAX // _KIB} KiB",
    f"holds {_mib(outbox.LARGE_BYTES_MAX)} of such updates",
    f"each {NUMBERS_PER_CALL_MAX} rollup blocks, in {CLAIMED_THREADS_MAX} threads",
    # Connections
    f"| {host.ARRIVAL_S_MAX:.0f} s each | {handshakes.HANDSHAKES_MAX} |",
    f"| {handshakes.ARRIVALS_PER_SECOND_OWN:.0f} | {handshakes.ARRIVALS_PER_SECOND:.0f} more |",
    f"| {handshakes.KEYS_PER_SECOND_OWN:.0f} | {handshakes.KEYS_PER_SECOND:.0f} more |",
    f"| {PEERS.connections_per_peer_max} | {PEERS.strangers_max}, the setting `strangers` |",
    f"| {PEERS.streams_per_peer_max} at once, {PEERS.streams_per_second:.0f} new ones in a second "
    f"| {host.STREAMS_MAX:,} |",
    f"| {ping.STREAMS_MAX} streams, {ping.PINGS_PER_SECOND:.0f} in a second on each |",
    f"at most {PEERS.connections_max + handshakes.HANDSHAKES_MAX} file descriptors: "
    f"{PEERS.connections_max} of known peers, "
    f"and {handshakes.HANDSHAKES_MAX} during the handshake",
    f"takes no packet for {streams.WRITE_MS_MAX // 1_000} seconds",
    f"have been idle for {_guard.IDLE_MS_MAX // 1_000} seconds",
    f"more than {outgoing.UNSENT_BYTES_MAX // _KIB} KiB wait for a peer's socket",
    # Work and memory
    f"| {_budget.STRANGERS_MS_PER_SECOND / 1_000:g} of a core |",
    f"more than {_budget.DEBT_S_MAX:.0f} s behind",
    f"| {DEFAULT_WINDOW_SIZE // _KIB} KiB on a stream | {_mib(_guard.UNREAD_BYTES_MAX)} |",
    f"| messages, answers and blocks on their way | | {_mib(_budget.HELD_BYTES_MAX)} |",
    f"| {PEERS.requests_per_peer_max} at once, {REQUESTS_PER_SECOND:.0f} in a second of each kind "
    f"| {STRANGERS_THREADS_MAX} thread that reads history |",
    f"| {_mib(PEERS.block_bytes_per_peer)} in a second | {_mib(PEERS.block_bytes)} in a second, ",
    f"one in {WARNING_PAUSE_S} s for each code",
    # Gossip
    f"can send {PEERS.gossip_per_second:.0f} messages in a second and topic, of "
    f"{_gossip.GOSSIP_BYTES_MAX // _KIB} KiB each",
    f"ask for {_mib(_gossip.AGAIN_BYTES_MAX)} of messages again, and name {_gossip.NAMES_MAX} that",
    f"orders in {GOSSIP_THREADS_MAX} thread, and chat in {_PARTS[1 + CHECK_PAUSES]} of the time",
    # Refused peers
    f"forgives one such fault every {_conduct.FORGIVEN_MS // 1_000} seconds",
    f"more than {FAULTS_MAX} is disconnected, and refused (E512) for "
    f"{_conduct.REFUSED_S_MIN:.0f} seconds",
    f"up to {_SPANS[int(_conduct.REFUSED_S_MAX)]}",
    f"If more than {_conduct.HOST_PEERS_MAX} peers of one address",
    # Clients
    _room(
        "connections",
        server.CONNECTIONS_MAX,
    ).replace(
        f"{server.CONNECTIONS_MAX:,} |",
        f"{server.CONNECTIONS_MAX:,}, and at most half of the files that the process can open |",
    ),
    _room_mib("bytes of requests being received or handled", middleware.BODIES_BYTES_MAX),
    f"| WebSocket streams | {ApiSection().streams:,} | {stream.CLIENT_STREAMS_MAX} |",
    f"| subscriptions | {stream.SUBSCRIPTIONS_PER_STREAM} for each allowed stream, and at least "
    f"{stream.ALL_SUBSCRIPTIONS_MIN:,} |",
    _room("envelopes that streams follow", stream.ALL_FOLLOWED_ITEMS_MAX),
    f"up to {stream.LOCAL_SUBSCRIBERS_MAX} streams with subscriptions",
    f"up to {stream.FALLBACK_SUBSCRIBERS_MAX} subscribers",
    f"all but {stream.OTHER_FILES_MAX:,}",
    f"has {pool.SPREAD_STREAMS_MIN} streams",
    f"does not answer for {pool.MISSED_BEATS_MAX * pool.HEARTBEAT_S:g} s",
    f"after {pool.IDLE_BEATS_MAX * pool.HEARTBEAT_S:g} s without streams",
    f"within {pool.MOVE_S_MAX:g} s",
    _room_mib("answers and updates that wait to be read", outbox.UNREAD_BYTES_MAX),
    f"| downloads of files | {sending.LONG_ANSWERS_MAX} | {sending.LONG_ANSWERS_PER_CLIENT_MAX} |",
    f"| exports of blocks being made | {sending.EXPORTS_MAX} | {sending.EXPORTS_PER_CLIENT_MAX} |",
    f"| {connection.IDLE_TIMEOUT_S:.0f} s, or {server.HEADERS_BYTES_MAX // _KIB} KiB of headers |",
    f"| does not complete its body | {middleware.BODY_TIMEOUT_S:.0f} s |",
    f"| continues to send after the answer | {connection.UNREAD_BODY_TIMEOUT_S:.0f} s |",
    f"| does not read | {connection.SEND_TIMEOUT_S:.0f} s for each write |",
    f"| has a stream without subscriptions or messages | {websocket.IDLE_TIMEOUT_S / 60:.0f} min |",
    f"| {recent.KEPT_S_MIN:g} s, or {recent.PAUSE_TIMES_MIN} times as long as it took "
    f"| under {_PARTS[recent.PAUSE_TIMES_MIN]} |",
    f"| {watched.LOOK_INTERVAL_S:g} s, or {watched.PAUSE_TIMES_MIN} times as long as it took "
    f"| {_PARTS[watched.PAUSE_TIMES_MIN + 1]} for each;",
    f"returns to the system within {_SPANS[int(2 * LOOK_S_MAX)]}",
    f"| proofs of one client in a second | {allowance.PROOFS_PER_SECOND_MAX} |",
    f"that wait for their check | {relayer.UNCHECKED_ITEMS_MAX} |",
    f"a block waits for no more | {proofs.OFFERED_ITEMS_MAX} |",
    f"that are not executed yet | {relayer.UNDER_WAY_ITEMS_MAX} |",
    f"of a second, right or wrong | {SECOND_ITEMS_MAX} |",
    f"of one validator in a second, beside all those | {VALIDATOR_SECOND_ITEMS_MAX} |",
    f"that are not on the chain yet | {BACKLOG_ITEMS_MAX:,} |",
    f"and entries | {RELIEFS_SECOND_ITEMS_MAX}, and {SPARE_ENTRIES:,} |",
    f"the first {_V6_PREFIX_BITS} bits of an IPv6 address",
]
