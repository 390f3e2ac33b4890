"""Full blocks of plain orders in one process, with and without allowances and a budget."""

from functools import partial
from itertools import count
from statistics import median
from time import process_time

from benchmarks import stages
from benchmarks.rows import Row
from benchmarks.support.turns import compared, in_turns
from outcry.consensus.sequencer import BATCH_ITEMS_MAX
from outcry.devnet.creation import TOKENS
from outcry.devnet.load import make_actions
from outcry.devnet.markets import FEES, STANDARD
from outcry.exchange import Admitted, BlockInput, Entry, EntryKind, Exchange
from outcry.exchange.envelope import Envelope
from outcry.exchange.money.accounts import TradingKey
from outcry.exchange.money.deposits import Deposits
from outcry.exchange.protocol import NEWEST
from outcry.exchange.types.events import Placed
from outcry.exchange.types.genesis import ExchangeGenesis
from outcry.exchange.types.scopes import SCOPE_ALL
from outcry.exchange.work.allowances import Allowances
from outcry.exchange.work.carry_over import CarryOver
from outcry.primitives.runtime.collector import quiet_collector

NETWORK = KEY = bytes(32)
UNITS = 10**12  # of each token, for each owner
BLOCK_MS = 1_000
SHAPES = {"alone in its envelope": (BATCH_ITEMS_MAX, 1), "one of 64": (50, 64)}


class PlainOrders:
    """An exchange in which each of `owners` sends one envelope a block, as `devnet load` does."""

    def __init__(self, owners: int = BATCH_ITEMS_MAX, *, is_metered: bool = True) -> None:
        genesis = ExchangeGenesis(
            chain_id=1,
            tokens=TOKENS,
            markets=[STANDARD],
            fee_account=b"\xff" * 20,
            powers=[1],
            rollup_interval_ms=BLOCK_MS,
            fees=FEES,
        )
        self._exchange = exchange = Exchange(genesis, NETWORK)
        exchange.upgrade_to(NEWEST)
        if not is_metered:
            del exchange.context.features[Allowances], exchange.context.features[CarryOver]
            exchange.engine.meter.is_enforced = False
            exchange.upgrade_to(NEWEST)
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
        block = BlockInput(height, height * BLOCK_MS, envelopes, version=NEWEST)
        with quiet_collector():
            began = process_time()
            result = exchange.apply(block)
            seconds = process_time() - began
        if sum(type(event) is Placed for event in result.events) < batch * len(envelopes):
            raise AssertionError("a block of plain orders was not executed whole")
        return seconds


def overhead_rows(repetitions: int = 15) -> list[Row]:
    """The time of a plain order, with the same exchange without the meter's rules as reference."""
    rows = []
    for shape, (owners, batch) in SHAPES.items():
        both = PlainOrders(owners), PlainOrders(owners, is_metered=False)
        times = in_turns([partial(one.block_s, batch) for one in both], repetitions)
        ours, theirs = ([1e6 * one / (owners * batch) for one in found] for found in times)
        rows.append(compared(f"execution of an order, {shape}", ours, "unmetered", theirs))
    return rows


def whole_order_row(repetitions: int = 15, orders: int = 2_000) -> Row:
    """All that a validator does for an order, with and without what the meter adds to it.

    The stages and the two exchanges take turns, so the share does not follow the machine's speed.
    """
    both = PlainOrders(), PlainOrders(is_metered=False)
    works = [*(one.block_s for one in both), lambda: stages.measure(orders)[-1].ours]
    *blocks_s, stages_us = in_turns(works, repetitions)
    shares = [
        1e6 * (metered_s - unmetered_s) / BATCH_ITEMS_MAX / order_us
        for metered_s, unmetered_s, order_us in zip(*blocks_s, stages_us, strict=True)
    ]
    metered_us = [median(stages_us) * (1 + share) for share in shares]
    return compared("all stages of an order", metered_us, "unmetered", stages_us)
