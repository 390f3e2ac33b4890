"""A diagnosis, from a node's own status, of why it does not do what its operator expects.

    for finding in diagnose(status):      # nothing if all is well
        print(finding.what, finding.advice)

`outcry status` and `outcry doctor` both use this. Mend the first finding first: others may follow
from it. A jailed validator signs nothing, and its release has to wait while the network stands.
"""

from collections.abc import Iterator
from typing import TYPE_CHECKING

from outcry.cli.doctor.findings import Finding, fail, warn
from outcry.cli.output import instant
from outcry.cli.scores import SCORE_PARTS, percent, ppm_percent
from outcry.primitives.text.human_text import harmless

if TYPE_CHECKING:
    from outcry import answers, client
    from outcry.answers.node import OwnView

    Status = answers.node.Status | client.Status

CLOCK_AHEAD_MS_WARN = 2_000  # a node that rarely hears blocks measures no more exactly
CLOCK_AHEAD_MS_FAIL = 5_000  # from here on a node may miss a second node with the same keys
GAS_ROLLUPS_WARN = 10  # gas for fewer rollup blocks is reported

_LEAVES = ("leaving", "unbonding")
_WATCHES = (
    "signs nothing until the next epoch begins: "
    "its journal was imported, restored or lost, or is ahead of its blocks"
)
_ASKS = (
    "signs nothing until validators with more than two thirds of the power have reported what it "
    "signed before, and it has all blocks that the vault has"
)
_RUNS_ON = "leave it running: it signs again by itself"


def diagnose(status: "Status") -> Iterator[Finding]:
    """The problems that a node's status shows, the most urgent first."""
    yield from _alarms(status)
    yield from _foreign_rollup(status)
    if status.protocol is not None and (epoch := status.protocol.stops_before_epoch):
        what = f"stops before epoch {epoch}: it does not support the rules that start then"
        yield fail("release", what, "install a newer release, and start the node with it")
    if status.protocol is not None and status.protocol.known_faults:  # the predecessor says so
        what = f"reports that version {status.protocol.version} of the protocol is UNSAFE"
        yield warn("security", what, "do not deposit or trade until it has upgraded")
    if status.evm.stopped:
        what = "the vault has stopped for good: later trades do not count"
        yield fail("vault", what, "outcry exit")
    else:
        yield from _settlement(status)
    lasting = [pause for pause in status.paused if not pause.is_ending]
    for pause in lasting:
        if pause.until_ms is not None:
            what = f"the operators have paused the {pause.kind} {pause.name}"
            yield warn("paused", what, f"wait for the first epoch after {instant(pause.until_ms)}")
    for height in sorted({pause.height for pause in lasting if pause.until_ms is None}):
        what = f"block {height} has failed, and a part of the exchange is paused"
        advice = f"wait for a release with a fix, or as an operator: outcry vote resume {height}"
        yield warn("paused", what, advice)
    if status.ends_ms:
        what = f"the network has a successor, and may end after {instant(status.ends_ms)}"
        yield warn("successor", what, "outcry move")
    if status.signer_trouble:  # then it accepts no orders either, and is not ready
        what, _, advice = status.signer_trouble.partition("; ")
        advice = advice or "check on its machine that it runs: outcry signer run"
        yield fail("signer", f"signs nothing: {what}", advice)
    if status.proven_trouble:
        what, _, advice = status.proven_trouble.partition("; ")
        yield warn("proven", what, advice)
    yield from _stalled(status)
    if status.role == "validator":
        yield from _duty(status)
        if status.own is None or (status.own.needs_gas and not _has_left(status.own)):
            yield from check_gas(status)
        elif status.evm.guard is not None and not _has_left(status.own):
            yield from map(for_alarms, check_gas(status))
    if status.signing or not status.stalled_s:  # else it has heard only old messages
        yield from check_clock(status.clock_ahead_ms)
    yield from check_links(status)


def check_links(status: "Status") -> Iterator[Finding]:
    """A finding for each validator that the node reaches neither directly nor through a relay."""
    for peer in status.peers:
        if peer.name in status.unreachable:
            name = harmless(peer.name)
            reason, _, advice = harmless(peer.dial_error).partition("; ")
            what = f"cannot reach {name}: {reason or 'no address to dial'}, and no relay reaches it"
            usual = f"ask whether {name} runs; if it does, see docs/operations/networking.md"
            if not status.peers_connected:
                usual = "this node has no peer at all: outcry doctor checks its [p2p] bootstrap"
            yield warn("peers", what, advice or usual)


def _settlement(status: "Status") -> Iterator[Finding]:
    """What keeps money from leaving the exchange."""
    if status.evm.trouble:
        what, _, advice = harmless(status.evm.trouble).partition("; ")
        yield fail("rollups", what, advice)
    for token in status.evm.unpayable:
        what, _, advice = harmless(token.trouble).partition("; ")
        yield warn("token", what, advice)


def _alarms(status: "Status") -> Iterator[Finding]:
    """Alarms against rollup blocks, and an announced deadline."""
    if (guard := status.evm.guard) is None:
        return
    advice = "as an operator, run: outcry settlement alarms --config node.toml"
    if number := guard.undecided_rollup:
        what = f"rollup block {number} is in doubt, and is final at {instant(guard.deadline_ms)}"
        yield fail("alarm", what, advice)
    elif number := guard.extended_rollup:
        yield warn("alarm", f"large withdrawals wait behind rollup block {number}", advice)
    if guard.stoppable_ms and not status.evm.stopped:
        what = f"a deadline was missed: anybody can stop the vault at {instant(guard.stoppable_ms)}"
        yield fail("deadline", what, "see docs/operations/monitoring.md, Settlement")


def for_alarms(gas: Finding) -> Finding:
    """A finding about gas, for a validator that sends no rollup blocks."""
    return warn(gas.check, gas.what, "send coins of the EVM chain to it: they pay for its alarms")


def _foreign_rollup(status: "Status") -> Iterator[Finding]:
    """A rollup block in the vault that this node has not cut."""
    evm, page = status.evm, "see docs/operations/keys.md, Forged blocks"
    if evm.forged_rollup:
        what = f"the vault has accepted a FORGED rollup block, number {evm.forged_rollup}"
        if evm.window_s == 0:
            what += ", and has no dispute window: a theft cannot be stopped"
        yield fail("forgery", what, f"alert all operators, and leave validators running; {page}")
    elif evm.unknown_rollup:
        what = f"the vault has rollup block {evm.unknown_rollup}, which this node has not cut"
        yield fail("forgery", what, f"ask whether other nodes have it, and if none has, {page}")


def _stalled(status: "Status") -> Iterator[Finding]:
    if not status.stalled_s:
        return
    what = f"no block for {status.stalled_s} s"
    needed = status.validators - status.agreement_faults_max - 1  # beside this one
    linked = sum(peer.connected and peer.validator is not None for peer in status.peers)
    if status.role == "validator" and linked < needed:
        what += f": connected to {linked} other validators, and agreement needs {needed}"
        advice = "check this machine's firewall, and ask the operators of the other validators"
        yield fail("blocks", what, advice)
    elif status.role == "validator" and not (status.signing or status.signer_trouble):
        advice = (
            "if a third of the power signs nothing, see docs/operations/backup.md, Joint restart"
        )
        yield fail("blocks", f"{what}, and this validator signs nothing", advice)
    else:
        advice = (
            "see whether all nodes stand still: outcry status --node URL-OF-ANOTHER-NODE; if a "
            "third of the power signs nothing, see docs/operations/backup.md, Joint restart"
        )
        yield fail("blocks", what, advice)


def _duty(status: "Status") -> Iterator[Finding]:
    """Why a validator does not vote, and what its operator can do."""
    if not status.ready:  # its view of itself is old
        if not (status.stalled_s or status.signer_trouble):
            yield warn("signing", "signs nothing while it catches up", "leave it running")
        return
    own = status.own
    if own is not None and own.status in ("candidate", "entering", "voting"):
        yield from _pay(own)
        if own.attests:
            return
    found = None if own is None else _standing(own, status.epoch)
    if found is not None:
        yield found
    elif status.asking:
        yield warn("signing", _ASKS, "connect it to other validators, and leave it running")
    elif not (status.signing or status.signer_trouble or status.stalled_s):
        yield warn("signing", _WATCHES, _RUNS_ON)


def _pay(own: "OwnView") -> Iterator[Finding]:
    """Why a validator and its delegators earn less than they could."""
    if own.backs_voter is False:
        what = "its ballot backs no voter, so its stake earns nothing and defends nothing"
        yield warn("ballot", what, "approve more validators: outcry validator ballot NAME NAME")
    if own.attests and own.quality is not None and own.quality < SCORE_PARTS:
        what = f"has passed {percent(own.quality, 0)} of its last checks, and is paid that share"
        yield warn("checks", what, "keep the node running, connected and caught up")


def idle_stake_text(idle_ppm: int) -> str:
    """How much of all stake defends nothing."""
    return f"{ppm_percent(idle_ppm):.1f}% of all stake backs no voter"


def _standing(own: "OwnView", epoch: int) -> Finding | None:
    """Why a validator is not in the set, or will leave it; None if it is in and may stay."""
    if own.status == "unregistered":
        what = "signs nothing: this validator is not registered"
        advice = "outcry validator request-join --config FILE --operator ADDRESS"
        return fail("validator", what, advice)
    if own.status == "jailed" or own.jailed_until:
        is_served = own.jailed_until <= epoch
        until = "and can be released" if is_served else f"until epoch {own.jailed_until}"
        what = f"signs nothing: it is jailed {until}"
        if own.asked:
            advice = "leave it running: it is released without another request"
            return warn("validator", f"{what}; its release is requested", advice)
        return fail("validator", what, "outcry validator unjail --wait")
    if own.short:
        what = "its stake has become too small: it is about to lose its place in the set"
        return fail("validator", what, "outcry validator top-up AMOUNT")
    if own.status in ("candidate", "entering"):
        what = f"does not vote yet: {own.reason or 'the next election decides'}"
        return warn("validator", what, "outcry validator status --follow")
    if _has_left(own):
        return warn("validator", "has left the set: its node is not needed", "stop it")
    if own.status in _LEAVES:
        advice = "leave it running until this changes"
        return warn("validator", "is leaving the set, and its node is still needed", advice)
    return None


def _has_left(own: "OwnView") -> bool:
    return own.status in _LEAVES and not own.needed


def check_gas(status: "Status") -> Iterator[Finding]:
    """Whether a validator can pay for its rollup blocks; nothing if its balance is unknown."""
    if status.gas is not None:
        yield from gas_findings(status.gas.account, status.gas.rollups)


def gas_findings(account: str, rollups: int) -> Iterator[Finding]:
    """A finding if the gas in `account`, enough for `rollups` rollup blocks, is running low."""
    if rollups >= GAS_ROLLUPS_WARN:
        return
    what = f"{account} has gas for {rollups} rollup blocks"
    advice = "send coins of the EVM chain to this address: validators pay in turn"
    yield fail("gas", what, advice) if rollups == 0 else warn("gas", what, advice)


def check_clock(ahead_ms: int | None) -> Iterator[Finding]:
    """Whether a node's clock agrees with those of the validators."""
    if ahead_ms is None or abs(ahead_ms) < CLOCK_AHEAD_MS_WARN:
        return
    advice = "run: timedatectl set-ntp true, and check that NTP reaches its servers"
    found = fail if abs(ahead_ms) >= CLOCK_AHEAD_MS_FAIL else warn
    yield found("clock", f"{clock_text(ahead_ms)} the validators' clocks", advice)


def clock_text(ahead_ms: int) -> str:
    """How far a clock is from the others."""
    return f"{abs(ahead_ms) / 1_000:.1f} s {'ahead of' if ahead_ms > 0 else 'behind'}"
