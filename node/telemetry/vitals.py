"""The metrics of a node's components: their names, and which of them are counters.

    metrics = [*of_node(node, {"consensus": replica, "ledger": ledger, ...}, network.peers())]
    metrics += await trio.to_thread.run_sync(of_disk, index, journal, folder)

Consensus knows validators by index, people by name: here the one becomes the other. What the chain
itself counts (transactions, trades, deposits) is shown as gauges: a restart replays it, and a
counter that falls and rises again would look like all of it happening at once.
"""

import shutil
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import TYPE_CHECKING, Any, Final, get_args

import psutil
import structlog

from outcry.answers.node import OwnView
from outcry.consensus import ReplicaStatistics
from outcry.consensus.participation import SCORE_ONE
from outcry.exchange.types.genesis import PPM
from outcry.features.perpetuals.rules.views import PerpetualView
from outcry.features.perpetuals.types.responses import PriceState
from outcry.node.telemetry.metrics import Metric, Shown, from_statistics
from outcry.node.telemetry.status import software_version
from outcry.p2p import PeerStatus
from outcry.storage import Index, Journal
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
    "chat": Shown(frozenset({"synchronised", "absorbed", "failures", "taken"})),
    "feed": Shown(frozenset({"published", "cut_off"})),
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
        | {"useless", "asked", "answered", "failed", "served"},
        {**_CODE, "dropped": "reason", "mesh": "topic", "sent": "kind", "sent_bytes": "kind"},
    ),
    "exchange": Shown(),
    "driver": Shown(frozenset({"events", "flushes", "flush_ms_total", "refused"})),
    "observer": Shown(frozenset({"failures"})),
    "rollups": Shown(frozenset({"signed", "refused"})),
    "anchor": Shown(frozenset({"sent", "failures"})),
    "gas": Shown(),
    "signer": Shown(frozenset({"signed", "refused", "lost", "wait_ms_total"})),
    "oracle": Shown(frozenset({"reports"}), {"sources": "market", "source_up": "source"}),
    "pool": Shown(labels={"hidden_units": "token", "may_leave_units": "token"}),
    "proofs": Shown(frozenset({"checked", "delegated"})),
    "carrier": Shown(frozenset({"sent", "refused"}), _CODE),
    "watch": Shown(frozenset({"unreadable", "proposals"})),
    "index": Shown(frozenset({"queries", "commits", "puts", "gets", "misses"})),
    "pruning": Shown(frozenset({"rows", "blocks", "bytes"})),
    "mirror": Shown(frozenset({"copied", "bytes", "released", "put_off", "failures"})),
    "files": Shown(frozenset({"kept", "removed"})),
    "downloads": Shown(frozenset({"opened", "fetched", "missed"})),
    "keeping": Shown(frozenset({"fetched", "failed", "answered"})),
    "journal": Shown(frozenset({"writes", "entries", "slots_refused"})),
}
"""How each part of a node is shown, as `outcry_<part>_...`."""


@dataclass(frozen=True)
class PeerTraffic:
    """The link to one validator.

    connected         1 while a connection to this validator is open
    linked            1 while messages can be sent to this validator
    queue_messages    messages that wait to be sent to this validator
    queue_bytes       bytes that wait to be sent to this validator
    bytes_in          bytes that came from this validator, since start
    bytes_out         bytes that were sent to this validator, since start
    dropped           messages that this validator did not get, since start
    refused           times since start that this validator broke a rule
    """

    connected: bool
    linked: bool
    queue_messages: int
    queue_bytes: int
    bytes_in: int
    bytes_out: int
    dropped: int
    refused: int


_TRAFFIC: Final = frozenset({"bytes_in", "bytes_out", "dropped", "refused"})
_LINK: Final = frozenset({"linked", "queue_messages", "queue_bytes"})


def named(names: Sequence[str], index: int) -> str:
    """The name of the validator with this index; the index itself for one without a name."""
    return names[index] if 0 <= index < len(names) else str(index)


def of_parts(parts: Mapping[str, object]) -> Iterator[Metric]:
    """The statistics of a node's parts by the part's name, which is one of `SHOWN`."""
    for part, statistics in parts.items():
        yield from from_statistics(f"outcry_{part}", statistics, SHOWN[part])


def of_node(
    node: "Node", parts: Mapping[str, Any], peers: Sequence[PeerStatus]
) -> Iterator[Metric]:
    """All that a node knows without a look at its disk; `parts` have their names in `SHOWN`, and
    are None where the node has none."""
    labels = {"name": node.name, "role": node.role, "version": software_version()}
    yield Metric("outcry_node_info", "Which node this is; always 1.", 1, labels)
    rss_bytes = psutil.Process().memory_info().rss
    yield Metric("outcry_node_resident_bytes", "Memory that the node's process uses.", rss_bytes)
    numbers = {name: part.statistics() for name, part in parts.items() if part is not None}
    yield from of_parts(numbers)
    names, is_member = node.members.names, node.members.is_member
    yield from of_peers(names, peers, is_validator=is_member)
    if is_member:
        accused, replica = node.replica.accused, numbers["consensus"]
        yield from of_agreement(names, replica, accused, signing=node.is_signing)
    if node.closed() is None:  # in old blocks it may have been jailed
        yield from of_own(node.own())
        perpetuals = node.exchange.perpetuals
        yield from of_perpetuals([] if perpetuals is None else perpetuals.markets())


def of_perpetuals(markets: Sequence[PerpetualView]) -> Iterator[Metric]:
    """How the perpetual markets stand, by symbol."""
    for view in markets:
        labels = {"market": view.terms.market.symbol}
        for state in get_args(PriceState):
            told = "1 for the state that the price of this perpetual market is in, else 0."
            is_in = view.state == state
            yield Metric("outcry_perpetual_state", told, is_in, {**labels, "state": state})
        if view.state != "ended":
            told = "1 while this perpetual market has a good price, and so can liquidate."
            yield Metric("outcry_perpetual_price_good", told, view.state == "good", labels)
        told = "The part of the power whose prices of this market count, from 0 to 1."
        yield Metric("outcry_perpetual_reporting_ratio", told, view.reporting_ppm / PPM, labels)
        told = "Accounts with a position in this market that lack maintenance margin."
        yield Metric("outcry_perpetual_waiting_liquidations", told, view.waiting, labels)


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
    told = "Certified rounds since start without a vote of this validator, not even a late one."
    for key, count in rounds.missed_votes.items():
        labels = {"validator": named(names, int(key))}
        yield Metric("outcry_validator_missed_votes_total", told, count, labels, grows=True)
    told = "Rounds by which this validator's newest vote is behind the newest certificate."
    for key, count in rounds.rounds_behind.items():
        labels = {"validator": named(names, int(key))}
        yield Metric("outcry_validator_rounds_behind", told, count, labels)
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


def of_own(own: OwnView | None) -> Iterator[Metric]:
    """How this node's validator stands, once it is registered; nothing where nobody stakes."""
    if own is None or own.status == "unregistered":
        return
    is_jailed = own.status == "jailed" or own.jailed_until > 0
    yield Metric("outcry_own_jailed", "1 while this validator is jailed.", is_jailed)
    yield Metric("outcry_own_stake_units", "The stake of this validator, in units.", own.stake)
    yield Metric(
        "outcry_own_stake_short",
        "Elections in a row with too small a stake: after two this validator leaves the set.",
        own.short,
    )
    yield Metric(
        "outcry_own_score", "The score of this validator, from 0 to 1.", own.score / SCORE_ONE
    )


def of_peers(
    names: Sequence[str], peers: Sequence[PeerStatus], *, is_validator: bool
) -> Iterator[Metric]:
    """The links to the other validators, by name. Other peers are too many to be shown.

    Frames go between validators only: a gateway has connections, but no links and no queues.
    """
    shown = Shown(_TRAFFIC, hidden=frozenset() if is_validator else _LINK)
    for peer in peers:
        if peer.validator is None:
            continue
        traffic = PeerTraffic(
            peer.connected,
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


def of_disk(index: Index, journal: Journal | None, folder: Path) -> list[Metric]:
    """Index, journal, and the disk below `folder`. Reads files: call it in a thread.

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
    if journal is not None:
        metrics += of_parts({"journal": journal.statistics()})
    return metrics
