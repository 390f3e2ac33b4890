"""Limits and defaults in docs/trading/files.md."""

from outcry.exchange.types.file_request import FILE_NAME_CHARS_MAX
from outcry.exchange.types.genesis import StorageRules
from outcry.features.leases.rules import (
    LEASE_EPOCHS_MAX,
    LEASES_ITEMS_MAX,
    LEASES_PER_OWNER_ITEMS_MAX,
    OWNER_PARTS,
)
from outcry.features.leases.types import LEASE_BYTES_MAX
from outcry.features.pricing.rules.downloads import CREDITS_PER_OWNER_ITEMS_MAX
from outcry.features.pricing.service import downloads
from outcry.features.pricing.types.actions import LEASE_DAYS_MAX
from outcry.features.pricing.types.terms import LEASE_BYTES_MIN
from outcry.node.api.sending import LONG_ANSWERS_PER_CLIENT_MAX
from outcry.node.config import StorageSection
from outcry.node.files.downloads import FETCHED_BYTES_MAX
from outcry.node.files.uploads import FILES_PER_ACCOUNT_MAX

_GB, _GIB = 10**9, 2**30
_NUMBERS = {3: "three"}
_RULES = StorageRules()
assert _RULES.free_bytes == _GIB

FIGURES = [
    f"Names have up to {FILE_NAME_CHARS_MAX} characters",
    f"can store {FILES_PER_ACCOUNT_MAX:,} files and {StorageSection().file_gb_per_account} GB "
    "on a node",
    f"{_NUMBERS[_RULES.copies].capitalize()} validators store a leased file, unless",
    f"A file has 1 byte to {LEASE_BYTES_MAX // _GIB} GiB, "
    f"and an owner can lease {LEASES_PER_OWNER_ITEMS_MAX} files",
    f"ends at most {LEASE_EPOCHS_MAX:,} epochs ahead",
    f"room for {LEASES_ITEMS_MAX:,} files and {_RULES.bytes_max // _GIB} GiB",
    f"a {OWNER_PARTS}th of the free places that others have left: "
    f"{LEASES_ITEMS_MAX // 2 // OWNER_PARTS} at first",
    f"it gets up to {FETCHED_BYTES_MAX // _GB} GB from its peers",
    f"validators that store each file | {_RULES.copies} |",
    f"each counted once | {_RULES.bytes_max // _GIB} GiB |",
    f"free storage for each owner | {_RULES.free_bytes // _GIB} GiB |",
    f"in units of the stake token | {_RULES.units_per_gib}: only",
    f"up to {LEASE_DAYS_MAX} ahead, and a file as at least {LEASE_BYTES_MIN // 10**6} MB",
    f"{LONG_ANSWERS_PER_CLIENT_MAX} at a time for one address",
    f"up to {downloads.PAID_DOWNLOADS_PER_OWNER_MAX} more at a time",
    f"out of {downloads.PAID_DOWNLOADS_MAX} places",
    f"begins, as at least {downloads.BILLED_BYTES_MIN // 10**6} MB",
    f"have it at {CREDITS_PER_OWNER_ITEMS_MAX} nodes",
]
