"""The fault of an offline verification, and the base class by which released programs catch it.

RemoteFault
  DevnetFault    E900  the base class of `devnet.faults`
    CheckFailed  E906  blocks, a demo's report or an archive failed a check
"""

from outcry.primitives.faults import RemoteFault


class DevnetFault(RemoteFault, code="E900"):
    """No node of the development network is running."""

    advice = "start the network: outcry devnet up --dir DIR"


class CheckFailed(DevnetFault, code="E906"):
    """Blocks, a report or an archive failed a check."""

    advice = "repeat the check with another node's blocks. If it fails again, report it"
