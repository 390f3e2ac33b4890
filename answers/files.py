"""Files: what an account keeps on a node, and what validators keep for it."""

import msgspec

from outcry.answers.texts import Cid, Hex20, Number


class FileView(msgspec.Struct, frozen=True):
    """A file that an account stores on this node. `size` is in bytes."""

    cid: Cid
    name: str
    size: Number


class Files(msgspec.Struct, frozen=True):
    """The files that an account stores on this node, by name. Together they take `bytes` of the
    `bytes_max` that the account may use here."""

    account: Hex20
    files: list[FileView]
    bytes: Number
    bytes_max: Number


class Removed(msgspec.Struct, frozen=True):
    """The CID of a file that the account does not store on this node any more."""

    cid: Cid


class LeaseView(msgspec.Struct, frozen=True):
    """A lease: validators store a file of `size` bytes until the epoch `last` ends, at about
    `until_ms`.

    `keepers` are the names of these validators. They are drawn within an epoch; until then it is
    empty.
    """

    cid: Cid
    account: Hex20
    size: Number
    last: Number
    until_ms: Number
    is_free: bool
    keepers: list[str]


class LeasesOfAccount(msgspec.Struct, frozen=True):
    """The leases of an account, oldest first, and what leases cost. An epoch has `epoch_ms`.

    An owner leases `free_bytes` without charge, and uses `free_bytes_used` of them. More costs
    `units_per_gib` units of `token` for each GiB and epoch; if that is 0, no more is sold.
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
    more: ask again with `after` = `next`."""

    leases: list[LeaseView]
    next: Hex20 | None = None
