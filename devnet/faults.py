"""Faults of development networks and simulations.

RemoteFault
  CheckFailed         E906  see `node.audit.faults`
  DevnetFault         E900  no node of the development network runs
    NoCluster         E901  the directory holds no usable development network, or none that runs
    ClusterRunning    E902  the network or the node is already running
    ProcessDied       E903  a process of the network ended unexpectedly
    NotReadyInTime    E904  a process or an account of the network was not ready in time
    DemoFailed        E905  an order, a message or a payment of the demo or the load failed
    UnknownNode       E907  the name of the node does not exist, or is already taken
    ReportUnreadable  E908  the file is not a report of the demo
    SeedFailed        E910  a simulated network failed a check
    FailureUnreadable E911  the file is not a failure that a simulation wrote
    DaskMissing       E912  Dask is not installed
    DaskUnreachable   E913  no Dask scheduler answers at this address
    ReplayDiffers     E914  the replay of a failure differs from what was recorded
    TwinsFailed       E915  a Twins scenario failed a check
    TwinsFileUnreadable E916  the file is not a failure that outcry devnet twins wrote
    NoSuchScenario    E917  no Twins scenario has this number or size
    DaskWorkerUnfit   E918  a Dask worker lacks this version of Outcry
    DaskStalled       E919  no Dask worker has done the work in time
    ChaosFailed       E920  a network under chaos failed a check
    NamespacesForbidden E921  network namespaces are not available on this machine
    PacketDeviceMissing E922  the kernel's TUN device cannot be opened
    WiresEnded        E923  the process that carries the links between nodes ended
    TooFewValidators  E924  the network is too small to lose a validator
    ParticipationStalled E925  a simulated network began no new epoch
    ParticipationFailed E926  a simulation of participation failed a check
    PlotLibraryMissing E927  matplotlib is not installed
    AttackersLame     E928  simulated attacks fail even without protection
    AttacksSucceeded  E929  simulated attacks succeed more often than allowed
    MembershipFailed  E930  a node cannot join, or the set of validators did not change in time
    NotRunning        E931  the node does not run
    MarketUnreadable  E932  a market of a new network is written wrongly, or has impossible rules
    LineUnreadable    E933  a file with prices or orders, or a line in it, cannot be read
    TooManyTraders    E934  a file with orders names more traders than one run can have
    PricesNotSimulated E936  no validator that runs takes its prices from simulated sources
    PriceNotGood      E937  a market had no good price in time
    MoneyMissing      E938  the money does not add up, or the nodes have different roots
    SteeringRefused   E939  see `devnet.steering`
    OutsidePoolsFailed E599  the chain has not taken the pools for swaps
    OtherChainsFailed E089  the other chains cannot start, do not run, or give no money
    ProvenUnavailable E954  the network cannot open a proven market at present
"""

from pathlib import Path

from outcry.node.audit.faults import CheckFailed as CheckFailed
from outcry.primitives.faults import RemoteFault
from outcry.primitives.runtime.installing import install_advice


class DevnetFault(RemoteFault, code="E900"):
    """No node of the development network is running."""

    advice = "start the network: outcry devnet up --dir DIR"


class NoCluster(DevnetFault, code="E901"):
    """The directory does not contain a usable, running development network."""

    advice = "name a running network with --dir, or start one: outcry devnet up --dir DIR"


class ClusterRunning(DevnetFault, code="E902"):
    """The development network or the node is already running."""

    advice = "use it, or stop the network: outcry devnet down --dir DIR"


class ProcessDied(DevnetFault, code="E903"):
    """A process of the development network ended unexpectedly."""

    advice = "remove the cause that its log names, then start the network again"

    def __init__(self, what: str, log: Path, tail: str) -> None:
        super().__init__(f"{what} ended unexpectedly. Its log {log} ends with:\n{tail}")
        self.advice = type(self).advice  # the log may have semicolons


class NotReadyInTime(DevnetFault, code="E904"):
    """A process or an account was not ready in time."""

    advice = "use fewer validators, or read the network's nodes/*/node.log for the cause"

    def __init__(self, sentence: str) -> None:
        super().__init__(sentence)
        self.advice = type(self).advice  # the sentence may quote a log with semicolons


class DemoFailed(DevnetFault, code="E905"):
    """An order, message or payment of the demo or load failed."""

    advice = "repeat the command. If it fails again, report it with the network's nodes/*/node.log"


class UnknownNode(DevnetFault, code="E907"):
    """No node has this name, or a new node needs another one."""

    advice = "choose another name: outcry devnet status shows the existing ones"


class ReportUnreadable(DevnetFault, code="E908"):
    """The file is not a report of the demo."""

    advice = "make one: outcry devnet demo --json report.json"


class SeedFailed(DevnetFault, code="E910"):
    """A simulated network failed a check: an error in Outcry."""

    def __init__(self, sentence: str, command: str) -> None:
        super().__init__(
            f"{sentence}; report it with the file that this command replays: {command}"
        )


class FailureUnreadable(DevnetFault, code="E911"):
    """The file does not hold the failure of a simulation."""

    advice = "give a file that outcry devnet simulate wrote"


class DaskMissing(DevnetFault, code="E912"):
    """Dask is not installed."""

    def __init__(self) -> None:
        super().__init__(f"--dask needs the package Dask; {install_advice('dask')}")


class DaskUnreachable(DevnetFault, code="E913"):
    """No Dask scheduler answers at this address."""

    def __init__(self, address: str) -> None:
        super().__init__(
            f"no Dask scheduler answers at {address}; run dask scheduler, and give the tcp:// "
            "address that it prints"
        )


class ReplayDiffers(DevnetFault, code="E914"):
    """The replay of a failure differs from what was recorded."""

    advice = "replay the file with the version of Outcry that wrote it"


class TwinsFailed(DevnetFault, code="E915"):
    """A Twins scenario failed a check: an error in Outcry."""

    advice = (
        "report it with the command that replays it: outcry devnet twins --replay FILE, or "
        "--index NUMBER"
    )


class TwinsFileUnreadable(DevnetFault, code="E916"):
    """The file does not hold the failure of a Twins scenario."""

    advice = "give a file that outcry devnet twins wrote"


class NoSuchScenario(DevnetFault, code="E917"):
    """No Twins scenario has this number or size."""

    advice = "choose smaller values for --index, --start, --scenarios, --validators or --rounds"


class DaskWorkerUnfit(DevnetFault, code="E918"):
    """A Dask worker lacks this version of Outcry."""

    def __init__(self, address: str, why: str) -> None:
        super().__init__(
            f"a worker of {address} cannot run simulations ({why}); install this version of Outcry "
            "for the workers, then restart them"
        )


class DaskStalled(DevnetFault, code="E919"):
    """No Dask worker has done the work in time."""

    def __init__(self, address: str, what: str) -> None:
        super().__init__(
            f"no worker of {address} {what}; check that its workers run, or start one: dask worker "
            f"{address}"
        )


class ChaosFailed(DevnetFault, code="E920"):
    """A network with killed, paused and disconnected validators failed a check."""

    advice = (
        "repeat the command with the same --seed. If it fails again, report it with the network's "
        "nodes/*/node.log"
    )


class NamespacesForbidden(DevnetFault, code="E921"):
    """Network namespaces are not available here, or to this user."""

    advice = "install iproute2 and run the command as root, or omit --network"


class PacketDeviceMissing(DevnetFault, code="E922"):
    """The kernel's TUN device cannot be opened."""

    advice = "run modprobe tun, or omit --network"


class WiresEnded(DevnetFault, code="E923"):
    """The process that links the nodes ended or did not answer."""

    advice = "read its error, then start the run again"


class TooFewValidators(DevnetFault, code="E924"):
    """The network is too small to agree without one of its validators."""

    advice = "start a network with 4 validators or more, in another --dir"


class ParticipationStalled(DevnetFault, code="E925"):
    """A simulated network began no new epoch."""

    def __init__(self, epoch: int, height: int) -> None:
        super().__init__(
            f"the simulated network has stopped in epoch {epoch} at height {height}, which is an "
            "error in Outcry; report it with the command"
        )


class ParticipationFailed(DevnetFault, code="E926"):
    """A simulation of participation failed a check: an error in Outcry."""

    advice = "report it with this command"


class PlotLibraryMissing(DevnetFault, code="E927"):
    """matplotlib is not installed."""

    def __init__(self) -> None:
        super().__init__(
            f"--plot needs the package matplotlib; {install_advice('plot')}, or omit --plot"
        )


class AttackersLame(DevnetFault, code="E928"):
    """Simulated attacks fail even without protection, so the run proves nothing."""

    def __init__(self, percent: float, least: int) -> None:
        super().__init__(
            f"the attackers front-run a plain leader in {percent:.1f}% of the trials, and at least "
            f"{least}% must succeed before a run says anything about better rules; repeat it with "
            "more --trials. If it fails again, report it"
        )


class AttacksSucceeded(DevnetFault, code="E929"):
    """Simulated attacks succeed more often than allowed."""

    advice = "compare the result with docs/fairness.md. If it is new, report it with this command"


class MembershipFailed(DevnetFault, code="E930"):
    """A node cannot join, or the set of validators did not change in time."""

    advice = "see all validators: outcry validator status --node URL"


class NotRunning(DevnetFault, code="E931"):
    """The node is not running."""

    advice = "start it with: outcry devnet start NAME --dir DIR"


class MarketUnreadable(DevnetFault, code="E932"):
    """A new network's market is malformed, or its rules exclude each other."""

    advice = "correct --market NAME:RULE,RULE, as in CALL-USD:auction=1000,cancels-first"


class LineUnreadable(DevnetFault, code="E933"):
    """A file with prices or orders, or a line in it, cannot be read."""

    def __init__(self, path: Path, number: int, why: str) -> None:
        super().__init__(
            f"{path}, line {number}: {why}; correct the file: see docs/operations/devnet.md"
        )


class TooManyTraders(DevnetFault, code="E934"):
    """A file with orders names more traders than one run can have."""

    def __init__(self, count: int, count_max: int) -> None:
        super().__init__(
            f"the file names {count} traders, and one run can have {count_max}; split the file, "
            "and send its parts one after the other"
        )


class PricesNotSimulated(DevnetFault, code="E936"):
    """No running validator uses simulated price sources."""

    advice = (
        "see their sources with outcry oracle status, or start a new network: outcry devnet up "
        "--dir DIR"
    )


class PriceNotGood(DevnetFault, code="E937"):
    """A perpetual market had no good price in time."""

    advice = (
        "see who does not report with outcry oracle status, then run outcry devnet start NODE or "
        "outcry devnet source NODE ok"
    )

    def __init__(self, sentence: str) -> None:
        super().__init__(sentence)
        self.advice = type(self).advice  # the sentence may quote a note with semicolons


class MoneyMissing(DevnetFault, code="E938"):
    """The money does not add up, or nodes have different roots: an error in Outcry."""

    advice = "report it with the network's nodes/*/node.log"


class ProcessesInvalid(DevnetFault, code="E884"):
    """`OUTCRY_DEVNET_PROCESSES` is not a valid number of processes for a validator."""

    advice = "set it to 1 or 2, or remove it"


class OutsidePoolsFailed(DevnetFault, code="E599"):
    """The pools for swaps could not be deployed on the development chain."""

    advice = "read evm/evm.log in the network's directory, then repeat outcry devnet up"


class OtherChainsFailed(DevnetFault, code="E089"):
    """The development network's other chains cannot start, are not running, or cannot provide
    funds.
    """

    advice = "look at outcry devnet status, and if they have ended, run outcry devnet start chains"


class ProvenUnavailable(DevnetFault, code="E954"):
    """This development network cannot open a proven market at present."""

    advice = "look at outcry status, or start a new network with another --dir"


class AgedNetworkFailed(DevnetFault, code="E998"):
    """An aged network cannot be generated with these options, or cannot be stored."""

    advice = "free some disk space, or name folders that you can write in --dir and XDG_CACHE_HOME"
