"""What a fault says of a limit is the limit.

`docs/reference/errors.md` is made from the docstrings of faults, which cannot name constants.
"""

import pytest

from outcry.chat.bodies import TEXT_BYTES_MAX
from outcry.chat.faults import ClockSkew, GroupFull, MessageTooLong, PageInvalid
from outcry.chat.private._tending import MEMBERS_ITEMS_MAX
from outcry.chat.private.shapes import ACCOUNTS_ITEMS_MAX
from outcry.chat.room import PAGE_MESSAGES_MAX
from outcry.chat.rooms import CLOCK_SKEW_MS_MAX as CHAT_SKEW_MS_MAX
from outcry.features.staking.service.scores import BLOCKS_MAX
from outcry.node.api import faults as api
from outcry.node.api.middleware import BODY_TIMEOUT_S
from outcry.node.api.sockets.websocket import IDLE_TIMEOUT_S
from outcry.node.api.stream import FAULTS_MAX, SUBSCRIPTIONS_MAX
from outcry.node.faults import BodyLate, QuotaExceeded, RequestStale
from outcry.node.files.uploads import (
    BYTES_PER_SECOND_MIN,
    CLOCK_SKEW_MS_MAX,
    FILES_PER_ACCOUNT_MAX,
    START_S,
)
from outcry.node.passphrase import PASSPHRASE_BYTES_MAX, SecretUnreadable
from outcry.p2p import _blocks, _budget, _conduct, _frame_reader, _gossip, _guard
from outcry.p2p import faults as p2p
from outcry.p2p.addresses import ADDRESS_CHARACTERS_MAX
from outcry.p2p.discovery.targets import ADDRESSES_PER_PEER_MAX, DIALLED_PEERS_MAX
from outcry.p2p.frames import FRAME_BYTES_MAX, FRAME_MESSAGES_MAX
from outcry.p2p.limits import Limits
from outcry.p2p.transport import handshakes, ping, streams
from outcry.primitives.faults import Fault
from outcry.storage import faults as storage
from outcry.storage._database import READER_WAIT_MS_MAX
from outcry.storage._transfer import EXPORT_BYTES_MAX
from outcry.storage.blockstore import BLOCK_BYTES_MAX
from outcry.storage.ipfs.dag import WALK_BLOCKS_MAX
from outcry.storage.ipfs.unixfs import FILE_BYTES_MAX
from outcry.storage.queries import QUERY_MS_MAX
from outcry.storage.view import BLOCK_READ_MS_MAX

LIMITS = Limits()
KIB, MIB, GIB = 1 << 10, 1 << 20, 1 << 30


@pytest.mark.parametrize(
    ("fault", "told"),
    [
        (BodyLate, f"took more than {BODY_TIMEOUT_S:g} seconds"),
        (BodyLate, f"A file may take {START_S} seconds"),
        (BodyLate, f"and one more for each {BYTES_PER_SECOND_MIN // 1_000} kB"),
        (RequestStale, f"more than {CLOCK_SKEW_MS_MAX // 1_000} seconds before or after"),
        (QuotaExceeded, f"more than {FILES_PER_ACCOUNT_MAX:,} files"),
        (SecretUnreadable, f"more than {PASSPHRASE_BYTES_MAX:,} bytes"),
        (api.EpochTooLong, f"more than {BLOCKS_MAX:,} blocks"),
        (api.TooManySubscriptions, f"at most {SUBSCRIPTIONS_MAX} subscriptions"),
        (api.StreamIdle, f"for {IDLE_TIMEOUT_S:g} seconds"),
        (api.TooManyFaults, f"refused {FAULTS_MAX} messages"),
        (p2p.FrameTooLarge, f"at most {FRAME_BYTES_MAX // MIB} MiB between validators"),
        (p2p.FrameCrowded, f"more than {FRAME_MESSAGES_MAX:,} messages"),
        (p2p.StreamsExceeded, f"more than {LIMITS.streams_per_peer_max} open streams"),
        (p2p.StreamsExceeded, f"{_blocks.STREAMS_MAX} may be for blocks"),
        (p2p.StreamsExceeded, f"{ping.STREAMS_MAX} for pings"),
        (p2p.StreamsExceeded, f"opens more than {LIMITS.streams_per_second:g} a second"),
        (p2p.FlowViolated, f"exceed {_guard.UNREAD_BYTES_MAX // MIB} MiB"),
        (p2p.PeerSilent, f"for {_frame_reader.READ_IDLE_MS_MAX // 1_000} seconds"),
        (p2p.PeerSilent, f"within {_guard.PING_MS_MAX // 1_000} seconds"),
        (p2p.WriteStalled, f"for {streams.WRITE_MS_MAX // 1_000} seconds"),
        (p2p.OutboxFull, f"more than {LIMITS.outbox_messages_max:,} messages"),
        (p2p.OutboxFull, f"or {LIMITS.outbox_bytes_max // MIB} MiB"),
        (p2p.PeerRefused, f"is refused for {_conduct.REFUSED_S_MIN:g} seconds"),
        (p2p.HandshakesExceeded, f"more than {handshakes.HANDSHAKES_MAX} new connections"),
        (p2p.HandshakesExceeded, f"more than {handshakes.ARRIVALS_PER_SECOND:g} a second"),
        (p2p.StrangersBusy, f"more than {_budget.DEBT_S_MAX:g} seconds behind"),
        (p2p.GossipRateExceeded, f"more than {LIMITS.gossip_per_second:g} gossip messages"),
        (p2p.RequestRateExceeded, f"more than {LIMITS.requests_per_peer_max} requests at a time"),
        (p2p.BitswapMalformed, f"more than {_blocks.WANTS_PER_FRAME:,} wants"),
        (p2p.AddressMalformed, f"at most {ADDRESS_CHARACTERS_MAX} characters"),
        (p2p.AddressesExceeded, f"at most {DIALLED_PEERS_MAX} peers"),
        (p2p.AddressesExceeded, f"with {ADDRESSES_PER_PEER_MAX} addresses for each"),
        (p2p.MessageTooLarge, f"{_gossip.GOSSIP_BYTES_MAX // KIB} KiB in gossip"),
        (storage.ExportOversized, f"exceeds the {EXPORT_BYTES_MAX // MIB} MiB"),
        (storage.BlockOversized, f"more than {BLOCK_BYTES_MAX // MIB} MiB"),
        (storage.QueryTooSlow, f"more than {QUERY_MS_MAX // 1_000} seconds"),
        (storage.QueryTooSlow, f"or {BLOCK_READ_MS_MAX // 1_000} for a block"),
        (storage.QueriesBusy, f"within {READER_WAIT_MS_MAX // 1_000} seconds"),
        (storage.DagInvalid, f"more than {WALK_BLOCKS_MAX:,} blocks"),
        (storage.FileInvalid, f"at most {FILE_BYTES_MAX // GIB} GiB"),
        (MessageTooLong, f"more than {TEXT_BYTES_MAX:,} bytes"),
        (ClockSkew, f"more than {CHAT_SKEW_MS_MAX // 1_000} seconds"),
        (PageInvalid, f"1 to {PAGE_MESSAGES_MAX:,} messages"),
        (GroupFull, f"at most {MEMBERS_ITEMS_MAX} accounts at a time"),
        (GroupFull, f"and {ACCOUNTS_ITEMS_MAX} in its life"),
    ],
)
def test_a_limit_is_told_as_it_is(fault: type[Fault], told: str) -> None:
    assert told in " ".join((fault.__doc__ or "").split())
