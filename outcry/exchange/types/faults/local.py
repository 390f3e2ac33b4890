"""Errors that a healthy exchange never raises: the node stops before it signs anything.

LocalFault
  EpochInvalid            E239
  StateCorrupt            E290
  BlockOutOfOrder         E291
  SnapshotUnreadable      E293
  InvalidGenesis          E292
"""

from outcry.primitives.faults import LocalFault


class EpochInvalid(LocalFault, code="E239"):
    """The start of an epoch contradicts itself or the epoch before it."""

    advice = "start the node again, and report this with its log if it happens again"


class StateCorrupt(LocalFault, code="E290"):
    """The exchange's balances, orders or stakes contradict each other."""

    advice = "leave the node stopped, keep its data directory, and report this with its log"


class BlockOutOfOrder(LocalFault, code="E291"):
    """The block does not follow the last one, or needs a newer release."""

    advice = "start the node again, with the newest release if a version is named"


class SnapshotUnreadable(LocalFault, code="E293"):
    """The saved state is damaged, or from a newer release."""

    advice = "install the newest release, then get a snapshot from another node"


class InvalidGenesis(LocalFault, code="E292"):
    """The rules in the genesis contradict each other."""

    advice = "if you founded the network, correct what is named. Otherwise get the file again"
