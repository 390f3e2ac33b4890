"""A small client of Binance's API, and a connector in this process for it."""

from contextlib import asynccontextmanager
from urllib.parse import urlencode

import httpx
import trio
from httpx_ws import aconnect_ws
from wsproto.utilities import LocalProtocolError

from outcry.client import Trader
from outcry.client.store import wallet_store
from outcry.connector.api import now_ms
from outcry.connector.keys import Profile
from outcry.connector.service import JOIN_S, open_connector
from tests.waiting import WAIT_S


class Refused(Exception):
    def __init__(self, status, body):
        super().__init__(status, body)
        self.status, self.code, self.msg, self.body = status, body["code"], body["msg"], body


class Bot:
    def __init__(self, http, url, credentials, warnings=()):
        self.http, self.url, self.credentials, self.warnings = http, url, credentials, warnings

    def signed(self, **parameters):
        given = {"timestamp": now_ms(), "recvWindow": 60_000} | parameters
        given = {name: value for name, value in sorted(given.items()) if value is not None}
        return given | {"signature": self.credentials.sign(urlencode(given))}

    async def request(self, method, path, **parameters):
        url = f"{self.url}{path}?{urlencode(self.signed(**parameters))}"
        headers = {"X-MBX-APIKEY": self.credentials.api_key}
        response = await self.http.request(method, url, headers=headers)
        if not response.is_success:
            raise Refused(response.status_code, response.json())
        return response.json()

    async def get(self, path, **parameters):
        return await self.request("GET", path, **parameters)

    async def post(self, path, **parameters):
        return await self.request("POST", path, **parameters)

    async def put(self, path, **parameters):
        return await self.request("PUT", path, **parameters)

    async def delete(self, path, **parameters):
        return await self.request("DELETE", path, **parameters)

    @asynccontextmanager
    async def socket(self, path):
        opening = aconnect_ws(self.url + path, self.http, keepalive_ping_interval_seconds=None)
        is_done = False
        try:
            async with opening as socket:
                yield socket
                is_done = True
        except* LocalProtocolError:  # the library answers a ping even while it closes
            if not is_done:
                raise

    @asynccontextmanager
    async def user_data(self, *, futures=False):
        route = "/fapi/v1/listenKey" if futures else "/api/v3/userDataStream"
        key = (await self.post(route))["listenKey"]
        async with self.socket(f"{'/fstream' if futures else ''}/ws/{key}") as socket:
            yield socket


def profile_in(folder, network, passphrase="secret"):
    """The records of the main account's connector, beside wallet.json in this folder."""
    store = wallet_store(folder / "wallet.json", "connector")
    return Profile(store, network, "0", lambda _: passphrase)


def http_client():
    return httpx.AsyncClient(trust_env=False, verify=False, timeout=2 * WAIT_S)


@asynccontextmanager
async def running(node_url, profile, *, knows_network=True, **options):
    """Start a connector, and yield a bot that uses it.

    If it `knows_network`, it shares the records of the wallet, which say that this is a devnet.
    """
    key, warnings = profile.key(), []
    wallet = key.wallet()
    if knows_network:
        wallet.share_networks(profile.store.path().with_suffix(""))
    async with (
        Trader.connect(node_url, wallet, join=True, join_s=JOIN_S) as trader,
        open_connector(trader.acting_for(key.account), profile, warnings.append, **options) as it,
        http_client() as http,
    ):
        yield Bot(http, it.url, it.credentials, warnings)


async def refusal(request):
    """The error with which a request is refused."""
    try:
        result = await request
    except Refused as error:
        return error
    raise AssertionError(f"not refused: {result}")


async def events(socket, count, *kinds):
    """The next `count` events of these kinds."""
    found = []
    with trio.fail_after(WAIT_S):
        while len(found) < count:
            if (event := await socket.receive_json()).get("e") in kinds:
                found.append(event)
    return found


def limit(side, quantity, price, symbol="XOMUSD", **others):
    """The parameters of a limit order."""
    terms = {"type": "LIMIT", "timeInForce": "GTC", "quantity": quantity, "price": price}
    return {"symbol": symbol, "side": side, **terms, **others}


def market(side, quantity, symbol="XOMUSD", **others):
    """The parameters of a market order."""
    return {"symbol": symbol, "side": side, "type": "MARKET", "quantity": quantity, **others}
