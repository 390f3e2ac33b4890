"""Warns a trader of a network that runs a protocol version with a known theft."""

from collections.abc import Callable

from outcry.client.logs import get_logger
from outcry.client.views import Status
from outcry.primitives.protocol_versions import TRADER_ADVICE, describe_faults

log = get_logger(__name__)


class VersionWatch:
    """Warns once of each unsafe version. It uses this release's table, as the node may be older."""

    def __init__(self, first_version: int, on_unsafe: Callable[[str], None] | None) -> None:
        self._first_version = first_version
        self._on_unsafe = on_unsafe or _log_warning
        self._warned_of = 0

    def check(self, status: Status) -> None:
        """Warn of the version in a node's status, unless that was done."""
        protocol = status.protocol
        version = max(self._first_version, protocol.version if protocol else 1)
        faults = describe_faults(version, is_reported=bool(protocol and protocol.known_faults))
        if faults and version != self._warned_of:
            self._on_unsafe(f"{faults}; {TRADER_ADVICE}")
            self._warned_of = version  # a callback that raises refuses the next request too


def _log_warning(warning: str) -> None:
    log.warning("unsafe_protocol", meaning=warning)
