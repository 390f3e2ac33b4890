"""A node has room for all that the chain's rules allow.

The sizes of blocks, batches and signatures are in `tests/consensus/wide/test_wide_limits.py`.
"""

import pytest
from msgspec.structs import replace

from outcry import chat, storage
from outcry.answers import parameters
from outcry.chat.message import ROOM_CHARS_MAX
from outcry.chat.rooms import ROOMS_ITEMS_MAX
from outcry.consensus import report, sequencer
from outcry.exchange import Exchange
from outcry.exchange.envelope import ENVELOPE_BYTES_MAX
from outcry.exchange.money import inbox
from outcry.exchange.money.withdrawals import ROLLUP_WITHDRAWALS_MAX
from outcry.exchange.orders.places import PLACES_PER_ACCOUNT_MAX
from outcry.exchange.protocol import REPORT_BYTES_MAX
from outcry.exchange.types import genesis
from outcry.exchange.types.actions import ACTIONS_ITEMS_MAX, MARKETS_EVER_ITEMS_MAX
from outcry.exchange.types.block import ENTRIES_PER_OBSERVATION_ITEMS_MAX
from outcry.features.leases.rules import LEASES_ITEMS_MAX
from outcry.features.leases.types import LEASE_BYTES_MAX
from outcry.features.marketplace.rules.arbiters import ARBITERS_ITEMS_MAX
from outcry.features.marketplace.service.routes import SHOWN_ARBITERS_MAX
from outcry.features.perpetuals.rules.terms import terms_of
from outcry.features.perpetuals.service.settings import CONTRACTS_ITEMS_MAX
from outcry.features.rooms import rules as rooms
from outcry.features.staking.rules.registry import VALIDATORS_REGISTERED_MAX
from outcry.features.tokens.rules.perpetuals import LISTED_ITEMS_MAX
from outcry.node.api.routes.envelopes import ONE_ENVELOPE_BYTES_MAX
from outcry.node.chat import speakers
from outcry.node.execution.executor import OBSERVATION_BYTES_MAX
from outcry.node.files.downloads import FETCHED_BYTES_MAX
from outcry.node.orders.admission.registering import REGISTERING_ITEMS_MAX
from outcry.node.orders.mempool.status import REJECTIONS_SHOWN_ITEMS_MAX
from outcry.node.settlement import observer
from outcry.node.sync import wire
from outcry.node.telemetry.metrics import LABEL_VALUES_MAX
from outcry.p2p.validators import VALIDATORS_MAX
from outcry.primitives import prices
from outcry.primitives.codec import AMOUNT_MAX, encode
from outcry.storage.ipfs.unixfs import FILE_BYTES_MAX
from outcry.storage.pins import PINS_ITEMS_MAX
from tests.genesis import make_genesis

GENESIS = make_genesis().exchange
PERPETUALS = len(terms_of(GENESIS)) + LISTED_ITEMS_MAX
SYMBOL_CHARS = len("A" * 12 + "-" + "B" * 12)
PRICE = prices.Price(MARKETS_EVER_ITEMS_MAX, AMOUNT_MAX, AMOUNT_MAX, 100)
OWN_ROOMS = len(chat.LANES) + 1  # for private rooms, and for discussions

# What the chain allows, and the node's limit for it.
LIMITS = {
    "rooms": (
        speakers.MARKET_ROOMS_ITEMS_MAX + PERPETUALS + rooms.ROOMS_ITEMS_MAX + OWN_ROOMS,
        ROOMS_ITEMS_MAX,
    ),
    "names of rooms": (SYMBOL_CHARS, ROOM_CHARS_MAX),
    "symbols in queries": (SYMBOL_CHARS, parameters.SYMBOL_CHARS_MAX),
    "prices of a report": (PERPETUALS, prices.PRICES_ITEMS_MAX),
    "bytes of prices": (
        len(encode(prices.PriceReport([PRICE] * PERPETUALS))),
        prices.REPORT_BYTES_MAX,
    ),
    "price contracts": (PERPETUALS, CONTRACTS_ITEMS_MAX),
    "reports in a link": (max(REPORT_BYTES_MAX, prices.REPORT_BYTES_MAX), report.ANSWER_BYTES_MAX),
    "observations": (report.OBSERVATION_BYTES_MAX, OBSERVATION_BYTES_MAX),
    "metrics by market": (PERPETUALS, LABEL_VALUES_MAX),
    "metrics by token": (genesis.VAULT_TOKENS_MAX, LABEL_VALUES_MAX),
    "links to voters": (genesis.SEATS_MAX, VALIDATORS_MAX),
    "rates of registrations": (VALIDATORS_REGISTERED_MAX, REGISTERING_ITEMS_MAX),
    "shares of a batch": (sequencer.BATCH_ITEMS_MAX + genesis.SEATS_MAX, wire.SHARES_ITEMS_MAX),
    "an envelope in a request": (2 * ENVELOPE_BYTES_MAX, ONE_ENVELOPE_BYTES_MAX),
    "an envelope in hex": (2 + 2 * ENVELOPE_BYTES_MAX, parameters.HEX_CHARS_MAX),
    "an envelope in gossip": (ENVELOPE_BYTES_MAX, wire.PACKED_BYTES_MAX),
    "refused actions": (ACTIONS_ITEMS_MAX, REJECTIONS_SHOWN_ITEMS_MAX),
    "withdrawals in one query": (ROLLUP_WITHDRAWALS_MAX, storage.QUERY_ROWS_MAX),
    "waiting orders in one query": (PLACES_PER_ACCOUNT_MAX, storage.QUERY_ROWS_MAX),
    "pins of leases": (LEASES_ITEMS_MAX, PINS_ITEMS_MAX),
    "a leased file": (LEASE_BYTES_MAX, min(FILE_BYTES_MAX, FETCHED_BYTES_MAX)),
    "arbiters": (ARBITERS_ITEMS_MAX, SHOWN_ARBITERS_MAX),
}


@pytest.mark.parametrize("what", LIMITS)
def test_a_limit_of_the_node_is_no_lower_than_that_of_the_chain(what):
    allowed, limit = LIMITS[what]
    assert allowed <= limit


def test_a_validator_reports_no_more_of_the_inbox_than_the_chain_takes():
    assert observer.ENTRIES_PER_VIEW_ITEMS_MAX <= ENTRIES_PER_OBSERVATION_ITEMS_MAX
    assert observer.ENTRIES_AHEAD_ITEMS_MAX <= inbox.ENTRIES_AHEAD_MAX


def test_only_the_first_markets_and_the_perpetual_ones_have_rooms():
    spot = Exchange(GENESIS, bytes(32)).markets[0]
    markets = [spot] * (MARKETS_EVER_ITEMS_MAX - PERPETUALS)
    markets += [replace(spot, base=spot.quote)] * PERPETUALS
    assert len(speakers.market_rooms(markets)) == speakers.MARKET_ROOMS_ITEMS_MAX + PERPETUALS
