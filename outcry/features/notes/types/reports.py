"""What validators report about the shielded pool."""

from outcry.exchange.types.reports import ValidatorReport
from outcry.features.leases.types import FileToLease


class ProvingKeysReport(ValidatorReport, tag="outcry/proving-keys/1"):
    """The validator offers this `file` to its peers, and its SHA-256 is the one in the terms."""

    file: FileToLease
