"""Faults that the command line raises itself.

RemoteFault
  EvidenceInvalid    E475  the evidence file is damaged, or does not prove a contradiction
  EvidenceUnknown    E476  no such proof is known, or its key is not known as a validator's
  WaitedInVain       E477  a validator did not reach the expected state in time
  KuboUnreachable    E488  no Kubo answers at the address of --ipfs
  KuboRefused        E410  Kubo did not pin the file
LocalFault
  NodeExists         E467  the command would overwrite keys, a configuration or a genesis
  NotAValidator      E478  the configuration is not that of a validator
  NextKeysInUse      E479  the next keys of a validator are already in use
  NodeDown           E480  the validator's own node does not run
  NodeBehind         E489  the validator's own node has not caught up with the network
  RequestInvalid     E722  a validator's request file is damaged, or was altered
  RequestMismatch    E723  the request is for another operator, network or command
  RequestOutdated    E724  the request is too old, or other keys were registered since
  NoPage             E428  this installation was made without the trading page
  PagePortTaken      E427  the port for the trading page cannot be used
  KitUnusable        E090  an exit kit is damaged, or belongs to another vault
  PathUnusable       E760  the operating system refuses a file or folder
  CommandFailed      E761  the command has ended with an unexpected error
  SwapIncomplete     E953  a swap has ended before all of its amount traded
"""

from collections.abc import Sequence

from outcry.primitives.faults import LocalFault, RemoteFault


class EvidenceInvalid(RemoteFault, code="E475"):
    """The evidence file is damaged, or does not prove a contradiction."""

    advice = "export the proof again with: outcry evidence export --output FILE --node URL"


class EvidenceUnknown(RemoteFault, code="E476"):
    """The proof is unknown, or does not accuse a known validator."""

    advice = "ask another node: outcry evidence list --node URL"


class WaitedInVain(RemoteFault, code="E477"):
    """The request was executed, but the validator has not reached the expected state."""

    advice = "do not repeat it, but see what the validator waits for: outcry validator status NAME"


class KuboUnreachable(RemoteFault, code="E488"):
    """No Kubo answers at the address of `--ipfs`."""

    def __init__(self, address: str) -> None:
        super().__init__(
            f"no Kubo answers at {address}; start it with ipfs daemon, or give --ipfs the address "
            "of its RPC API, not of its gateway"
        )


class KuboRefused(RemoteFault, code="E410"):
    """Kubo did not pin the file."""

    def __init__(self, reason: str) -> None:
        super().__init__(
            f"Kubo did not pin the file: {reason}; read Kubo's log for the cause, then repeat the "
            "command"
        )


class NodeExists(LocalFault, code="E467"):
    """The command would overwrite keys, a configuration or a genesis."""

    advice = "move the file away, or choose another place"

    def __init__(self, path: object, option: str = "--dir", leftovers: Sequence[str] = ()) -> None:
        sentence = f"{path} exists; move it away, or choose another place with {option}"
        if leftovers:
            files = " and ".join(leftovers)
            sentence = f"{path} exists; if an earlier run was interrupted, move {files} away"
        super().__init__(sentence)


class NotAValidator(LocalFault, code="E478"):
    """The configuration does not belong to a validator."""

    advice = "name a validator's configuration, or make one: outcry validator init"


class NextKeysInUse(LocalFault, code="E479"):
    """The file for the validator's next keys contains its current keys."""

    advice = "move that file away, then repeat the command"


class NodeDown(LocalFault, code="E480"):
    """The validator's own node is not running."""

    def __init__(self, listen: str, config: object) -> None:
        super().__init__(
            f"the validator's node does not answer at {listen}, and a validator that does not vote "
            "is jailed and slashed; if the node runs on another machine, add --elsewhere: a "
            "second one with the same keys costs 5% of the stake. Otherwise run: outcry node run "
            f"--config {config}"
        )


class NodeBehind(LocalFault, code="E489"):
    """The validator's own node has not caught up with the network."""

    def __init__(self, height: int, wanted: int) -> None:
        super().__init__(
            f"the validator's node is at block {height} of {wanted}, and could not vote yet; "
            "repeat the command when it has caught up: outcry status shows its height"
        )
        self.height = height


class ValidatorsUnreachable(LocalFault, code="E547"):
    """The node cannot reach validators that it would have to vote with."""

    def __init__(self, names: list[str]) -> None:
        super().__init__(
            f"the validator's node cannot reach {', '.join(names)}, and could be jailed for missed "
            "votes. Nothing was staked; find the cause with outcry doctor, then repeat the command"
        )


class RequestInvalid(LocalFault, code="E722"):
    """A validator's request file is damaged, or was altered."""

    advice = "copy the file that outcry validator request-join or request-rotation wrote again"


class RequestMismatch(LocalFault, code="E723"):
    """A validator's request is for another operator, network or command."""

    advice = "check --request, --wallet and --node"


class RequestOutdated(LocalFault, code="E724"):
    """A validator's request is too old, or other keys were registered after it was written."""

    advice = "write a new request on the node's machine"


class NoPage(LocalFault, code="E428"):
    """This installation was made without the trading page."""

    advice = "run make setup, or install Outcry again, where the npm registry can be reached"

    def __init__(self) -> None:
        super().__init__("this installation was made without the trading page")


class PagePortTaken(LocalFault, code="E427"):
    """The port for the trading page cannot be used."""

    advice = "stop the program that uses the port, or choose another one with --port"

    def __init__(self, port: int, reason: str) -> None:
        super().__init__(f"port {port} cannot be used: {reason}")


class KitUnusable(LocalFault, code="E090"):
    """An exit kit is damaged, or belongs to another vault."""

    advice = "use another copy of the kit, or give --vault instead of --kit"


class PathUnusable(LocalFault, code="E760"):
    """The operating system refuses a file or folder that the command needs."""

    def __init__(self, error: OSError) -> None:
        super().__init__(
            f"{error.filename} cannot be used: {str(error.strerror).lower()}; check the path and "
            "its permissions, or name another one"
        )


class CommandFailed(LocalFault, code="E761"):
    """The command has ended with an error that Outcry did not expect."""

    def __init__(self, log: str) -> None:
        super().__init__(
            f"the command has failed unexpectedly, and {log} has the details; check what it has "
            "done before you repeat it, and report this with that file"
        )


class SwapIncomplete(LocalFault, code="E953"):
    """The swap ended before its full amount was filled."""

    advice = "read its reason in outcry swap status ID, then swap only what is left"
