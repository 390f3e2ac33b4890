"""Limits and defaults in docs/operations/storage.md."""

from outcry.chat._retention import LANE
from outcry.chat.sealed import LANES
from outcry.consensus import SEQUENCED_HEIGHTS_MAX
from outcry.exchange.types.genesis import StorageRules
from outcry.features.marketplace.service.fetching import RETRY_S, RETRY_S_MAX
from outcry.features.marketplace.service.uploads import UNNAMED_MS_MAX
from outcry.node.files import retention, space
from outcry.node.files.pruning import DISK_CHECK_S, LOOSE_SHARE, PAUSE_S
from outcry.node.files.uploads import DISK_SPARE_BYTES, RESERVE_SPARE_SHARE
from outcry.node.sync import repair
from outcry.node.sync.snapshots.history import ROLLUPS_ITEMS_MAX
from outcry.node.sync.snapshots.local import SCHEDULE, STOP_MS_MAX
from outcry.node.sync.snapshots.resync import STALLED_S
from outcry.node.sync.snapshots.service import RECORDS_PER_EPOCH, SIGNED_INTERVAL_MS
from outcry.p2p._blocks import FOREIGN_BLOCK_BYTES_MAX
from outcry.storage._database import FILE_PAGES_MAX
from outcry.storage.file_buffer import PAGE_BYTES
from outcry.storage.history.pruning import ACCOUNT_DAYS_KEPT
from outcry.storage.medium import FILES
from outcry.storage.snapshots import SNAPSHOTS_KEPT_ITEMS
from tests.test_tidy import ROOT

_NUMBERS = {2: "two", 10: "ten"}
_SHARES = {0.5: "half"}
_LEASES = StorageRules()
_KUBO = (ROOT / "scripts/setup-extras").read_text().partition("KUBO_VERSION=")[2].split()[0]

FIGURES = [
    "frees at most 5% of the file",  # in release 0.4.0, which never changes
    f"at {repair.SCRUB_BYTES_PER_S // 10**6} MB a second",
    f"a pause of {repair.SCRUB_PAUSE_S // 3_600} hours",
    f"asks again every {repair.RETRY_PAUSE_S} seconds",
    f"fails after {repair.START_WAIT_S_MAX} seconds",
    f"executed no block for {STALLED_S} seconds",
    f"all but the last {ROLLUPS_ITEMS_MAX:,} rollup blocks",
    f"{UNNAMED_MS_MAX // 60_000} minutes if no action",
    f"after {RETRY_S} second, and doubles that pause up to {RETRY_S_MAX // 60} minutes",
    f"{ACCOUNT_DAYS_KEPT} days longer than fills",
    f"the newest {LANE.in_room:,} messages in each of the {len(LANES)} groups",
    f"or they take {_SHARES[LOOSE_SHARE]} of the space that pins leave",
    f"limit of {FILE_PAGES_MAX * FILES.page_bytes / 10**12:.1f} TB",
    f"{SEQUENCED_HEIGHTS_MAX:,} blocks before that",
    f"{space.RESERVE_SHARE:.0%} of the disk up to {space.RESERVE_BYTES_MAX // 10**9} GB",
    f"{space.RESERVE_SNAPSHOTS} times the largest snapshot",
    f"older than {retention.RECENT_DAYS} days",
    f"down to {retention.PEERS_SHARE:.0%} of the space",
    f"less than {space.SPARED_SHARE:.0%} of the reserve's size",
    f"Once {space.HELD_BACK_SHARE:.0%} of the reserve is used",
    f"less than {space.LOW_SHARE:.0%} of the reserve is free",
    f"less than {_SHARES[RESERVE_SPARE_SHARE]} of the reserve",
    f"measures the disk every {DISK_CHECK_S} seconds",
    f"applies other limits every {_NUMBERS[PAUSE_S // 60]} minutes",
    f"the {_NUMBERS[SNAPSHOTS_KEPT_ITEMS]} newest of each",
    f"after {SCHEDULE[0][1]:,} blocks, envelopes and events",
    f"for each page of {PAGE_BYTES:,} bytes",
    f"at most every {SCHEDULE[0][0]} seconds",
    f"after {SCHEDULE[1][0] // 60} minutes if there were {SCHEDULE[1][1]:,}",
    f"every {SIGNED_INTERVAL_MS // 60_000} minutes of a longer epoch",
    f"would take more than {STOP_MS_MAX // 1_000} seconds",
    f"With more than {RECORDS_PER_EPOCH:,} accounts and orders, only every second epoch",
    f"with more than {2 * RECORDS_PER_EPOCH:,} every third",
    f"blocks of more than {FOREIGN_BLOCK_BYTES_MAX >> 20} MiB from a daemon",
    f"The tests run against Kubo {_KUBO}",
    f"all leases take up to {_LEASES.bytes_max >> 30} GiB, of which each of five validators "
    f"stores about {_LEASES.bytes_max * _LEASES.copies // 5 >> 30}",
    f"less than {DISK_SPARE_BYTES // 10**9} GB free",
]
