"""The weights of duties in the quality of an epoch (docs/internals/participation.md).

A duty that had no chance in an epoch gives its weight to the others: only ratios matter.
"""

from collections.abc import Mapping
from types import MappingProxyType

from outcry.consensus.evidence import Slot

DUTY_WEIGHTS: Mapping[str, int] = MappingProxyType(
    {"vote": 30, "propose": 20, "report": 20, "open": 15, "store": 10, "oracle": 5}
)
_DUTY_OF_SLOT = {Slot.PROPOSAL: "propose", Slot.REPORT: "report"}


def duty_of_slot(slot: int) -> str:
    """The duty that a contradiction in a slot of this kind betrays."""
    return _DUTY_OF_SLOT.get(Slot(slot), "vote")
