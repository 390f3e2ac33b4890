"""Refusals of a node to its clients, and faults of the node itself.

RemoteFault
  RequestFault        E400  a request was refused for a reason without a code of its own
    BadRequest        E401  a parameter or body is missing, malformed or out of range
    WrongActions      E402  the envelope holds actions that this route does not take
    NotFound          E404  there is no such route, block, envelope or file here
    MethodNotAllowed  E405  the route exists, but not for this method
    NotABatch         E406  the orders of a block are malformed (`node.execution.batch`)
    BodyLate          E408  the body did not arrive in time
    BodyTooLarge      E413  the body is larger than this route accepts
    RequestStale      E416  the time in a request about a file is not that of the node's clock
    QuotaExceeded     E417  the account would store more than it may on this node
    FileDiffers       E418  the bytes of a file are not those that were signed
    FilesFull         E419  this node has no room for more files
    VaultStopped      E420  the vault has stopped for good, and new trades do not count
    SettlementFailing E332  a rollup block is overdue, or the vault refuses it
    TooManyRequests   E429  a client or account sends more than it may
    HistoryPruned     E493  a peer asks for blocks that this node has removed
    NotReady          E494  the node cannot take this request now, and did nothing
    ReceiptMissing    E496  the node took an envelope, but its signer gave no receipt
    NetworkBusy       E497  a new envelope would wait too long to be executed
    ShareWaits        E498  too many envelopes of the same owner wait
    Denied            E841  the operator has denied this file, listing or account
  SnapshotInvalid     E437  a snapshot of the network's state cannot be used
    SnapshotOutdated  E518  it is of an earlier version of the protocol
  NoRoomForFollower   E955  this node serves as many followers as it may
LocalFault
  SecretUnreadable    E421  the file with the passphrase cannot be used (`node.passphrase`)
  PortTaken           E422  the node cannot listen at the address of its API
  BlockFailed         E424  a block has failed; the node goes back to the state before it
  TrialLost           E425  a trial of a failed block has ended for a reason of this machine
  ClockStepped        E725  the machine's clock was set; the node opens again with the new time
  ConfigInvalid       E430  the configuration file cannot be used
  DenyListInvalid     E842  the deny list cannot be read or written
  DirectoryInvalid    E439  the list of public addresses cannot be used (`node.directory`)
  GenesisInvalid      E431  the genesis, or the plan of a new network, cannot be used
  KeysMismatch        E432  the keystore does not hold the keys that are needed
  OtherHistory        E433  the chain holds a rollup block of another history
  StorageMismatch     E434  the stored blocks and the stored state do not fit each other
  VersionUnknown      E438  the network runs a version of the protocol that is unknown here
  EarlierRules        E515  the next block is of a version that only the predecessor runs
  PredecessorMissing  E516  the release that runs earlier versions is not installed
  HandoverUnusable    E517  the state that one release hands to the next cannot be used
  NextKeysUnusable    E435  the next keys cannot be used
  RotationUnfinished  E436  a change of keys cannot be finished
"""

from pathlib import Path

from outcry.primitives.faults import LocalFault, RemoteFault
from outcry.primitives.protocol_versions import PREDECESSOR, PROTOCOL_VERSION

OTHER_RULES_ADVICE = (
    "run the release or commit that the network uses, or if it is a devnet, create it again"
)


class RequestFault(RemoteFault, code="E400"):
    """The node refused the request for a reason without its own code.

    `status` is the HTTP status that goes with it.
    """

    advice = "correct what the message names, then repeat the request"
    status = 400


class BadRequest(RequestFault, code="E401"):
    """A parameter, a field or the body is missing, malformed or out of range."""

    advice = "correct what the message names: see /v1/openapi.json"


class WrongActions(RequestFault, code="E402"):
    """The envelope holds actions that this route does not take.

    `/v1/withdrawals`, for example, takes only withdrawals.
    """

    advice = "send the same envelope to /v1/envelopes, which takes all actions"


class NotFound(RequestFault, code="E404"):
    """This node has no such route, block, envelope or file."""

    advice = "check the name or number, or ask another node"
    status = 404


class MethodNotAllowed(RequestFault, code="E405"):
    """The route does not take this HTTP method."""

    advice = "use a method that the answer's header `allow` names"
    status = 405


class BodyLate(RequestFault, code="E408"):
    """The body took more than 10 seconds, or a file too long for its size.

    A file may take 30 seconds, and one more for each 100 kB.
    """

    status = 408

    def __init__(self, seconds: float) -> None:
        super().__init__(
            f"the body did not arrive within {seconds:g} s; send it again without pauses, or over "
            "a faster connection"
        )


class BodyTooLarge(RequestFault, code="E413"):
    """The body is larger than this route accepts."""

    advice = "send less at a time"
    status = 413


class RequestStale(RequestFault, code="E416"):
    """The request was signed more than 60 seconds before or after the node's time."""

    status = 409

    def __init__(self, ahead_ms: int, skew_ms_max: int) -> None:
        super().__init__(
            f"the request was signed {abs(ahead_ms)} ms {'after' if ahead_ms > 0 else 'before'} "
            f"the time of this node's clock, at most {skew_ms_max} ms are allowed; correct your "
            "machine's clock, then sign the request again"
        )


class QuotaExceeded(RequestFault, code="E417"):
    """The account would store more than 1,000 files here, or more bytes than the operator
    allows."""

    status = 409

    def __init__(self, used: int, size: int, bytes_max: int, files_max: int) -> None:
        super().__init__(
            f"the account stores {used} bytes here, and {size} more would exceed its {bytes_max} "
            f"bytes or {files_max} files; remove some (outcry file remove), or use another node as "
            "well"
        )


class FileDiffers(RequestFault, code="E418"):
    """The file's contents do not match the signed request."""

    advice = "send the file again, and do not change it meanwhile"


class Denied(RequestFault, code="E841"):
    """The operator of this node has put the file, listing or account on its deny list."""

    status = 451

    def __init__(self, what: str) -> None:
        super().__init__(f"the operator of this node has denied {what}; use another node")


class FilesFull(RequestFault, code="E419"):
    """This node has no room for more files."""

    status = 507

    def __init__(self) -> None:
        super().__init__("this node has no room for the file; store it on another node")


class TooManyRequests(RequestFault, code="E429"):
    """This client or account has exceeded the node's rate limit."""

    advice = "wait a second, or as long as the message says, and send less often"
    status = 429


class HistoryPruned(RequestFault, code="E493"):
    """The peer has removed the blocks that a node asked for."""

    advice = (
        "no action is needed: if no peer has them, the node takes a snapshot. Only an archive "
        "needs another archive in [p2p] bootstrap"
    )

    def __init__(self, oldest: int) -> None:
        super().__init__(f"the asked node has blocks only from height {oldest} on")


class NotReady(RequestFault, code="E494"):
    """The node is starting, stopping, catching up, too busy or without its signer.

    The same envelope is executed once at most.
    """

    advice = "wait or use another node, and send the same signed envelope again, not a new one"
    status = 503


class ReceiptMissing(RequestFault, code="E496"):
    """The node took the envelope, but its signer did not sign a receipt: it may be executed."""

    status = 503

    def __init__(self) -> None:
        super().__init__(
            "this node's signer gave no receipt, and the envelope may still be executed; "
            "send the same envelope to another node, not a new one"
        )


class NetworkBusy(RequestFault, code="E497"):
    """Too many envelopes are queued for execution, so the node did not accept this one.

    The status is 429 because early SDK releases retry after it, whereas a 503 would leave them
    unsure whether the envelope was accepted.
    """

    status = 429

    def __init__(self, wait_ms: int, retry_after_s: int) -> None:
        super().__init__(
            f"the network is busy, and a new order would wait for {wait_ms / 1_000:.1f} s or more; "
            f"send the same signed envelope again in {retry_after_s} s"
        )
        self.retry_after_s = retry_after_s


class ShareWaits(RequestFault, code="E498"):
    """This owner has its full share of the queue, and the rest is reserved for others."""

    status = 429

    def __init__(self, wait_ms: int, retry_after_s: int, mine: int) -> None:
        super().__init__(
            f"{mine} envelopes of your accounts are already queued, for about "
            f"{wait_ms / 1_000:.1f} s; send the same signed envelope again in {retry_after_s} s, "
            "and put several actions into one envelope"
        )
        self.retry_after_s = retry_after_s


class SettlementFailing(RequestFault, code="E332"):
    """A rollup block is overdue or the vault refuses it, so recent trades may be undone."""

    status = 503
    advice = "do what outcry status advises, as a restart does not help"


class VaultStopped(RequestFault, code="E420"):
    """The vault has stopped for good, and new trades do not count.

    The vault pays what its last rollup block says.
    """

    status = 410

    def __init__(self) -> None:
        super().__init__(
            "the vault has stopped and takes no more rollup blocks, so new trades do not count; "
            "take your money out with: outcry exit"
        )


class SnapshotInvalid(RemoteFault, code="E437"):
    """A snapshot is damaged, belongs to another network, or is from a newer release."""

    advice = "no action is needed"


class SnapshotOutdated(SnapshotInvalid, code="E518"):
    """A snapshot is of an earlier protocol version, which only the predecessor runs."""

    advice = "no action is needed"


class ConfigInvalid(LocalFault, code="E430"):
    """`node.toml` cannot be read, or a setting is unknown or out of range."""

    advice = "correct what the message names: see docs/reference/settings.md"


class DirectoryInvalid(LocalFault, code="E439"):
    """`directory.toml` cannot be read, or lists an address that is not public."""

    advice = "correct what the message names, or remove the file: see docs/operations/settings.md"


class PortTaken(LocalFault, code="E422"):
    """The API's port is in use, or its address is not this machine's."""

    def __init__(self, host: str, port: int, why: str) -> None:
        super().__init__(
            f"cannot listen for requests on {host}:{port} ({why}); stop the program that uses the "
            "port, or change listen under [api] in node.toml"
        )


class GenesisInvalid(LocalFault, code="E431"):
    """The genesis, or the file for creating a network, is unreadable or contradicts itself."""

    advice = (
        "correct what the message names (docs/operations/own-network.md), or get genesis.json "
        "again from a "
        "node"
    )


class KeysMismatch(LocalFault, code="E432"):
    """The keystore does not hold the keys that are needed.

    It does not belong to the configured validator, is not a node's keystore, or its keys are on
    another machine.
    """

    advice = (
        "correct keystore under [node] in node.toml, but never use that of a validator that runs "
        "elsewhere: signing twice costs stake"
    )


class OtherHistory(LocalFault, code="E433"):
    """A rollup block on the chain differs from what this node executed.

    The peers of the node may have shown it a forged past, or the validators' keys were stolen.
    """

    def __init__(self, number: int) -> None:
        super().__init__(
            f"rollup block {number} on the chain is not what this node executed, so its peers may "
            "have shown it a forged past, or, if all nodes stop, the validators' keys were stolen; "
            "name trusted peers in [p2p] bootstrap, move "
            "data/snapshots and data/index.db* away (never journal.db or the keystore), and start "
            "the node again"
        )


class BlockFailed(LocalFault, code="E424"):
    """A block has failed to execute, and the state in memory cannot be used any more."""

    advice = "no action is needed: the node continues with a pause. Report this with its log"

    def __init__(self, height: int, cause: Exception) -> None:
        super().__init__(f"block {height} has failed with {cause!r}")
        self.height = height


class ClockStepped(LocalFault, code="E725"):
    """The system clock was changed, so the node restarts with the new time."""

    advice = "no action is needed. If it happens often, check that only one service sets the clock"

    def __init__(self, step_ms: int) -> None:
        direction = "forward" if step_ms > 0 else "back"
        super().__init__(f"the machine's clock was set {direction} by {abs(step_ms) / 1_000:.0f} s")


class TrialLost(LocalFault, code="E425"):
    """A trial of a failed block has ended without a result, probably for lack of memory."""

    advice = "free some memory, and start the node again"


class DenyListInvalid(LocalFault, code="E842"):
    """The deny list cannot be read or written."""

    advice = "correct the file, or deny_list under [storage] in node.toml"


class StorageMismatch(LocalFault, code="E434"):
    """The stored blocks do not lead to the stored state, or some are missing."""

    advice = (
        "move data/snapshots and data/index.db* away (never journal.db or the keystore), and "
        "start the node again"
    )


class VersionUnknown(LocalFault, code="E438"):
    """The network runs a protocol version that this release does not know."""

    def __init__(self, version: int, epoch: int, newest: int) -> None:
        runs = f"since epoch {epoch} the network runs version {version} of the protocol"
        if version > newest:
            super().__init__(
                f"{runs}, and this release knows versions up to {newest}; install a release that "
                f"knows version {version}, and start the node again"
            )
        else:
            super().__init__(
                f"{runs}, and this release has other rules for it; {OTHER_RULES_ADVICE}"
            )


class EarlierRules(LocalFault, code="E515"):
    """These blocks are of an earlier protocol version, whose rules this release does not have."""

    def __init__(self) -> None:
        super().__init__(
            f"this release executes only blocks of version {PROTOCOL_VERSION} of the protocol, and "
            f"this network began with an earlier one; use release {PREDECESSOR} for those blocks"
        )


class PredecessorMissing(LocalFault, code="E516"):
    """The node needs the release before this one, which is not installed."""

    def __init__(self, folder: Path) -> None:
        super().__init__(
            f"release {PREDECESSOR} has to run this node until its network begins version "
            f"{PROTOCOL_VERSION} of the protocol, and is not installed; in a clone with the whole "
            f"git history, run: scripts/predecessor {folder}. A new node of a network that has "
            "upgraded does not need that, but a peer with a snapshot: check [p2p] bootstrap"
        )


class HandoverUnusable(LocalFault, code="E517"):
    """The state that one release hands to the next could not be written or read."""

    def __init__(self) -> None:
        super().__init__(
            "the state before the upgrade epoch could not be handed over; see the log for the "
            "reason, such as a full disk, remove that, and start the node again"
        )


class AgreementLost(LocalFault, code="E882"):
    """The validator's consensus process has exited, so the node stops."""

    advice = "start the node again. If its log names no cause, see whether memory ran out"


class ProcessStuck(LocalFault, code="E883"):
    """One of a validator's two processes does not respond to the other, so the node stops."""

    advice = "see whether a process was suspended or its disk hangs, and start the node again"


class NoRoomForFollower(RemoteFault, code="E955"):
    """A node already sends blocks and heights to as many followers as it may."""

    advice = "no action is needed: the follower asks another node, or polls"
