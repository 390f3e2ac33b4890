"""What the chain says of a key is remembered, until a block changes it."""

import pytest
from msgspec.structs import replace

from outcry.chat import ChatService
from outcry.chat.rooms import ROOMS_ITEMS_MAX
from outcry.exchange import Exchange
from outcry.exchange.envelope import Scope
from outcry.features.rooms.rules import ROOMS_ITEMS_MAX as COMMUNITIES_MAX
from outcry.node.chat.speakers import Speakers
from outcry.primitives.ipfs.cid import cid_of
from outcry.storage import BlockRow, ChainRecord, Index, KeyRow
from tests.genesis import make_genesis

ACCOUNT, KEY = b"a" * 20, b"k" * 32


@pytest.fixture
def index(tmp_path):
    index = Index.open(tmp_path / "index.db", b"n" * 32)
    yield index
    index.close()


@pytest.fixture
def speakers(index):
    genesis = make_genesis()
    return Speakers(index, Exchange(genesis.exchange, b"n" * 32), ["XOM-USD"])


def authorize(index, height, time_ms, scope, expires_ms):
    data = b"block %d" % height
    index.record_block(
        ChainRecord(
            BlockRow(height, cid_of(data), cid_of(data), time_ms, bytes(32)),
            blocks=[(cid_of(data), data)],
            keys=[KeyRow(ACCOUNT, KEY, time_ms, int(scope), expires_ms)],
        )
    )


def test_a_key_may_speak_while_its_owner_says_so(index, speakers):
    assert not speakers.may_speak(ACCOUNT, KEY, 15)
    authorize(index, 1, 10, Scope.CHAT, 30)
    authorize(index, 2, 20, Scope.TRADE, 50)
    authorize(index, 3, 40, Scope.CHAT, 50)
    allowed = [time for time in range(0, 60, 5) if speakers.may_speak(ACCOUNT, KEY, time)]
    assert allowed == [10, 15, 40, 45, 50]


def test_a_recheck_hears_of_a_block_that_took_the_powers_of_a_key(index, speakers):
    service = ChatService(index, b"n" * 32, speakers)
    authorize(index, 1, 10, Scope.CHAT, 90)
    assert speakers.may_speak(ACCOUNT, KEY, 70)
    authorize(index, 2, 20, Scope(0), 90)
    service.recheck(ACCOUNT, KEY, 20)
    assert speakers.may_speak(ACCOUNT, KEY, 15)
    assert not speakers.may_speak(ACCOUNT, KEY, 70)


def test_however_many_markets_there_are_the_chat_has_room_for_their_rooms(index):
    """Communities and private rooms have theirs as well."""
    exchange = Exchange(make_genesis().exchange, b"n" * 32)
    speakers = Speakers(index, exchange, ["XOM-USD"])
    first = exchange.markets[0]
    for number in range(2, 700):
        exchange.markets.append(replace(first, symbol=f"XOM-USD{number}"))
        speakers.follow(())
    assert "XOM-USD9" in speakers.rooms
    assert len(speakers.rooms) + COMMUNITIES_MAX <= ROOMS_ITEMS_MAX
    ChatService(index, b"n" * 32, speakers).set_rooms(speakers.rooms)


def test_a_perpetual_market_has_a_room_however_many_markets_came_before(index):
    exchange = Exchange(make_genesis().exchange, b"n" * 32)
    speakers, first = Speakers(index, exchange, ["XOM-USD"]), exchange.markets[0]
    exchange.markets.extend(replace(first, symbol=f"XOM-USD{number}") for number in range(700))
    exchange.markets.append(replace(first, symbol="BTC-PERP", base=first.quote))
    speakers.follow(())
    assert "BTC-PERP" in speakers.rooms
    ChatService(index, b"n" * 32, speakers).set_rooms(speakers.rooms)
