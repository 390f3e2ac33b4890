"""Full blocks of plain orders in one process."""

from itertools import count
from statistics import median
from time import process_time

from benchmarks.rows import Row
from outcry.consensus.sequencer import BATCH_ITEMS_MAX
from outcry.devnet.creation import TOKENS
from outcry.devnet.load import make_actions
from outcry.devnet.markets import FEES, STANDARD
from outcry.exchange import Admitted, BlockInput, Entry, EntryKind, Exchange
from outcry.exchange.envelope import Envelope
from outcry.exchange.money.accounts import TradingKey
from outcry.exchange.money.deposits import Deposits
from outcry.exchange.types.events import Placed
from outcry.exchange.types.genesis import ExchangeGenesis
from outcry.exchange.types.scopes import SCOPE_ALL
from outcry.primitives.evm.guard import GUARDED_VERSION
from outcry.primitives.runtime.collector import quiet_collector

NETWORK = KEY = bytes(32)
UNITS = 10**12  # of each token, for each owner
BLOCK_MS = 1_000
SHAPES = {"alone in its envelope": (BATCH_ITEMS_MAX, 1), "one of 64": (50, 64)}


class PlainOrders:
    """An exchange in which each of `owners` sends one envelope a block, as `devnet load` does."""

    def __init__(self, owners: int = BATCH_ITEMS_MAX) -> None:
        genesis = ExchangeGenesis(
            chain_id=1,
            tokens=TOKENS,
            markets=[STANDARD],
            fee_account=b"\xff" * 20,
            powers=[1],
            rollup_interval_ms=BLOCK_MS,
            fees=FEES,
            vault_version=GUARDED_VERSION,
        )
        self._exchange = exchange = Exchange(genesis, NETWORK)
        self._owners = [number.to_bytes(20) for number in range(1, owners + 1)]
        self._numbers = count()
        for owner in self._owners:
            for token in STANDARD.base, STANDARD.quote:
                entry = Entry(0, EntryKind.DEPOSIT, owner, token, UNITS, bytes(32))
                exchange.context.the(Deposits).credit(entry)
            key = exchange.accounts.known(owner).keys[KEY] = TradingKey()
            key.authorize(SCOPE_ALL, 2**62, 0)

    def block_s(self, batch: int = 1) -> float:
        """The processor time of the next block, with `batch` orders in each envelope."""
        exchange, height = self._exchange, self._exchange.height + 1
        envelopes = tuple(
            Admitted(
                number.to_bytes(32),
                Envelope(NETWORK, owner, KEY, height - 1, height, b"", bytes(64)),
                tuple(make_actions(number, len(self._owners), batch)),
            )
            for owner, number in zip(self._owners, self._numbers, strict=False)
        )
        block = BlockInput(height, height * BLOCK_MS, envelopes)
        with quiet_collector():
            began = process_time()
            result = exchange.apply(block)
            seconds = process_time() - began
        if sum(type(event) is Placed for event in result.events) < batch * len(envelopes):
            raise AssertionError("a block of plain orders was not executed whole")
        return seconds


def plain_rows(repetitions: int = 15) -> list[Row]:
    """The time of a plain order, in each shape of envelope."""
    rows = []
    for shape, (owners, batch) in SHAPES.items():
        orders = PlainOrders(owners)
        times_us = [1e6 * orders.block_s(batch) / (owners * batch) for _ in range(repetitions)]
        name = f"execution of an order, {shape}"
        rows.append(Row(name, median(times_us), "", None, None, "µs", times_us))
    return rows
