"""`outcry status`: the state of a node and of its network."""

import time
from typing import TYPE_CHECKING, Annotated

import typer

from outcry.cli.connect import ask
from outcry.cli.doctor.diagnosis import CLOCK_AHEAD_MS_WARN, clock_text, diagnose, idle_stake_text
from outcry.cli.doctor.findings import COLOURS
from outcry.cli.extensions import further_markets
from outcry.cli.option_groups import App, QueryOptions
from outcry.cli.output import print_json
from outcry.cli.remarks import Remark
from outcry.cli.scores import ppm_percent
from outcry.primitives.protocol_versions import PROTOCOL_VERSION
from outcry.primitives.text.human_text import harmless

if TYPE_CHECKING:
    from outcry.answers.node import GasView, PauseView, PoolStatus, ProtocolView
    from outcry.client import Status, Viewer


ANNOUNCED_PERCENT_MIN = 80  # of the power, before a version of the protocol is certain

app = App()


@app.command("status", epilog="Example: outcry status --node http://127.0.0.1:8001 --json")
def status(
    options: QueryOptions,
    ready: Annotated[
        bool, typer.Option("--ready", help="Exit with code 1 unless the node takes orders.")
    ] = False,
) -> None:
    """Show a node's height, peers and problems.

    A line that begins with next says what to do about a problem. The network id is computed from
    the genesis that the node serves.
    """
    from outcry.client import Status
    from outcry.exchange.types.network import NetworkGenesis
    from outcry.primitives.secp256k1 import checksum_address

    async def work(viewer: "Viewer") -> tuple[Status, NetworkGenesis, list[Remark]]:
        sources = () if options.as_json else (_takeover_cost, further_markets)
        remarks = [remark for find in sources for remark in await find(viewer)]
        return await viewer.status(), viewer.genesis, remarks

    found, genesis, remarks = ask(options.node, work)
    if options.as_json:
        print_json(found)
    else:
        checkpoint = found.checkpoint
        signed = "none yet" if checkpoint is None else f"{checkpoint.height} {checkpoint.root}"
        state = "takes orders" if found.ready else "catching up"
        lines = {
            "node": f"{found.name} ({found.role}, {found.version}), {state}",
            "network": found.network,
            "protocol": protocol_line(found.protocol),
            "height": f"{found.height} (epoch {found.epoch}, round {found.round})" + _stands(found),
            **({"resting": "no block is due; an order wakes the network"} if found.resting else {}),
            **({"paused": paused_line(found.paused)} if found.paused else {}),
            "signing": _signing(found),
            **({} if found.gas is None else {"gas": _gas(found.gas)}),
            "clock": _clock(found.clock_ahead_ms),
            "passed over": ", ".join(found.passed_over) or "none",
            "accused": ", ".join(found.accused) or "none",
            "checkpoint": signed,
            "peers": f"{found.peers_connected} connected, {found.validators} validators",
            **_link_lines(found),
            "faults": f"agreement tolerates {found.agreement_faults_max}, "
            f"fair order tolerates {found.fairness_faults_max}",
            "evm": f"block {found.evm.number}, {found.evm.entries_consumed} of "
            f"{found.evm.entries_seen} deposits and requests processed"
            + ("" if found.evm.reachable else ", NOT REACHABLE")
            + (
                ", the vault has STOPPED: withdraw your money with outcry exit"
                if found.evm.stopped
                else ""
            ),
            "vault": f"{checksum_address(genesis.vault)} on chain {genesis.exchange.chain_id}",
            "rollup": str(found.rollup),
            **_window_line(found.evm.window_s),
            **({} if found.pool is None else {"pool": _pool(found.pool)}),
            **_stake_line(found.idle_stake_ppm),
            **{remark.place: harmless(remark.text) for remark in remarks},
            "memory": f"{found.rss_mb:.0f} MB",
        }
        for name, value in lines.items():
            typer.echo(f"{name:<11} {value}")
        for finding in diagnose(found):
            name = typer.style(f"{'next':<11}", fg=COLOURS[finding.state])
            typer.echo(f"{name} {finding.advice} ({finding.what})")
    if ready and not found.ready:
        raise typer.Exit(1)


async def _takeover_cost(viewer: "Viewer") -> list[Remark]:
    """A line with the cost of a third of the power, beside the vault's value."""
    from outcry.answers.takeover import TakeoverView
    from outcry.cli.other_balances import quick_answer

    found = await quick_answer(viewer, "/v1/takeover", TakeoverView)
    decimals = {token.symbol: token.decimals for token in viewer.genesis.exchange.tokens}
    if found is None or not {found.stake_token, found.reference} <= decimals.keys():
        return []

    def amount(units: int, symbol: str) -> str:
        return f"{units / 10 ** decimals[symbol]:,.2f} {symbol}"

    cost = amount(found.stake, found.stake_token)
    if found.stake_value is not None:
        cost += f" ({amount(found.stake_value, found.reference)})"
    if found.needs_admission:
        cost += " and needs the operators' admission"
    held = amount(found.vault_value, found.reference)
    if found.unpriced:
        held += f", not counting {', '.join(found.unpriced)} (no price)"
    return [Remark("takeover", f"a third of the power costs about {cost}; the vault holds {held}")]


def _link_lines(found: "Status") -> dict[str, str]:
    """The node's own addresses, and the validators that it does not reach directly."""
    if found.p2p is None:
        return {}
    names = {peer.peer_id: peer.name for peer in found.peers}
    lines = {
        "address": found.p2p.addresses or [f"none announced; peer id {found.p2p.peer_id}"],
        "relayed": [
            f"{peer.name} through {names.get(peer.relay) or peer.relay}"
            for peer in found.peers
            if peer.name and peer.relay
        ],
        "unreachable": found.unreachable or ["none"],
    }
    return {name: harmless(", ".join(items)) for name, items in lines.items() if items}


def _stake_line(idle_ppm: int | None) -> dict[str, str]:
    return {} if idle_ppm is None else {"stake": idle_stake_text(idle_ppm)}


def _window_line(window_s: int | None) -> dict[str, str]:
    """Whether a forged rollup block can be disputed; nothing if the node does not say."""
    if window_s is None:
        return {}
    if not window_s:
        return {"disputes": "no window, so a theft with the validators' keys cannot be stopped"}
    return {"disputes": f"validators have {window_s:,} s to dispute a forged rollup block"}


def _signing(found: "Status") -> str:
    """Whether the node signs; `diagnose` says why not."""
    if found.role != "validator":
        return "no, only validators do"
    if found.own is not None and found.own.attests:
        return f"no, it has no seat ({harmless(found.own.reason)})"
    return "yes" if found.signing else "NO"


def _stands(found: "Status") -> str:
    """That no new blocks come, if so."""
    return f", NO BLOCK for {found.stalled_s} s" if found.stalled_s else ""


def paused_line(pauses: "list[PauseView]") -> str:
    """What is paused, and since when."""
    return "; ".join(
        f"{pause.kind} {pause.name}{f' of {pause.owner}' if pause.owner else ''} "
        f"since block {pause.height}{', until the next epoch' if pause.is_ending else ''}"
        for pause in pauses
    )


def _pool(pool: "PoolStatus") -> str:
    """The pool of private notes, and whether the node carries payments to it."""
    carries = (
        f"carries no payments: {pool.not_carrying}" if pool.not_carrying else "carries payments"
    )
    return f"{pool.entries} entries; this node {carries}"


def _gas(gas: "GasView") -> str:
    return f"{gas.coins:.6g} coins on {gas.account}, enough for {gas.rollups} rollup blocks"


def _clock(ahead_ms: int | None) -> str:
    """How far the node's clock is from those of the validators."""
    if ahead_ms is None:
        return "no other clock to compare with"
    if abs(ahead_ms) < CLOCK_AHEAD_MS_WARN:
        return "agrees with the validators' clocks"
    return f"WRONG: {clock_text(ahead_ms)} the validators' clocks"


def protocol_line(protocol: "ProtocolView | None") -> str:
    """The protocol version in force, and the next one."""
    if protocol is None:
        return "version 1"  # the first release supports no other
    outdated = (
        " (too old to trade with this release)" if protocol.version < PROTOCOL_VERSION else ""
    )
    line = f"version {protocol.version}{outdated}; this node supports up to {protocol.newest_known}"
    if protocol.following_epoch:
        when = time.strftime("%Y-%m-%d %H:%M", time.localtime(protocol.following_ms / 1_000))
        line += (
            f"; version {protocol.following} starts with epoch {protocol.following_epoch}, "
            f"about {when}, announced by {ppm_percent(protocol.announced_ppm):.1f}% of the power"
        )
    elif protocol.following:
        line += (
            f"; {ppm_percent(protocol.announced_ppm):.1f}% of the power has announced version "
            f"{protocol.following}; {ANNOUNCED_PERCENT_MIN}% is needed, "
            "counted when an epoch begins"
        )
    if protocol.stops_before_epoch:
        line += f"; STOPS before epoch {protocol.stops_before_epoch}: install a newer release"
    return line
