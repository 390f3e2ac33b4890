"""Scales a node's storage limits to the soak test's disk.

With the usual limits, a node has to keep too much of an hour's history to write over its disk.
The test puts this folder on PYTHONPATH, so Python runs this file in each process of a node.
"""

import os
import sys

import outcry.consensus
import outcry.storage.index
from outcry.node.agreement import flush

DISK_MB = int(os.environ["OUTCRY_SOAK_DISK_MB"])
FILE_BYTES = DISK_MB << 14
LIMITS = {
    "SEQUENCED_HEIGHTS_MAX": 7 * DISK_MB,
    "SEGMENT_BYTES": FILE_BYTES,
    "LOG_KEPT_BYTES_MAX": FILE_BYTES,
    "PENDING_BYTES_MAX": max(FILE_BYTES, 3 << 20),  # orders come in a burst after a restart
    "JOURNAL_PRUNE_WRITES": 5 * DISK_MB,
}

storage = [module for name, module in sys.modules.items() if name.startswith("outcry.storage")]
for module in outcry.consensus, flush, *storage:
    for name in LIMITS.keys() & vars(module):
        setattr(module, name, min(getattr(module, name), LIMITS[name]))
flush.KEPT_SLOTS_ITEMS = {
    kind: min(kept, 25 * DISK_MB) for kind, kept in flush.KEPT_SLOTS_ITEMS.items()
}

if "outcry.node" in sys.orig_argv:  # workers do not import these
    from outcry.node.files import retention, uploads
    from outcry.node.orders.mempool import mempool

    uploads.DISK_SPARE_BYTES = FILE_BYTES
    retention.SLICE_SHARE = min(0.1, 15 / DISK_MB)  # slices of a few heights prune too slowly
    mempool.EXECUTED_HEIGHTS_MAX = min(mempool.EXECUTED_HEIGHTS_MAX, 2 * DISK_MB)
