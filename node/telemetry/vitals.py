"""The metrics of a node's components: their names, and which of them are counters.

    metrics = [*of_node(node, {"ledger": ledger, ...}, await agreement.status())]
    metrics += await trio.to_thread.run_sync(of_disk, index, folder)

Consensus knows validators by index, people by name: here the one becomes the other. What the chain
itself counts (transactions, trades, deposits) is shown as gauges: a restart replays it, and a
counter that falls and rises again would look like all of it happening at once.
"""

import shutil
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import TYPE_CHECKING, Any, Final

import structlog

from outcry.consensus import ReplicaStatistics
from outcry.node.agreement.interface import AgreementStatus
from outcry.node.telemetry.memory import resident_bytes
from outcry.node.telemetry.metrics import Metric, Shown, from_statistics
from outcry.node.telemetry.status import software_version
from outcry.p2p import PeerStatus
from outcry.storage import Index
from outcry.storage.faults import QueriesBusy, QueryTooSlow

if TYPE_CHECKING:
    from outcry.node.node import Node

log = structlog.get_logger(__name__)

_CODE: Final = {"refused": "code"}
_BY_VALIDATOR: Final = frozenset({"missed_votes", "rounds_behind"})  # see `of_validators`
SHOWN: Final[Mapping[str, Shown]] = {
    "consensus": Shown(
        frozenset({"votes", "proposals", "timeouts", "refused", "certified", "timed_out"})
        | {"certified_timed", "quorum_delay_ms_total"},
        _CODE,
        hidden=_BY_VALIDATOR,
    ),
    "ledger": Shown(frozenset({"fetched", "observations_refused"})),
    "unsealing": Shown(frozenset({"opened", "fetched", "void", "wrong"})),
    "mempool": Shown(frozenset({"expired"})),
    "intake": Shown(frozenset({"accepted", "pushed", "received", "refused", "delegated"}), _CODE),
    "sync": Shown(
        frozenset({"chain_requests", "blocks_fetched", "envelopes_fetched", "batches_fetched"})
        | {"failures"}
    ),
    "push_in": Shown(frozenset({"bundles", "parents", "failures"})),
    "push_out": Shown(frozenset({"bundles", "bytes"})),
    "chat": Shown(frozenset({"synchronised", "absorbed", "failures", "taken"})),
    "feed": Shown(frozenset({"published", "cut_off"})),
    "supervisor": Shown(frozenset({"failures"})),
    "p2p": Shown(
        frozenset({"bytes_in", "bytes_out", "messages_in", "messages_out"})
        | {
            "frames_in",
            "frames_out",
            "frames_discarded",
            "links_lost",
            "dials",
            "dials_failed",
            "dropped",
            "sent",
            "sent_bytes",
        }
        | {"refused", "contained", "published", "delivered", "forwarded", "duplicates"}
        | {"useless", "asked", "answered", "failed", "served", "forwarded_bytes"},
        {**_CODE, "dropped": "reason", "mesh": "topic", "sent": "kind", "sent_bytes": "kind"},
    ),
    "exchange": Shown(),
    "driver": Shown(frozenset({"events", "flushes", "flush_ms_total", "refused"})),
    "observer": Shown(frozenset({"failures"})),
    "rollups": Shown(frozenset({"signed", "refused"})),
    "anchor": Shown(frozenset({"sent", "failures"})),
    "watchdog": Shown(frozenset({"sent"})),
    "gas": Shown(),
    "settlement": Shown(),
    "signer": Shown(frozenset({"signed", "refused", "lost", "wait_ms_total"})),
    "index": Shown(frozenset({"queries", "commits", "puts", "gets", "misses"})),
    "indexer": Shown(frozenset({"failures"})),
    "pruning": Shown(frozenset({"rows", "blocks", "bytes"})),
    "mirror": Shown(frozenset({"copied", "bytes", "released", "put_off", "failures"})),
    "files": Shown(frozenset({"kept", "removed"})),
    "repair": Shown(frozenset({"mended", "scrubbed_bytes"})),
    "downloads": Shown(frozenset({"opened", "fetched", "missed"})),
    "journal": Shown(frozenset({"writes", "entries", "slots_refused"})),
}
"""How each part of a node is shown, as `outcry_<part>_...`."""


@dataclass(frozen=True)
class PeerTraffic:
    """The link to one validator.

    connected         1 while a connection to this validator is open
    reachable         1 while this validator is connected, or a relay has a route to it
    relayed           1 while this validator is reached only through a relay
    linked            1 while messages can be sent to this validator
    queue_messages    messages that wait to be sent to this validator
    queue_bytes       bytes that wait to be sent to this validator
    bytes_in          bytes that came from this validator, since start
    bytes_out         bytes that were sent to this validator, since start
    dropped           messages that this validator did not get, since start
    refused           times since start that this validator broke a rule
    """

    connected: bool
    reachable: bool
    relayed: bool
    linked: bool
    queue_messages: int
    queue_bytes: int
    bytes_in: int
    bytes_out: int
    dropped: int
    refused: int


PEER_SHOWN: Final = Shown(frozenset({"bytes_in", "bytes_out", "dropped", "refused"}))
_LINK: Final = frozenset({"linked", "queue_messages", "queue_bytes"})


def named(names: Sequence[str], index: int) -> str:
    """The name of the validator with this index; the index itself for one without a name."""
    return names[index] if 0 <= index < len(names) else str(index)


def of_parts(parts: Mapping[str, object]) -> Iterator[Metric]:
    """The statistics of a node's parts by the part's name, which is one of `SHOWN`."""
    for part, statistics in parts.items():
        yield from from_statistics(f"outcry_{part}", statistics, SHOWN[part])


def of_node(node: "Node", parts: Mapping[str, Any], agreed: AgreementStatus) -> Iterator[Metric]:
    """All that a node knows without a look at its disk; `parts` have their names in `SHOWN`, and
    are None where the node has none."""
    labels = {"name": node.name, "role": node.role, "version": software_version()}
    yield Metric("outcry_node_info", "Which node this is; always 1.", 1, labels)
    rss_bytes = resident_bytes()
    yield Metric("outcry_node_resident_bytes", "Memory that the node's processes use.", rss_bytes)
    numbers = {name: part.statistics() for name, part in parts.items() if part is not None}
    yield from of_parts({"consensus": agreed.replica, **numbers})
    names, is_member = node.members.names, node.members.is_member
    yield from of_peers(names, agreed.peers, is_validator=is_member)
    if is_member:
        yield from of_agreement(names, agreed.replica, agreed.accused, signing=agreed.is_signing)


def of_agreement(
    names: Sequence[str], replica: ReplicaStatistics, accused: Sequence[int], *, signing: bool
) -> Iterator[Metric]:
    """What a validator knows of itself and of the others, by name.

    Only for validators: a gateway hears no votes, so everybody would seem to miss them.
    """
    yield Metric(
        "outcry_consensus_signing",
        "1 while this validator signs, 0 while it only follows the chain.",
        signing,
    )
    # The name from before there were counters; what reads a restart's votes still uses it.
    yield Metric(
        "outcry_consensus_votes", "The same as outcry_consensus_votes_total.", replica.votes
    )
    rounds = replica.rounds
    help_text = (
        "Certified rounds since start without a vote of this validator, not even a late one."
    )
    for key, count in rounds.missed_votes.items():
        labels = {"validator": named(names, int(key))}
        yield Metric("outcry_validator_missed_votes_total", help_text, count, labels, grows=True)
    help_text = "Rounds by which this validator's newest vote is behind the newest certificate."
    for key, count in rounds.rounds_behind.items():
        labels = {"validator": named(names, int(key))}
        yield Metric("outcry_validator_rounds_behind", help_text, count, labels)
    for index, name in enumerate(names):
        if not name:  # nobody holds the place
            continue
        labels = {"validator": name}
        yield Metric(
            "outcry_validator_passed_over",
            "1 while this validator does not lead, because its turns failed.",
            index in replica.passed_over,
            labels,
        )
        yield Metric(
            "outcry_validator_accused",
            "1 if final blocks prove that this validator signed twice, in this epoch or the last.",
            index in accused,
            labels,
        )


def of_peers(
    names: Sequence[str], peers: Sequence[PeerStatus], *, is_validator: bool
) -> Iterator[Metric]:
    """The links to the other validators, by name. Other peers are too many to be shown.

    Frames go between validators only: a gateway has connections, but no links and no queues.
    """
    shown = PEER_SHOWN if is_validator else Shown(PEER_SHOWN.counters, hidden=_LINK)
    for peer in peers:
        if peer.validator is None:
            continue
        traffic = PeerTraffic(
            peer.connected,
            peer.is_reachable,
            bool(peer.relay),
            peer.linked,
            peer.queue_messages,
            peer.queue_bytes,
            peer.bytes_in,
            peer.bytes_out,
            sum(peer.dropped.values()),
            sum(peer.refused.values()),
        )
        labels = {"validator": named(names, peer.validator)}
        for metric in from_statistics("outcry_peer", traffic, shown):
            yield metric._replace(labels=labels)


def of_disk(index: Index, folder: Path) -> list[Metric]:
    """The index, and the disk below `folder`. Reads files: call it in a thread.

    While the index is too busy to be asked, its numbers are left out.
    """
    usage = shutil.disk_usage(folder)
    metrics = [
        Metric("outcry_disk_size_bytes", "Size of the disk with this node's data.", usage.total),
        Metric("outcry_disk_free_bytes", "Free space on that disk for this node.", usage.free),
    ]
    try:
        metrics += of_parts({"index": index.statistics()})
    except (QueriesBusy, QueryTooSlow) as fault:
        log.warning("index_not_measured", code=fault.code, reason=fault.sentence)
    return metrics
