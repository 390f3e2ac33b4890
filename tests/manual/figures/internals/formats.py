"""The figures on docs/internals/formats.md."""

from outcry.chat.sealed import PAYLOAD_SIZES
from outcry.chat.stamps import STAMP_TRIES
from outcry.node.files.uploads import CLOCK_SKEW_MS_MAX
from outcry.p2p._blocks import ANSWER_COST_BYTES, FOREIGN_BLOCK_BYTES_MAX, OWN_BLOCK_BYTES_MAX
from outcry.p2p._ledger import WANTS_WAITING_MAX
from outcry.p2p.limits import Limits
from outcry.primitives.ipfs.cid import CID_BYTES
from outcry.primitives.ipfs.unixfs import UNIXFS_V0, UNIXFS_V1, UNIXFS_V1_2025
from outcry.primitives.sealing.shamir import KEY_BYTES
from outcry.storage.ipfs.unixfs import FILE_BYTES_MAX
from outcry.storage.snapshots import CHUNK_BYTES, CHUNKS_ITEMS_MAX

_KIB, _MIB, _GIB = 1 << 10, 1 << 20, 1 << 30
_SPANS = {60_000: "a minute"}
_LIMITS = Limits()
_SIZES = [f"{size:,}" for size in PAYLOAD_SIZES]


def _cut(profile: object) -> str:
    size = profile.chunk_bytes
    shown = f"{size // _MIB} MiB" if size >= _MIB else f"{size // _KIB} KiB"
    return f"{shown} | {profile.width:,} | CIDv{profile.version}"


FIGURES = [
    f"until there are at most {CHUNKS_ITEMS_MAX:,} chunks",
    f"Other software gets blocks up to {FOREIGN_BLOCK_BYTES_MAX // _MIB} MiB, "
    f"and Outcry nodes up to {OWN_BLOCK_BYTES_MAX // _MIB} MiB",
    f"If {WANTS_WAITING_MAX:,} requests of a peer wait",
    f"An answer counts as at least {ANSWER_COST_BYTES // _KIB} KiB, so a peer gets at most "
    f"{_LIMITS.block_bytes_per_peer / ANSWER_COST_BYTES:,.0f} answers a second",
    f"can exceed {FOREIGN_BLOCK_BYTES_MAX // _MIB} MiB",
    f"It has {CID_BYTES} bytes",
    f"the key that opens it, {KEY_BYTES} bytes",
    f"The payload has {', '.join(_SIZES[:-1])} or {_SIZES[-1]} bytes",
    f"a number below 2^64 / {STAMP_TRIES}",
    f"| `UNIXFS_V1`, Outcry's | raw | {_cut(UNIXFS_V1)} |",
    f"| `UNIXFS_V0` | in DAG-PB | {_cut(UNIXFS_V0)} |",
    f"| `UNIXFS_V1_2025` | raw | {_cut(UNIXFS_V1_2025)} |",
    f"up to {FILE_BYTES_MAX // _GIB} GiB",
    f"`time_ms` must be less than {_SPANS[CLOCK_SKEW_MS_MAX]} from the node's clock",
    f"in raw chunks of {CHUNK_BYTES // _KIB} KiB",
]
