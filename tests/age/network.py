"""A network whose history grows by the same trades every day, while its live state stays equal."""

import shutil
import time
from contextlib import ExitStack, contextmanager
from functools import partial
from unittest.mock import patch

import psutil
import trio
from msgspec.structs import replace

from outcry import client
from outcry.client.synchronous import Trader
from outcry.consensus.checkpoint_schedule import CheckpointSchedule
from outcry.devnet.layout import Layout
from outcry.devnet.plan import DAY_S
from outcry.exchange.types.file_request import FetchFile, sign_file_request
from outcry.exchange.types.scopes import Scope
from outcry.features.feeds.types.actions import AddFeeds, VoidFeeds
from outcry.features.marketplace.types.actions import CancelPurchase
from outcry.features.outcomes.types.actions import OpenOutcome
from outcry.features.perpetuals.types.actions import AddMargin
from outcry.features.pricing.service.downloads import DownloadMeter
from outcry.node.config import ApiSection, NodeSection, P2pSection
from outcry.node.keys import create_keys
from outcry.node.opening import open_node
from outcry.primitives.ipfs.cid import from_text, to_text
from outcry.storage import SnapshotFolder
from outcry.testing import local_node
from outcry.testing._validator import open_validator
from tests.age import counting
from tests.age.routes import GET_ROUTES, PROVEN_PATHS, route_counts
from tests.client.terms.trusting import accept_any
from tests.features.crosschain.service.sides import ManualSolver, ManualSwap
from tests.features.marketplace.catalog.stall import Stall, bundle, cid, picture
from tests.features.outcomes.local import operator_wallet, send, terms_from_now
from tests.features.outcomes.world import buy
from tests.waiting import WAIT_S, wait_until

SPOT, PERPETUAL, ROOM = "XOM-USD", "BTC-PERP", "XOM-USD"
DAILY_TRADES = 8  # in each market
LISTING = bundle("A lamp", [picture()])


class Network:
    """One validator in this process, and two traders."""

    def __init__(self, folder, local, traders, operator):
        self.folder, self.local, self.traders, self.operator = folder, local, traders, operator
        self.node = local._validator.node
        self.file = traders[0].put_file(Layout(folder).genesis).cid
        self.days = 0
        self.first_envelope = self.lock = self.purchase = self.feed = None
        self.stall = Stall(local, None, *traders)
        self.listing = self.stall.publish(LISTING)

    def age_to(self, days):
        while self.days < days:
            self.local.advance(DAY_S, step=DAY_S)
            self.local.advance(4)  # perpetual markets open after three good prices
            wait_until(lambda: not self.node.snapshots.is_busy)
            self._trade(*self.traders[:: 1 if self.days % 2 else -1])
            self._bet(*self.traders)
            self.purchase = self.stall.buy(self.listing)
            self.stall.do(self.stall.buyer, CancelPurchase(self.purchase))
            self.lock = trio.run(self._swap)
            self.local.advance(2)
            self.days += 1
        (rollup,) = self.node.index.rollups(1)
        self.node.index.settle_rollups(rollup.number)  # there is no vault that would take them

    def _trade(self, seller, buyer):
        for trader, side in (seller, "sell"), (buyer, "buy"):
            trader.confirm(trader.authorize())
            orders = [
                trader.order(SPOT, side, "10", "1"),
                trader.order(PERPETUAL, side, "0.001", "60000"),
            ]
            others = [AddMargin(1, 100 * 10**6), trader.withdrawal("USD", "5")]
            sent = trader.batch(others + orders * DAILY_TRADES)
            trader.confirm(sent)
            self.first_envelope = self.first_envelope or sent.id
        seller.say(ROOM, f"day {self.days:03}")

    def _bet(self, maker, taker):
        """Open a market on a new feed, and trade there. That of the day before becomes void."""
        earlier, self.feed = self.feed, self.days + 1
        voiding = [VoidFeeds([earlier])] if earlier else []
        self.operator.confirm(self.operator.authorize(Scope.STAKE))
        send(self.operator, AddFeeds([terms_from_now(self.local)]), *voiding)
        send(maker, OpenOutcome(self.feed, 10, 10**6), buy(10, "yes", 60, outcome=self.feed))
        send(taker, *[buy(1, "no", 40, outcome=self.feed)] * DAILY_TRADES)

    async def _swap(self):
        async with client.Trader.connect(self.local.url, self.traders[0].wallet) as trader:
            solver = ManualSolver(trader, lambda: self.local.time_ms)
            await solver.quote()
            swap = await ManualSwap(solver, self.traders[1].wallet).open()
            await swap.step("confirm")
            await solver.do(swap.traders.take())
        return swap.id

    def route_counts(self):
        """Ask each route once the newest state is signed, so that no proof has to wait."""
        found, paths = {}, GET_ROUTES.keys() - PROVEN_PATHS

        async def ask():
            found.update(await route_counts(self.node, paths, self._values_for))

        with patch.object(CheckpointSchedule, "wants_checkpoint", lambda *_: True):
            self.local.advance(0)
            wait_until(lambda: self.node.checkpoint(self.node.exchange.height))
        # No block is due meanwhile, and each route has a deadline of its own.
        with patch("outcry.testing._node.STALLED_S_MAX", WAIT_S * len(paths)):
            self.local._call(ask)
        return found

    def _values_for(self, path):
        index, market = self.node.index, SPOT
        if "/perpetuals" in path or "/margin" in path:
            market = PERPETUAL
        file = self.file if "/files/" in path else to_text(index.block(1).block)
        is_recent = path.endswith("/signed-events")  # it has only a window of the newest blocks
        first = index.transaction(self.first_envelope)
        return {
            **dict.fromkeys(["address", "account", "accounts"], self.traders[0].wallet.address),
            **dict.fromkeys(["symbol", "market", "ticker_id"], market),
            "cid": cid(LISTING) if "/shop/" in path else file,
            "feed": 1 if path.endswith("{feed}") else self.feed,
            "height": self.node.exchange.height if is_recent else first.height,
            "id": f"0x{self.first_envelope.hex()}",
            "index": 0,
            "lock": f"0x{self.lock.hex()}",
            "markets": 0,
            "name": "alice",
            "number": self.purchase if "/purchases/" in path else 1,
            "order": index.orders(self.traders[0].address, limit=1_000)[-1].order,
            "outcome": self.feed if path.endswith("/book") else 1,
            "request": f"0x{self._file_request().hex()}",
            "room": f"0x{bytes(32).hex()}" if "/private/" in path else ROOM,
            "side": "buy",
            "to": self.local.time_ms // 1_000 if "/udf/" in path else 1,
            "who": "v0",
        }

    def _file_request(self):
        owner, key = self.traders[0].address, self.traders[0].wallet.trading
        recipient, now_ms = self.node.service(DownloadMeter).recipient(), int(1_000 * time.time())
        request = FetchFile(owner, key.public, from_text(self.file), recipient, self.days, now_ms)
        return sign_file_request(request, key, self.node.network)

    def recovery_counts(self):
        """Start a copy of the running validator's files, which is what a kill leaves behind."""
        config, data = self.node.config, self.folder / f"crashed-{self.days}"
        shutil.copytree(config.index_path.parent, data, ignore=shutil.ignore_patterns("*-shm"))
        config = self._config(replace(config.node, data=str(data)), [])
        opening = open_validator(config, self.node.keys, self.local.time_ms)
        return trio.run(_counts_of, opening, lambda it: it.node.ledger.height >= self.local.height)

    @patch(
        "outcry.node.opening.SIGNED_INTERVAL_MS", 0
    )  # by the machine's clock, the network is new
    def join_counts(self):
        """Let a new gateway fetch and install the validator's newest snapshot."""
        (validator,) = Layout(self.folder).load().nodes
        data, genesis = self.folder / f"joined-{self.days}", self.node.config.node.genesis
        gateway = NodeSection("gateway", "gateway", genesis, data=str(data))
        opening = open_node(self._config(gateway, [validator.p2p]), create_keys())
        newest, *_ = SnapshotFolder(self.node.config.index_path.with_name("snapshots"))
        counts = trio.run(
            _counts_of, opening, lambda node: node.ledger.height == newest.manifest.height
        )
        return {**counts, "bytes fetched": newest.manifest.size}

    def _config(self, node, peers):
        p2p = P2pSection(bootstrap=peers)
        return replace(self.node.config, node=node, p2p=p2p, api=ApiSection())


async def _counts_of(opening, is_complete):
    """Count the work of entering a context."""
    written = psutil.Process().io_counters().write_chars
    with trio.fail_after(WAIT_S), counting.counting() as counts:
        async with opening as opened:
            assert is_complete(opened)
            return {**counts, "bytes written": psutil.Process().io_counters().write_chars - written}


@contextmanager
def open_network(folder):
    with local_node(folder) as local, ExitStack() as stack:
        local.set_price("BTC", 60_000)
        wallets = [local.wallet(USD=100_000, XOM=100_000) for _ in range(2)]
        connect = partial(Trader.connect, local.url, approve_terms=accept_any)
        traders = [stack.enter_context(connect(wallet)) for wallet in wallets]
        for trader in traders:
            trader.confirm(trader.authorize())
        # Chat and files need a key that is valid by the machine's clock.
        wait_until(lambda: 1_000 * time.time() > local.time_ms)
        traders[0].confirm(traders[0].names.take("alice"))
        operator = stack.enter_context(Trader.connect(local.url, operator_wallet(local)))
        yield Network(folder, local, traders, operator)
