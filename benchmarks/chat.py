"""Chat in fifty rooms during trading, with five validators on this machine.

`python -m benchmarks.chat`. Accounts send messages to four nodes, and a subscriber at the fifth
receives them; see `benchmarks.support.talking`. The trading load is at most half of what these
validators reach on two cores, with and without chat in turns. Nodes limit the messages of an
account, so there are hundreds of accounts, and each has traded once, because the limit is lower for
others. At the end a client reads all messages of a room, a validator that was paused fetches the
same messages, and a hundred new accounts send far more than the limit.

Chat delays orders if processors are scarce: five validators that execute 100 sealed orders a second
already use 1.5 of two cores. A validator with four cores has room for both.
"""

import tempfile
import time
from pathlib import Path
from statistics import median

import httpx
import trio

from benchmarks.ceiling import measure_ceiling
from benchmarks.rows import Row, show, write
from benchmarks.support.talking import TalkPlan, TalkReport, talking
from outcry.client import Viewer
from outcry.devnet import traders
from outcry.devnet.cluster import Cluster
from outcry.devnet.funding import FUNDING_S_MAX, Account, authorize, load_accounts
from outcry.devnet.load import LIFETIME_HEIGHTS, LoadPlan, LoadReport, run_load
from outcry.devnet.packs import PACK_ITEMS_MAX, post_pack
from outcry.devnet.plan import Plan
from outcry.exchange.envelope import sign_envelope
from outcry.exchange.types.actions import Lifetime, Place, SelfTrade, Side
from outcry.exchange.types.network import NetworkGenesis
from outcry.node.genesis.document import load_genesis

VALIDATORS = 5
MARKET = "XOM-USD"
ROOMS = 50
TRADERS = 100
PEOPLE = 700  # each may send 30 messages a minute, ten at once
NEWCOMERS = 100
TRADING_RATE = 200  # orders a second: half of what five validators reach on two cores, or less
RATE = 300  # messages a second that have to arrive
RATES = (600, 1_000)  # tried afterwards, until some arrive late
SECONDS = 20
PREPARATION_S = 10  # chat lasts so much longer than trading: traders sign first
BURST_SECONDS = 10
REST_S = 25  # until each account may send ten messages at once again
SPAM_RATE = 1_000
KEPT_ITEMS = 10_000  # messages of a room
PAGE_ITEMS = 1_000
ROUNDS = 3
P50_MS_MAX, P99_MS_MAX = 250.0, 1_000.0
JOIN_S_MAX = 3.0
SETTLED_S = 11  # nodes compare what is older
_AWAY = "v1"
_UNITS = 10**9
_PRICE = 10_000


def measure(rounds: int = ROUNDS, seconds: int = SECONDS, people: int = PEOPLE) -> list[Row]:
    """Start a cluster with rooms and funded accounts, and stop it at the end; all rows."""
    with tempfile.TemporaryDirectory() as name, Cluster(Path(name) / "cluster") as cluster:
        cluster.up(Plan(validators=VALIDATORS))
        genesis = load_genesis(cluster.layout.genesis)
        rooms = trio.run(open_rooms, cluster, ROOMS - 1)
        known = range(TRADERS, TRADERS + people)
        trio.run(bring, cluster, genesis, known)
        world = _World(cluster, genesis, rooms, known)
        return [
            *world.beside_trading(rounds, seconds),
            *world.at_most(),
            *world.joining(),
            *world.spammed(rounds, seconds),
        ]


class _World:
    """A network with rooms, and accounts that may write there."""

    def __init__(
        self, cluster: Cluster, genesis: NetworkGenesis, rooms: tuple[str, ...], people: range
    ) -> None:
        self._cluster = cluster
        self._genesis = genesis
        self._rooms = rooms
        self._people = people

    def beside_trading(self, rounds: int, seconds: int) -> list[Row]:
        """The share and delay of received messages, and the effect on trading."""
        self._trade(5)  # the first orders are slower
        plan = TalkPlan(RATE, seconds + PREPARATION_S, self._rooms, self._people)
        quiet, loud, talks = [], [], []
        for _ in range(rounds):
            quiet.append(self._trade(seconds))
            with talking(self._cluster.state, self._genesis, plan) as report:
                loud.append(self._trade(seconds))
                talks.append(report())
            time.sleep(REST_S)
        heard = [talk.heard / talk.said for talk in talks]
        p50, p99 = ([getattr(talk.latency_ms, of) for talk in talks] for of in ("p50", "p99"))
        name = f"chat: {RATE} messages/s in {len(self._rooms)} rooms"
        return [
            _row(f"{name}: share received", median(heard), "all", 1.0, "", heard),
            _row(f"{name}: signing to receipt, p50", median(p50), "limit", P50_MS_MAX, "ms", p50),
            _row(f"{name}: signing to receipt, p99", median(p99), "limit", P99_MS_MAX, "ms", p99),
            _beside(f"{TRADING_RATE} orders/s during this chat, p99", quiet, loud),
        ]

    def at_most(self) -> list[Row]:
        """The highest rate at which all messages arrive in time, without trading."""
        reached = []
        for rate in (RATE, *RATES):
            time.sleep(REST_S)
            talk = self._talk(TalkPlan(rate, BURST_SECONDS, self._rooms, self._people))
            if talk.heard < talk.said or talk.latency_ms.p99 > P99_MS_MAX:
                break
            reached.append(float(rate))
        ceiling = measure_ceiling()
        name = "chat: messages/s received within a second, no trading"
        peer = "ceiling: signatures and votes only"
        return [_row(name, max(reached, default=0.0), peer, ceiling.per_second, "/s", reached)]

    def joining(self) -> list[Row]:
        """The time to read all messages of a room, for a client and for a node that was paused."""
        time.sleep(REST_S)
        room = self._rooms[-1]
        seconds = KEPT_ITEMS // RATE + 1
        self._cluster.pause(_AWAY)
        self._talk(TalkPlan(RATE, seconds, (room,), self._people, spare=_AWAY))
        time.sleep(SETTLED_S)
        begun = time.monotonic()
        self._cluster.resume(_AWAY)
        before = _absorbed(self._cluster)
        while _absorbed(self._cluster) - before < KEPT_ITEMS:
            time.sleep(0.05)
        away = time.monotonic() - begun
        client = trio.run(_read, self._cluster.node("v0").api, room)
        return [
            _row(f"chat: a client reads {KEPT_ITEMS:,} messages", client, "limit", JOIN_S_MAX, "s"),
            _row(
                f"chat: a paused node fetches {KEPT_ITEMS:,} messages",
                away,
                "limit",
                JOIN_S_MAX,
                "s",
            ),
        ]

    def spammed(self, rounds: int, seconds: int) -> list[Row]:
        """The effect on trading of new accounts that send far more than the limit."""
        newcomers = range(self._people.stop, self._people.stop + NEWCOMERS)
        trio.run(bring, self._cluster, self._genesis, newcomers, False)
        plan = TalkPlan(SPAM_RATE, seconds + PREPARATION_S, self._rooms, newcomers, listen=False)
        quiet, loud = [], []
        for _ in range(rounds):
            quiet.append(self._trade(seconds))
            with talking(self._cluster.state, self._genesis, plan):
                loud.append(self._trade(seconds))
        name = (
            f"{TRADING_RATE} orders/s during {SPAM_RATE:,} messages/s from {NEWCOMERS} new accounts"
        )
        return [_beside(f"{name}, p99", quiet, loud)]

    def _trade(self, seconds: int) -> LoadReport:
        plan = LoadPlan(TRADING_RATE, seconds, TRADERS)
        return trio.run(run_load, self._cluster.state, self._genesis, plan, lambda _line: None)

    def _talk(self, plan: TalkPlan) -> TalkReport:
        with talking(self._cluster.state, self._genesis, plan) as report:
            return report()


async def open_rooms(cluster: Cluster, count: int) -> tuple[str, ...]:
    """The market's room and `count` others, for which one account pays the bonds."""
    names = [f"room{number}" for number in range(count)]
    async with traders.open_traders(cluster, ["host"], lambda _line: None) as (host,):
        for name in names:
            opened = await host.rooms.set_room(name)
        host.check_actions(await host.wait_executed(opened.id))
    return (MARKET, *(f"#{name}" for name in names))


async def bring(
    cluster: Cluster, genesis: NetworkGenesis, numbers: range, known: bool = True
) -> None:
    """Let accounts of a load deposit. If they shall be `known`, half of them sell a lot each to the
    others."""
    state, api = cluster.state, cluster.state.nodes[0].api
    accounts = load_accounts(genesis, numbers.stop)[numbers.start :]
    sellers, buyers = accounts[::2], accounts[1::2]
    for token, group in enumerate((sellers, buyers)):
        deposits = [(item.wallet.account, _UNITS) for item in group]
        await trio.to_thread.run_sync(traders.fund, state.evm, genesis, token, deposits)
    async with httpx.AsyncClient(timeout=60, trust_env=False) as http:
        with trio.fail_after(FUNDING_S_MAX):
            while not await _has(http, api, buyers[-1], 1):
                await trio.sleep(0.2)
            await authorize(http, api, genesis, accounts)
            if known:
                last_valid = (cluster.height(state.nodes[0].name) or 0) + LIFETIME_HEIGHTS
                sold = [_order(genesis, item, Side.SELL, last_valid) for item in sellers]
                bought = [_order(genesis, item, Side.BUY, last_valid) for item in buyers]
                orders = [*sold, *bought]
                for start in range(0, len(orders), PACK_ITEMS_MAX):
                    await post_pack(http, api, orders[start : start + PACK_ITEMS_MAX])
                while not await _has(http, api, buyers[-1], 0):
                    await trio.sleep(0.2)


def _order(genesis: NetworkGenesis, item: Account, side: Side, last_valid: int) -> bytes:
    order = Place(0, side, _PRICE, 1, Lifetime.GTC, SelfTrade.CANCEL_RESTING, "")
    signer = item.wallet.trading, genesis.network_id(), item.wallet.account
    return sign_envelope(*signer, item.nonce, last_valid, [order])


async def _has(http: httpx.AsyncClient, api: str, item: Account, token: int) -> bool:
    answer = await http.get(f"{api}/v1/accounts/{item.wallet.address}")
    known = answer.status_code == httpx.codes.OK
    return known and answer.json()["balances"][token]["free"] > 0


async def _read(api: str, room: str) -> float:
    """Seconds until a client has read and checked all messages of a room."""
    begun, read, before = time.monotonic(), 0, None
    async with Viewer.connect(api) as viewer:
        while page := await viewer.history(room, limit=PAGE_ITEMS, before=before):
            read, before = read + len(page), page[0].cid
    if read < KEPT_ITEMS:
        raise RuntimeError(f"the room has only {read:,} messages")
    return time.monotonic() - begun


def _absorbed(cluster: Cluster) -> int:
    """The number of messages that the paused node fetched by comparing rooms."""
    text = httpx.get(f"{cluster.node(_AWAY).api}/metrics", trust_env=False, timeout=60).text
    (line,) = [item for item in text.splitlines() if item.startswith("outcry_chat_absorbed_total")]
    return int(float(line.split()[1]))


def _beside(name: str, quiet: list[LoadReport], loud: list[LoadReport]) -> Row:
    ours, peers = ([report.latency_ms.p99 for report in runs] for runs in (loud, quiet))
    return _row(name, median(ours), "without chat", median(peers), "ms", ours)


def _row(
    name: str, ours: float, peer: str, value: float, unit: str, samples: list[float] | None = None
) -> Row:
    found = [round(sample, 3) for sample in samples or [ours]]
    return Row(name, round(ours, 3), peer, round(value, 3), round(ours / value, 3), unit, found)


if __name__ == "__main__":
    rows = measure()
    show(rows, title="Chat during trading")
    write(rows)
