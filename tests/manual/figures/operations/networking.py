"""Limits in docs/operations/networking.md."""

from outcry.node.agreement.resources import ADDRESS_BOOK_NAME
from outcry.node.config import ANNOUNCED_ITEMS_MAX
from outcry.p2p import Limits
from outcry.p2p._frame_reader import READ_IDLE_MS_MAX
from outcry.p2p.discovery.book import UPDATE_INTERVAL_S, UPDATES_AT_ONCE
from outcry.p2p.discovery.records import ADDRESSES_MAX, RELAYS_MAX
from outcry.p2p.relay.service import CIRCUIT_INTERVAL_S, CIRCUITS_AT_ONCE, REQUESTS_PER_SECOND
from outcry.p2p.relay.stream import IDLE_MS_MAX
from outcry.p2p.transport.streams import DEFAULT_WINDOW_SIZE, READ_BYTES

assert ANNOUNCED_ITEMS_MAX == ADDRESSES_MAX == RELAYS_MAX

FIGURES = [
    f"{CIRCUITS_AT_ONCE} at once, then one in {CIRCUIT_INTERVAL_S} s",
    f"up to {ADDRESSES_MAX} addresses, up to {RELAYS_MAX} gateways",
    f"`data/{ADDRESS_BOOK_NAME}`",
    f"{UPDATES_AT_ONCE} changes of a record at once, and then one every {UPDATE_INTERVAL_S} sec",
    f"falls silent, after {READ_IDLE_MS_MAX // 1_000} seconds",
    f"between validators | {Limits().circuits_max:,} |",
    f"one peer in a second | {REQUESTS_PER_SECOND:g} |",
    f"for all circuits | {Limits().relay_bytes / 2**20:g} MiB",
    f"of a circuit | {(DEFAULT_WINDOW_SIZE + READ_BYTES) // 1_024} KiB",
    f"without traffic | {IDLE_MS_MAX // 1_000} s",
]
