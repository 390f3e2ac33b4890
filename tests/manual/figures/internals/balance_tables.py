"""Limits and defaults in docs/internals/balance-tables.md."""

from outcry.node.settlement import tables
from outcry.primitives.evm.anchors import PART_BYTES_MAX
from outcry.primitives.evm.balance_table import UNREAD_ROLLUPS_MIN
from outcry.settlement.tables import fetching, files, worker

assert (tables.UPDATE_INTERVAL_S, tables.GAS_SHARE_MAX) == (3_600, 0.5)

FIGURES = [
    f"may take {fetching.DOWNLOAD_S_MAX // 60} minutes",
    f"every {files.SAVE_INTERVAL_S:g} seconds of reading",
    f"at least {UNREAD_ROLLUPS_MIN} rollup blocks",
    f"{tables.FIRST_UPDATE_S // 60} minutes after its start",
    f"at most {1 / tables.REQUEST_PAUSE_S:g} requests a second",
    f"{worker.LOGS_TO_TABLE_RATIO} times as long",
    f"at least {worker.LOG_BYTES_MIN // 10**6} MB",
    f"turns of {worker.TURN_UPDATES} hours",
    f"for each {PART_BYTES_MAX:,} bytes",
]
