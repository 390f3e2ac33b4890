"""Five validators under a flood from one owner and from 1,000, and the cost of the meter.

For a minute, honest traders send 20 sealed orders a second, and owners with 100,000 USD in all send
300 envelopes a second that pay no fees. Twelve small traders with 100 USD send one order each,
which their SDK repeats. Afterwards each block is executed three more times, and its best time is
compared with that of a full block of 500 plain orders.

Floods in large states, through a dishonest node, or through windows that were widened beforehand
are not measured.

Without compiled modules, the meter takes 5% of a validator's time. The makers of
`benchmarks.orders` got no refusal at the rates that a 2 GHz Xeon can carry: 800 single orders a
second, and 4,000 in batches of ten.
"""

import tempfile
from pathlib import Path

from benchmarks.flood.envelopes import HIDDEN, UNFILLABLE
from benchmarks.flood.network import REPLAYS, Flood, measure
from benchmarks.flood.plain import PlainOrders, plain_rows
from benchmarks.rows import report
from benchmarks.support.logs import quiet_logs
from outcry.devnet.cluster import Cluster
from outcry.devnet.load import LoadPlan
from outcry.devnet.plan import Plan
from outcry.settlement.anvil import find_anvil

HONEST = LoadPlan(rate=20, seconds=60, accounts=100, sealed=True)
FLOOD_RATE = 300
FLOODS = {
    "one owner floods": Flood(1, FLOOD_RATE, HONEST),
    "1,000 owners flood": Flood(1_000, FLOOD_RATE, HONEST),
    "one owner floods, unfillable": Flood(1, FLOOD_RATE, HONEST, [UNFILLABLE]),
    "1,000 owners flood, unfillable": Flood(1_000, FLOOD_RATE, HONEST, [UNFILLABLE]),
    "one owner floods, sealed": Flood(1, FLOOD_RATE, HONEST, [HIDDEN], is_sealed=True),
    "1,000 owners flood, sealed": Flood(1_000, FLOOD_RATE, HONEST, [HIDDEN], is_sealed=True),
}
EPOCH_MS = 600_000


def main() -> None:
    quiet_logs()
    rows = plain_rows()
    evm_kind = "anvil" if find_anvil() else "embedded"  # which takes minutes for the deposits
    for name, flood in FLOODS.items():
        with tempfile.TemporaryDirectory() as folder, Cluster(Path(folder, "state")) as cluster:
            cluster.up(Plan(validators=5, traders=0, epoch_ms=EPOCH_MS, evm_kind=evm_kind))
            outcome = measure(cluster, flood)
        plain = PlainOrders()
        rows += outcome.rows(name, 1_000 * min(plain.block_s() for _ in range(REPLAYS)))
    report(rows, title="The work meter under a flood")


if __name__ == "__main__":
    main()
