"""The actions, events, errors, stored records and queries of leases."""

from dataclasses import dataclass
from typing import Annotated

import msgspec

from outcry.answers.parameters import GivenCid, GivenHex20
from outcry.answers.queries import Query
from outcry.answers.texts import Cid, Hex20, Number
from outcry.exchange.types.actions import Action
from outcry.exchange.types.events.base import Event
from outcry.exchange.types.faults.orders import ActionFault
from outcry.exchange.types.scopes import Scope
from outcry.primitives.codec import Bytes20, Bytes32, Record, Unsigned
from outcry.primitives.ipfs.cid import CID_BYTES


class LeasesFull(ActionFault, code="E270"):
    """The lease is too long or large, or exceeds an owner's 500 files or the network's 20,000."""

    advice = "shorten the lease, or end another one: outcry file leases"


class UnknownLease(ActionFault, code="E271"):
    """The account has no lease for this file."""

    advice = "see the present leases: outcry file leases"


class LeaseDiffers(ActionFault, code="E272"):
    """The account has leased this file with another size or other pieces."""

    advice = "lease the identical file, or end the old lease: outcry file end-lease"


class Leased(Event, tag=72, gc=False):
    """Lease `lease` of the file `cid` runs up to and including the epoch `last`.

    It is a new one, or one that runs for longer now; `units` of the stake token were paid.
    """

    source: Bytes32
    account: Bytes20
    lease: Unsigned
    cid: bytes
    size: Unsigned
    pieces: Bytes32
    last: Unsigned
    units: Unsigned


class LeaseEnded(Event, tag=73, gc=False):
    """Validators keep the file no more: its time is over, or its owner has said so."""

    lease: Unsigned
    account: Bytes20
    cid: bytes


LEASE_BYTES_MAX = 2**30  # a larger file to be kept by validators: refused with E101
EPOCHS_MAX = 2**32  # more in one action: refused with E101

BinaryCid = Annotated[bytes, msgspec.Meta(min_length=CID_BYTES, max_length=CID_BYTES)]
LeaseSize = Annotated[int, msgspec.Meta(ge=1, le=LEASE_BYTES_MAX)]


class FileToLease(Record):
    """A file of `size` bytes. `pieces` is the root of the tree over its pieces."""

    cid: BinaryCid
    size: LeaseSize
    pieces: Bytes32


class Lease(Action, tag=42):
    """Have validators keep the file `cid` of `size` bytes for `epochs` more epochs, after the
    current one. `pieces` is the root of the tree over its pieces. See `features.leases.rules`."""

    scope = Scope.TRANSFER | Scope.CHAT
    weight = 5

    cid: BinaryCid
    size: LeaseSize
    pieces: Bytes32
    epochs: Annotated[int, msgspec.Meta(ge=1, le=EPOCHS_MAX)]


class EndLease(Action, tag=43):
    """Have the file `cid` kept no more."""

    scope = Scope.TRANSFER | Scope.CHAT
    weight = 3

    cid: BinaryCid


@dataclass(frozen=True, slots=True)
class LeaseStatistics:
    """The leases in force.

    files       files that validators keep now
    bytes       the size of these files
    free_files  kept files that cost nothing
    free_bytes  the size of the files that cost nothing
    """

    files: int
    bytes: int
    free_files: int
    free_bytes: int


class LeaseRecord(Record):
    """The stored form of a `rules.LeasedFile`; its place is that in the list."""

    number: Unsigned
    account: Bytes20
    owner: Bytes20
    cid: bytes
    size: Unsigned
    pieces: Bytes32
    last: Unsigned
    is_free: bool
    key: bytes


class LeasesRecord(Record):
    """The stored state of the leases in epoch `epoch`, by place. `keyed`, `next` are numbers of
    leases. `ending` has those that end with each epoch, in the order in which they do."""

    epoch: Unsigned
    keyed: Unsigned
    next: Unsigned
    leases: list[LeaseRecord]
    ending: list[tuple[Unsigned, list[Unsigned]]]


class LeaseView(msgspec.Struct, frozen=True):
    """A lease: validators store a file of `size` bytes until the epoch `last` ends, at about
    `until_ms`.

    `keepers` are the names of these validators. They are drawn within an epoch; until then it is
    empty. If the network holds the file (`is_held`), the lease has no fixed end, and `last` is
    the present epoch. `attesters` are up to 32 validators without a seat that keep further copies.
    """

    cid: Cid
    account: Hex20
    size: Number
    last: Number
    until_ms: Number
    is_free: bool
    keepers: list[str]
    is_held: bool = False
    attesters: list[str] = []


class LeasesOfAccount(msgspec.Struct, frozen=True):
    """The leases of an account, oldest first, and what leases cost. An epoch has `epoch_ms`.

    An owner leases `free_bytes` without charge, and uses `free_bytes_used` of them. More costs
    `units_per_gib` units of `token` for each GiB and epoch; if that is 0, `/v1/fees/services` has
    the price, or no more is sold.
    """

    account: Hex20
    leases: list[LeaseView]
    epoch_ms: Number
    free_bytes: Number
    free_bytes_used: Number
    token: str
    units_per_gib: Number


class LeasesOfFile(msgspec.Struct, frozen=True):
    """The leases of a file, by the addresses of their accounts. If `next` is not null, there are
    more: ask again with `after` = `next`. Of several held ones, the oldest that fit are shown."""

    leases: list[LeaseView]
    next: Hex20 | None = None


class AccountQuery(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    account: GivenHex20


class FileQuery(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    cid: GivenCid
    after: GivenHex20 | None = None


LEASES = Query(
    "/v1/leases", "The leases of an account, and what leases cost", LeasesOfAccount, AccountQuery
)
FILE_LEASES = Query(
    "/v1/leases/{cid}",
    "Which validators store a leased file, and until when",
    LeasesOfFile,
    FileQuery,
)
