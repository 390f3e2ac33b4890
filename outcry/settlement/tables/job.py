"""What a node tells the process that updates its balance table. Importing this loads no web3."""

import msgspec

from outcry.settlement.deployment import Deployment

WORKER_MODULE = "outcry.settlement.tables.worker"
OUTGOING_FILE = "outgoing.table"  # exists while this validator is to publish it


class UpdateJob(msgspec.Struct, frozen=True):
    """One update of the table in `folder`.

    `place` is this node's position among the `validators`, or None if it publishes no tables.
    """

    endpoints: list[str]
    deployment: Deployment
    folder: str
    place: int | None = None
    validators: int = 1
    request_pause_s: float = 0.0
