"""Limits and defaults of docs/programming/api.md."""

from outcry.answers.parameters import ROWS_MAX
from outcry.chat._retention import LANE
from outcry.client.markets.book import CHECKSUM_LEVELS
from outcry.client.transport.http import BUSY_S
from outcry.exchange.reasons import REASONS_ITEMS_MAX
from outcry.exchange.types.actions import ACTIONS_ITEMS_MAX, SIZE_LOTS_MAX
from outcry.exchange.views import MERGED_LEVELS_MAX
from outcry.features.crosschain.service import mailbox, relay
from outcry.features.crosschain.types import queries as swaps
from outcry.features.marketplace.service.files import CACHE_S
from outcry.features.marketplace.service.picture_headers import SIDE_PIXELS_MAX
from outcry.features.marketplace.service.words import PREFIX_CHARS_MIN, TERMS_ITEMS_MAX
from outcry.features.marketplace.types import queries as shop
from outcry.features.marketplace.types.terms import PICTURES_ITEMS_MAX
from outcry.features.notes.service.relayer import HEIGHTS_LEFT_MIN
from outcry.features.notes.service.routes import PAGE_ITEMS_MAX
from outcry.features.perpetuals.service.liquidations_channel import SNAPSHOT_LIQUIDATIONS
from outcry.features.perpetuals.types.queries import ROWS
from outcry.features.proven.service.routes import SHOWN_FILLS_MAX
from outcry.features.proven.service.views import SHOWN_BLOCKS_MAX
from outcry.features.proven.types.queries import PAGE_ACCOUNTS_MAX
from outcry.features.staking.service.directory import OTHERS_ITEMS_MAX
from outcry.features.staking.types.queries import STAKES_ITEMS_MAX
from outcry.node.api.allowance import (
    BYTES_PER_REQUEST,
    DEPTH_MS_PER_SECOND_MAX,
    ENTRIES_PER_SECOND_MAX,
    PROOFS_PER_SECOND_MAX,
)
from outcry.node.api.channels.blocks import SNAPSHOT_BLOCKS
from outcry.node.api.channels.book import GROUPED_INTERVAL_S, STREAM_LEVELS, THROTTLED_INTERVAL_S
from outcry.node.api.channels.candles import SNAPSHOT_CANDLES
from outcry.node.api.channels.chat import SNAPSHOT_MESSAGES
from outcry.node.api.channels.trades import SNAPSHOT_TRADES
from outcry.node.api.channels.watched import LOOK_INTERVAL_S
from outcry.node.api.hub import PART_BYTES_MAX
from outcry.node.api.pipeline.submissions import FOLLOWED_ITEMS_MAX, IN_FLIGHT_ITEMS_MAX
from outcry.node.api.recent import KEPT_S_MIN
from outcry.node.api.routes.chat import POSTS_ITEMS_MAX
from outcry.node.api.routes.envelopes import ENVELOPES_ITEMS_MAX
from outcry.node.api.routes.markets import BOOK_LEVELS, BOOK_LEVELS_MAX
from outcry.node.api.sockets.reader import MESSAGE_BYTES_MAX
from outcry.node.api.sockets.websocket import IDLE_TIMEOUT_S
from outcry.node.api.stream import (
    CLIENT_STREAMS_MAX,
    FAULTS_MAX,
    MESSAGES_PER_SECOND_MAX,
    SUBSCRIPTIONS_MAX,
)
from outcry.node.api.topics import ID_CHARS_MAX, SUBMIT_ITEMS_MAX
from outcry.node.config import ApiSection
from outcry.node.orders.backpressure.forecast import RESTED_PER_SECOND, WAIT_MS_MAX
from outcry.node.settlement.claims import NEWEST_OWN_ITEMS, WITHDRAWALS_ITEMS_MAX
from outcry.node.validators.participation import PROOFS_KEPT_ITEMS_MAX
from outcry.primitives.liquidity.lots import FINE_LEVELS_MAX

DEFAULTS = ApiSection(listen="127.0.0.1:1")
_OFTEN = {1.0: "once a second"}
_POWERS = {2**40: "2⁴⁰"}

EXPLAINED = {"(by default 1m)": "`topics.topic_of` sets it for a subscription without one"}
FIGURES = [
    f"at most {OTHERS_ITEMS_MAX} others",
    f"a page of up to {STAKES_ITEMS_MAX} rows",
    f"a page has at most {shop.PAGE_ITEMS_MAX} rows",
    f"the first {TERMS_ITEMS_MAX} terms",
    f"A term of {PREFIX_CHARS_MIN} or more letters",
    f"these answers for {CACHE_S // 3_600} hours",
    f"at most {SIDE_PIXELS_MAX:,} pixels",
    f"a listing shows {PICTURES_ITEMS_MAX} of them",
    f"Beyond its best {FINE_LEVELS_MAX} levels",
    f"Set `limit` above {LANE.per_minute}, as so many",
    f"the newest {REASONS_ITEMS_MAX:,} rejections",
    f"that takes `limit={PROOFS_KEPT_ITEMS_MAX}`",
    f"up to {WITHDRAWALS_ITEMS_MAX} in each list. It prefers your own newest {NEWEST_OWN_ITEMS},",
    f"(at most {WITHDRAWALS_ITEMS_MAX}, for both lists together)",
    f"of one update exceed {PART_BYTES_MAX >> 10} KiB",
    f"`limit` sets the length of a list, {ROWS_MAX:,} rows at most.",
    f"on each side, {BOOK_LEVELS} by default and at most {BOOK_LEVELS_MAX:,}.",
    f"merges the best {MERGED_LEVELS_MAX:,} prices",
    f"up to {SUBMIT_ITEMS_MAX} signed envelopes",
    f"up to {ID_CHARS_MAX} characters",
    f"the best {STREAM_LEVELS} levels of each side",
    f"at most {1 / THROTTLED_INTERVAL_S:g} updates a second",
    f"the best {STREAM_LEVELS} merged levels, at most {1 / GROUPED_INTERVAL_S:g} times a second",
    f"the newest {SNAPSHOT_TRADES} trades",
    f"the newest {SNAPSHOT_LIQUIDATIONS} liquidations",
    f"come newest first, {ROWS} by default",
    f"the same answer for at least {KEPT_S_MIN:g} second.",
    f"if it has changed, at most {_OFTEN[LOOK_INTERVAL_S]}",
    f"has changed them, at most {_OFTEN[LOOK_INTERVAL_S]}",
    f"`size` of {_POWERS[SIZE_LOTS_MAX]} stands for the whole position",
    f"the oldest {SHOWN_BLOCKS_MAX} blocks that are not final",
    f"its newest {SHOWN_FILLS_MAX:,} fills",
    f"up to {PAGE_ACCOUNTS_MAX} accounts",
    f"the newest {SNAPSHOT_CANDLES} candles",
    f"the newest {SNAPSHOT_MESSAGES} messages",
    f"the newest {SNAPSHOT_BLOCKS} blocks",
    f"the best {CHECKSUM_LEVELS} bids and the best {CHECKSUM_LEVELS} asks",
    f"a message above {MESSAGE_BYTES_MAX // 1_024} KiB",
    f"no message for {IDLE_TIMEOUT_S / 60:g} minutes",
    f"While {IN_FLIGHT_ITEMS_MAX:,} have no answer",
    f"follows its newest {FOLLOWED_ITEMS_MAX:,} envelopes",
    f"{FAULTS_MAX} operations were refused",
    f"would wait for more than {WAIT_MS_MAX / 1_000:g} seconds",
    f"room for at least {RESTED_PER_SECOND * WAIT_MS_MAX // 1_000:,} envelopes",
    f"for {BUSY_S:g} seconds in all",
    f"| HTTP requests a second | {DEFAULTS.requests_per_second:,} |",
    f"each with up to {ACTIONS_ITEMS_MAX} actions | {DEFAULTS.envelopes_per_second:,}; "
    f"up to {ENVELOPES_ITEMS_MAX} in one request |",
    f"| chat messages a second | {DEFAULTS.messages_per_second}; "
    f"up to {POSTS_ITEMS_MAX} in one request |",
    f"Up to {PAGE_ITEMS_MAX:,} entries of the log",
    f"valid for fewer than {HEIGHTS_LEFT_MIN} more heights",
    f"up to {swaps.PAGE_ITEMS_MAX} rows, and a long poll waits up to {swaps.WAIT_MS_MAX:,} ms",
    f"keeps the request for {mailbox.KEPT_S} s",
    *(f"| a {kind} | {rate} " for kind, rate in relay.REQUESTS_PER_SECOND_MAX.items()),
    f"counts as one more for each {BYTES_PER_REQUEST:,} bytes",
    f"| private payments a second | {PROOFS_PER_SECOND_MAX} |",
    f"| entries of the pool's log a second | {ENTRIES_PER_SECOND_MAX:,} |",
    f"| processor time for books and liquidity pools | {DEPTH_MS_PER_SECOND_MAX} ms a second |",
    f"| messages a second on one WebSocket | {MESSAGES_PER_SECOND_MAX} |",
    f"| subscriptions on one WebSocket | {SUBSCRIPTIONS_MAX} |",
    f"| WebSockets | {CLIENT_STREAMS_MAX} |",
]
