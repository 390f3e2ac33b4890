"""The fault of an offline verification.

RemoteFault
  CheckFailed  E906  blocks, a demo's report or an archive failed a check
"""

from outcry.primitives.faults import RemoteFault


class CheckFailed(RemoteFault, code="E906"):
    """Blocks, a report or an archive failed a check."""

    advice = "repeat the check with another node's blocks. If it fails again, report it"
