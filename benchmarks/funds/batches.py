"""What a batch of tickets costs a block: `python -m benchmarks.funds.batches`.

It counts processor time, beside a block in which the same accounts shield money.
"""

from time import process_time

from benchmarks.rows import Row, report
from benchmarks.support.turns import compared, in_turns
from outcry.exchange import BlockInput
from outcry.exchange.envelope import Admitted
from outcry.features.funds.types.terms import BATCH_DELAY_MS, BATCH_TICKETS_MAX
from tests.features.funds.rules.world import FundWorld

REPETITIONS = 11  # the envelopes are valid for 100 blocks


def measure(repetitions: int = REPETITIONS) -> list[Row]:
    """A block with the largest batch, and one with as many shieldings."""
    world = FundWorld()
    providers, exchange = world.providers(BATCH_TICKETS_MAX), world.exchange

    def block_ms(*transactions: Admitted) -> float:
        at = exchange.height + 1, exchange.time_ms + BATCH_DELAY_MS
        started = process_time()
        exchange.apply(BlockInput(*at, transactions))
        return 1e3 * (process_time() - started)

    def batch() -> float:
        block_ms(*(one.envelope(world.ticket(level=100)) for one in providers))
        return block_ms()

    def shieldings() -> float:
        return block_ms(*(one.envelope(world.shield(1)) for one in providers))

    before = len(world.notes.entries)
    ours, theirs = in_turns([batch, shieldings], repetitions)
    assert len(world.notes.entries) - before == 4 * repetitions * len(providers), "all made notes"
    name = f"block with a batch of {len(providers)} tickets"
    return [compared(name, ours, "as many shieldings", theirs, "ms")]


if __name__ == "__main__":
    report(measure(), title="Batches")
