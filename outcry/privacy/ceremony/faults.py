"""The errors of a set-up ceremony.

LocalFault
  CeremonyUnusable    E145  its file cannot be read or written, or is something else
  CeremonyExists      E146  a new one would replace a file
  CeremonyInUse       E147  another process is changing its file
  OtherStatements     E148  it is for other statements than this release has
RemoteFault
  ContributionWrong   E149  a signature or a proof of knowledge does not hold
  PointsWrong         E150  the points are not what the contributions make of them
  OutOfTurn           E151  this step is not the next one
  ContributorMissing  E152  somebody who is expected has not contributed to both rounds
  NotItsKeys          E153  a file of keys is not its result
  ReceiptMissing      E821  it does not go on from the contribution with this receipt
  NotItsVerifier      E822  deployed contracts have other keys than its result
"""

from pathlib import Path

from outcry.primitives.faults import LocalFault, RemoteFault

_GO_BACK = "do not use this file, and go on from the newest copy that passes outcry ceremony verify"


class CeremonyUnusable(LocalFault, code="E145"):
    """A ceremony's file cannot be read or written, is damaged, or is something else."""

    advice = "check the path and its permissions, or ask its sender for the file again"


class CeremonyExists(LocalFault, code="E146"):
    """The ceremony would overwrite an existing file."""

    def __init__(self, path: Path) -> None:
        super().__init__(f"{path} already exists; choose another name")


class CeremonyInUse(LocalFault, code="E147"):
    """Another process is changing the ceremony's file."""

    def __init__(self, path: Path, holder: str) -> None:
        super().__init__(f"process {holder} is changing {path}; wait until it has ended")


class OtherStatements(LocalFault, code="E148"):
    """The ceremony is for different circuits than this release uses."""

    advice = "install the release of Outcry with which the ceremony was begun"


class ContributionWrong(RemoteFault, code="E149"):
    """A contribution to a ceremony lacks its signature or its proof of knowledge."""

    advice = _GO_BACK


class PointsWrong(RemoteFault, code="E150"):
    """The ceremony's curve points do not match its contributions."""

    advice = _GO_BACK


class OutOfTurn(RemoteFault, code="E151"):
    """The ceremony is not ready for this step, or has passed it."""

    advice = "see what comes next with outcry ceremony status"


class ContributorMissing(RemoteFault, code="E152"):
    """An expected account has not contributed to both rounds of the ceremony."""

    advice = "do not vote for these keys or rely on them before you know why"


class NotItsKeys(RemoteFault, code="E153"):
    """A file of keys is not the result of this ceremony."""

    advice = (
        "do not vote for that file or use it, and make the right one with outcry ceremony finish"
    )


class ReceiptMissing(RemoteFault, code="E821"):
    """The ceremony lacks the contribution with this receipt."""

    advice = "do not use this file, and continue from a copy that has the contribution"


class NotItsVerifier(RemoteFault, code="E822"):
    """The keys in the proven-state contracts do not match the result of this ceremony."""

    advice = "deposit nothing there until you have verified the ceremony that made their keys"
