"""The limits and defaults on docs/internals/consensus.md."""

from outcry.client.envelopes.submission import LIFETIME_BLOCKS
from outcry.consensus import Evidence, Slot, Timing
from outcry.consensus.block import BLOCK_EVIDENCE_ITEMS_MAX, LEGACY_SEED_BYTES_MAX, SEED_BYTES_MAX
from outcry.consensus.checkpoint_schedule import CHECKPOINT_GAP_MS
from outcry.consensus.evidence import Said
from outcry.consensus.late import LATE_ROUNDS_MAX, LATE_VOTES_ITEMS_MAX
from outcry.consensus.leaders import (
    PENALTY_GROWTH,
    PENALTY_ROUNDS,
    PENALTY_ROUNDS_MAX,
    SKIPPED_ROUNDS_MAX,
)
from outcry.consensus.position import POSITION_PENDING_ITEMS_MAX
from outcry.consensus.replica import patience
from outcry.consensus.replica.attester import BURST_GAP_MS, UNSIGNED_MS_MAX
from outcry.consensus.replica.missing import BLOCK_PAUSE_MS
from outcry.consensus.replica.pacemaker import (
    FORWARD_QC_MS,
    GATHER_MS_MAX,
    LINGER_MS_MAX,
    REFRESH_MS_MAX,
    Pacemaker,
)
from outcry.consensus.replica.quick_timeout import LOOK_MS
from outcry.consensus.replica.state import RECENT_BLOCKS_MAX
from outcry.consensus.replica.watch import WATCH_MARGIN_MS
from outcry.consensus.restart_plan import SKIPPED_AHEAD_MS_MAX
from outcry.consensus.sequencer import PENDING_HEIGHTS_MAX
from outcry.consensus.timing import RIDE_MS_MAX, ROUND_TIMEOUT_MS_MAX
from outcry.exchange.exchange import LIFETIME_HEIGHTS_MAX
from outcry.exchange.money.rollups import UNSETTLED_ITEMS_MAX
from outcry.features.perpetuals.service.oracle.reporting import MOVE_PPM_MAX
from outcry.node.agreement.pace import (
    BUSY_PERCENT_MAX,
    BUSY_PERCENT_MIN,
    OWN_CORE_PAUSE_MS_MAX,
    OWN_CORE_PERCENT_MIN,
    PAUSE_MS_MAX,
    SHARED_CORE_PERCENT_MAX,
)
from outcry.node.orders.mempool.mempool import WAITING_HEIGHTS_MAX
from outcry.node.rest import LAG_MS, MISSING_MS
from outcry.node.sync.requests import CHAIN_TURN_MS_MAX, QUIET_MS_MAX
from outcry.node.sync.wire import CHAIN_BLOCKS_ITEMS_MAX, CHAIN_BYTES_MAX
from outcry.primitives import codec
from outcry.primitives.ipfs.cid import CID_BYTES
from outcry.primitives.validator_set import LEGACY_VALIDATORS_MAX, VALIDATORS_ITEMS_MAX

USUAL = Timing()
EVERY = {1_000: "every second"}
SECONDS = {5_000: "five seconds"}
GROWTH = {2: "doubles"}
HALF_MORE = {USUAL.round_timeout_ms * 3 // 2: "grows by half"}

_SAID = Said(bytes(CID_BYTES), bytes(64))
_LARGEST = len(codec.encode(Evidence(Slot.VOTE, 2**63 - 1, 2**63 - 1, 31, _SAID, _SAID)))

FIGURES = [
    f"waits up to {LINGER_MS_MAX} ms after the QC",
    f"{patience.PATIENCE_ROUNDS} *usual rounds*, and at least {patience.PATIENCE_MS_MIN} ms",
    f"the first {patience.MEASURED_ROUNDS} rounds of an epoch",
    f"those later than {patience.VOTE_LAG_MS_MAX} ms",
    f"stall in the last {patience.REMEMBERED_ROUNDS} rounds",
    f"reads its clock every {LOOK_MS} ms",
    f"its time is {CHECKPOINT_GAP_MS} ms or more after",
    f"none was executed for {BURST_GAP_MS} ms",
    f"was executed {UNSIGNED_MS_MAX} ms ago",
    f"the {RECENT_BLOCKS_MAX:,} blocks before it",
    f"more than {POSITION_PENDING_ITEMS_MAX:,} reported envelopes",
    f"another gateway every {QUIET_MS_MAX // 1_000} s",
    f"at most {CHAIN_BLOCKS_ITEMS_MAX} blocks or {CHAIN_BYTES_MAX // 2**20} MiB",
    f"its first answer after {CHAIN_TURN_MS_MAX // 1_000} s",
    f"more than {SKIPPED_AHEAD_MS_MAX // 3_600_000} hours beyond",
    f"at most the next {UNSETTLED_ITEMS_MAX + 1}, and one more",
    f"{EVERY[USUAL.resend_ms]} while the round lasts",
    f"at least every {Pacemaker(USUAL).idle_ride_due_ms} ms to tell the time",
    f"does not come within {RIDE_MS_MAX} ms",
    f"every {USUAL.report_interval_ms} ms with something to report, "
    f"otherwise {EVERY[USUAL.report_idle_ms]}",
    f"proposes after {USUAL.idle_interval_ms} ms",
    f"for {USUAL.awake_rounds} rounds after an envelope",
    f"moved by more than {MOVE_PPM_MAX / 10_000}%",
    f"{USUAL.rest_ms // 1_000} s after the newest final block",
    f"those of all, and at most {REFRESH_MS_MAX} ms",
    f"for {MISSING_MS // 60_000} minutes after a client",
    f"{LAG_MS / 1_000} s behind it",
    f"busy for more than {BUSY_PERCENT_MIN}% of its time",
    f"up to {PAUSE_MS_MAX} ms more, at {BUSY_PERCENT_MAX}%",
    f"is {OWN_CORE_PAUSE_MS_MAX} ms if the loop runs for {OWN_CORE_PERCENT_MIN}%",
    f"full {PAUSE_MS_MAX} ms if other processes leave it only {SHARED_CORE_PERCENT_MAX}%",
    f"blocks are at least {USUAL.block_interval_ms} ms apart",
    f"begin at least {2 * USUAL.block_interval_ms} ms apart",
    f"no more than {1_000 // USUAL.block_interval_ms} blocks a second",
    *(
        f"| {blocks:,} | {blocks * USUAL.block_interval_ms / 1_000:g} s |"
        for blocks in (
            LIFETIME_BLOCKS,
            LIFETIME_HEIGHTS_MAX,
            WAITING_HEIGHTS_MAX,
            PENDING_HEIGHTS_MAX,
            LATE_ROUNDS_MAX,
        )
    ),
    f"if that is {FORWARD_QC_MS} ms late with its proposal",
    f"waits up to {GATHER_MS_MAX} ms until a quorum has reported",
    f"in time ({USUAL.round_timeout_ms / 1_000} s at first)",
    f"| places | {LEGACY_VALIDATORS_MAX} | {VALIDATORS_ITEMS_MAX} |",
    f"| bytes of a sealed seed | {LEGACY_SEED_BYTES_MAX:,} | {SEED_BYTES_MAX:,} |",
    f"one every {BLOCK_PAUSE_MS} ms",
    f"at most {LATE_VOTES_ITEMS_MAX} each, for certified ancestors of the last "
    f"{LATE_ROUNDS_MAX} rounds",
    f"below {-(-_LARGEST // 100) * 100} bytes whatever was signed",
    f"at most {BLOCK_EVIDENCE_ITEMS_MAX} pieces in a block",
    f"passed over for {PENALTY_ROUNDS} rounds. Each further failure in a row "
    f"{GROWTH[PENALTY_GROWTH]} that, up to {PENALTY_ROUNDS_MAX:,} rounds",
    f"Of a gap of more than {SKIPPED_ROUNDS_MAX} rounds, only the last {SKIPPED_ROUNDS_MAX} count",
    f"more than {SECONDS[WATCH_MARGIN_MS]} of block time",
    f"within {SECONDS[WATCH_MARGIN_MS]}.",
    f"The time limit {HALF_MORE[USUAL.patience(1)]} with each round given up in a row, "
    f"to at most {ROUND_TIMEOUT_MS_MAX // 1_000} s",
]
