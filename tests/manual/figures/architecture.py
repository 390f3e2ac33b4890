"""The limits on docs/architecture.md."""

from outcry.consensus.sequencer import BATCH_ITEMS_MAX
from outcry.exchange.types.actions import ACTIONS_ITEMS_MAX
from outcry.node.agreement.driver import QUICK_FLUSH_MS_MAX, UNEXECUTED_BLOCKS_MAX
from outcry.node.api.routes.blocks import EVENTS_BYTES_MAX
from outcry.node.execution.executor import CHECKPOINT_HEIGHTS
from outcry.node.execution.ledger import UNRECORDED_BLOCKS_MAX
from outcry.node.execution.recent_blocks import RECENT_BLOCKS_MAX, RECENT_BYTES_MAX
from outcry.node.ipc.batches import UNRECORDED_ITEMS_MAX
from outcry.node.ipc.parent import SILENT_S_MAX
from outcry.node.orders.mempool.batches import UNOPENED_BATCHES_MAX

FIGURES = [
    f"up to {ACTIONS_ITEMS_MAX} *actions*",
    f"At most {BATCH_ITEMS_MAX} of them become the *batch* of a block",
    f"Every {CHECKPOINT_HEIGHTS} blocks, and whenever a rollup block is cut",
    f"until {UNRECORDED_BLOCKS_MAX} blocks or {UNRECORDED_ITEMS_MAX:,} envelopes are not recorded",
    f"shares for {UNOPENED_BATCHES_MAX} more blocks, and votes for {UNEXECUTED_BLOCKS_MAX} after",
    f"while a flush takes at most {QUICK_FLUSH_MS_MAX:g} ms",
    f"at most {UNRECORDED_BLOCKS_MAX} blocks ahead of the index",
    f"answers no ping for {SILENT_S_MAX} s",
    f"the last {RECENT_BLOCKS_MAX:,} blocks (at most {RECENT_BYTES_MAX >> 20} MB",
    f"the next signed root have at most {EVENTS_BYTES_MAX >> 20} MB",
]
