"""Converts the state that the predecessor has handed over into that of this release.

A record whose fields have changed is converted by its own `Form`. Whatever else a change of rules
needs, such as moving a value from one record to another, belongs into `converted`.
"""

from collections.abc import Mapping
from typing import Final

from msgspec.structs import replace

from outcry.exchange.core_state import TIME
from outcry.node.faults import SnapshotOutdated
from outcry.primitives.codec import Record, Unsigned
from outcry.primitives.protocol_versions import PROTOCOL_VERSION
from outcry.primitives.sections import Form, Section, Unreadable


class Handover(Record):
    """Marks the state just before the upgrade epoch: its next block is of this `version`."""

    version: Unsigned


HANDOVER: Final = Form("handover", 1, Handover)


def converted(kept: Mapping[str, Section]) -> Mapping[str, Section]:
    """Return the sections of a state from which this release can go on.

    Errors: `SnapshotOutdated` if its next block may be of an earlier version; `Unreadable`.
    """
    time = TIME.unpack(kept)
    if time is None or time.version == PROTOCOL_VERSION:
        return kept
    if HANDOVER.unpack(kept) != Handover(PROTOCOL_VERSION):
        refusal = SnapshotOutdated if time.version < PROTOCOL_VERSION else Unreadable
        raise refusal(
            f"it is of version {time.version} of the protocol, and this release has only the "
            f"rules of version {PROTOCOL_VERSION}"
        )
    return {**kept, TIME.name: TIME.pack(replace(time, version=PROTOCOL_VERSION))}
