"""`outcry devnet`: whole networks on this machine."""

import shlex
import shutil
import time
from collections.abc import Sequence
from dataclasses import replace
from pathlib import Path
from shlex import quote
from typing import TYPE_CHECKING, Annotated, Any

import typer

from outcry.cli.devnet import attacks, crash, env, participation, twins
from outcry.cli.devnet.chaos import chaos
from outcry.cli.devnet.cluster import (
    UP_DIRECTORY,
    WATCH_PAUSE_S,
    DirectoryOption,
    JsonFileOption,
    running_cluster,
    stopped_unless,
)
from outcry.cli.devnet.demo_tables import show_demo
from outcry.cli.devnet.faucet import faucet
from outcry.cli.devnet.flow import RECORD_EXAMPLE, REPLAY_EXAMPLE, record_flow, replay_flow
from outcry.cli.devnet.live import EXAMPLE as LIVE_EXAMPLE
from outcry.cli.devnet.live import live, show_page, trade_while_up
from outcry.cli.devnet.membership import join, leave, release, rotate, start, stop
from outcry.cli.devnet.simulation import EXAMPLES, simulate
from outcry.cli.option_groups import App
from outcry.cli.output import check_folder, check_target, print_table, say, write_json
from outcry.cli.running import run
from outcry.features.parts.cli import CliPart

if TYPE_CHECKING:
    from outcry.devnet.cluster import Cluster
    from outcry.devnet.load import LoadReport

VALIDATORS_MAX = 16
GATEWAYS_MAX = 8
ATTESTERS_MAX = 16
SEATS_MIN, SEATS_MAX = 4, 64  # the vault takes no more signers
SEATS_DEFAULT = 32
TRADERS_MAX = 1_024
LOAD_ORDERS_PER_SECOND_MAX = 20_000
LOAD_SECONDS_MAX = 86_400
LOAD_ACCOUNTS_MAX = 1_000
LOAD_BATCH_ITEMS_MAX = 64
EPOCH_SECONDS_MIN, EPOCH_SECONDS_MAX = 10, 604_800
DAY_S = 86_400  # as in devnet.plan, which takes a while to import
DEMO_DIRECTORY = Path("devnet-state") / "demo"
PROVEN_HINT = """There, trade in the proven market:
  outcry wallet deposit 200 USD
  outcry proven move 100 USD
  outcry proven order XOM-USD buy 5 1.1 --until final"""

app = App(no_args_is_help=True)
app.command(epilog=attacks.EXAMPLES)(attacks.attacks)
app.command(epilog="Example: outcry devnet chaos --minutes 3 --seed 1")(chaos)
app.command(epilog=crash.EXAMPLE)(crash.crash)
app.command(epilog=env.EXAMPLE)(env.env)
app.command(epilog="Example: outcry devnet faucet --wallet outcry-wallet.json")(faucet)
app.command(epilog="Example: outcry devnet join --wait")(join)
app.command(epilog="Example: outcry devnet leave v5 --wait")(leave)
app.command(epilog=LIVE_EXAMPLE)(live)
app.command("record-flow", epilog=RECORD_EXAMPLE)(record_flow)
app.command("replay-flow", epilog=REPLAY_EXAMPLE)(replay_flow)
app.command(epilog="Example: outcry devnet release v1 --wait")(release)
app.command(epilog="Example: outcry devnet rotate v2")(rotate)
app.command(epilog="Example: outcry devnet start v4")(start)
app.command(epilog="Example: outcry devnet stop v4")(stop)
app.command(epilog=EXAMPLES)(simulate)
app.command(epilog=participation.EXAMPLES)(participation.participation)
app.command(epilog=twins.EXAMPLES)(twins.twins)
app.add_commands(*CliPart.gather(lambda part: part.devnet_commands))

EvmOption = Annotated[
    str, typer.Option("--evm", metavar="KIND", help="EVM chain: embedded, or anvil if installed.")
]
ValidatorsOption = Annotated[
    int, typer.Option("--validators", min=1, max=VALIDATORS_MAX, help="Number of validators.")
]

SeatsOption = Annotated[
    int, typer.Option(min=SEATS_MIN, max=SEATS_MAX, help="Most voters that a new network elects.")
]
AttestersOption = Annotated[
    int, typer.Option(min=0, max=ATTESTERS_MAX, help="Number of further validators without a seat.")
]
EpochOption = Annotated[
    int,
    typer.Option(
        min=EPOCH_SECONDS_MIN,
        max=EPOCH_SECONDS_MAX,
        help="Length of an epoch of a new network, in seconds.",
    ),
]
FundingOption = Annotated[
    int,
    typer.Option(
        "--funding-minute",
        metavar="SECONDS",
        min=1,
        max=DAY_S,
        help="Time between two instalments of funding in a new network; its rate changes after 60.",
    ),
]
SilenceOption = Annotated[
    int,
    typer.Option(
        "--silence",
        metavar="SECONDS",
        min=1,
        help="Time without a rollup block after which anyone may stop a new network's vault.",
    ),
]
DeadlineOption = Annotated[
    int,
    typer.Option(
        "--deadline",
        metavar="SECONDS",
        min=1,
        help="Time without an answer to a request after which anyone may stop it.",
    ),
]
WindowOption = Annotated[
    int,
    typer.Option(
        "--window",
        metavar="SECONDS",
        min=0,
        max=DAY_S,
        help="Time in which validators can stop a rollup block, and large withdrawals wait.",
    ),
]
MarketsOption = Annotated[
    list[str] | None,
    typer.Option(
        "--market",
        metavar="NAME:RULES",
        help="Add a market to a new network. Rules: auction=MS, cancels-first, reveal=MS, "
        "bond=UNITS, band=PERCENT, halt=MS, opening=MS.",
    ),
]
ProvenSwitch = Annotated[
    bool,
    typer.Option("--proven", help="Open a proven market, and let bots trade there."),
]
AgedSwitch = Annotated[
    bool,
    typer.Option(
        "--aged", help="Begin a new network with 50,000 accounts, their orders, and old history."
    ),
]
ChainsSwitch = Annotated[
    bool,
    typer.Option("--chains", help="Add a second EVM chain, Solana and a solver, from now on."),
]


@app.command(
    epilog="Example: outcry devnet up --validators 5 --market CALL-USD:auction=1000,cancels-first"
)
def up(
    directory: DirectoryOption = UP_DIRECTORY,
    validators: ValidatorsOption = 5,
    gateways: Annotated[
        int, typer.Option(min=0, max=GATEWAYS_MAX, help="Number of nodes that do not vote.")
    ] = 0,
    traders: Annotated[
        int, typer.Option(min=2, max=TRADERS_MAX, help="Number of accounts with tokens and gas.")
    ] = 4,
    evm: EvmOption = "embedded",
    detach: Annotated[
        bool,
        typer.Option(
            "--detach", help="Return when all nodes answer. outcry devnet down stops them."
        ),
    ] = False,
    epoch_seconds: EpochOption = 60,
    markets: MarketsOption = None,
    silence_s: SilenceOption = DAY_S,
    deadline_s: DeadlineOption = DAY_S,
    window_s: WindowOption = 0,
    funding_s: FundingOption = 60,
    is_live: Annotated[
        bool, typer.Option("--live", help="Let bots trade, as outcry devnet live does.")
    ] = False,
    has_chains: ChainsSwitch = False,
    is_proven: ProvenSwitch = False,
    is_aged: AgedSwitch = False,
    seats: SeatsOption = SEATS_DEFAULT,
    attesters: AttestersOption = 0,
    json_file: JsonFileOption = None,
) -> None:
    """Start a network on this machine, and run it until Ctrl-C.

    If the directory already holds a network, that one continues with its history.
    """
    from outcry.devnet.cluster import Cluster

    if detach and is_live:
        raise typer.BadParameter("--live runs until Ctrl-C; leave out --detach, or use live later")
    if seats < validators:
        raise typer.BadParameter(f"each founder needs a seat; give --seats {validators} or more")
    check_target(json_file)
    check_folder(directory)
    cluster = Cluster(directory, say)
    if cluster.layout.exists():
        say("validators, markets and epochs stay as they are; another --dir starts a new network")
        has_chains = has_chains or bool(cluster.state.services)
    if has_chains:
        from outcry.devnet.chains import services

        services.check_installed()
    with stopped_unless(cluster, keep=detach):
        plan = _plan(validators, gateways, traders, evm, epoch_seconds * 1_000, markets or ())
        plan = replace(plan, funding_ms=funding_s * 1_000, has_outside_pools=True, seats=seats)
        plan = replace(plan, silence_s=silence_s, deadline_s=deadline_s).with_window(window_s)
        plan = replace(plan, has_chains=has_chains)
        if is_aged:
            _prepare_aged(cluster, plan)
        if is_proven:
            _up_proven(cluster, plan)
        else:
            cluster.up(plan)
        if attesters:
            _add_attesters(cluster, attesters)
        if has_chains:
            services.start_all(cluster, say)
        _show_cluster(cluster)
        write_json(json_file, cluster.state)
        _stay_up(cluster, directory, is_live=is_live, is_proven=is_proven, detach=detach)


def _add_attesters(cluster: "Cluster", count: int) -> None:
    from outcry.devnet.attesters import add_attesters

    run(lambda: add_attesters(cluster, count, say))


def _prepare_aged(cluster: "Cluster", plan: Any) -> None:
    """Install an aged network, unless the directory has one; any other network is refused."""
    from outcry.devnet.aged.cache import install_aged
    from outcry.devnet.aged.size import AgedSize

    if not (cluster.layout.exists() and cluster.state.keep):
        install_aged(cluster.layout, plan, AgedSize(), say)


def _up_proven(cluster: "Cluster", plan: Any) -> None:
    from outcry.devnet.proven.starting import prepare_market, start_market

    cluster.prepare(plan)
    prepare_market(cluster, say)
    cluster.start_nodes()
    run(lambda: start_market(cluster, say))


def _stay_up(
    cluster: "Cluster", directory: Path, *, is_live: bool, is_proven: bool, detach: bool
) -> None:
    """Say what to try, and unless the network is detached, wait for its end."""
    there = quote(str(directory))
    typer.echo(f'Act for alice in another terminal: eval "$(outcry devnet env --dir {there})"')
    if cluster.state.services:
        typer.echo(
            "There, deposit from another chain: outcry wallet deposit 100 USDC --from-chain solana"
        )
        typer.echo("Or withdraw to one: outcry withdraw 100 USD --to-chain base")
    if is_proven:
        typer.echo(PROVEN_HINT)
        if detach:
            typer.echo("That order waits for a seller, so first let bots trade.")
    if (is_live or is_proven) and not detach and trade_while_up(cluster, everywhere=is_live):
        return
    if not cluster.is_running():
        _let_go(cluster)
        return
    show_page(cluster)
    typer.echo(f"Let bots trade: outcry devnet live --dir {there}")
    if detach:
        typer.echo(f"The network keeps running. Stop it with: outcry devnet down --dir {there}")
        return
    typer.echo("Running. Ctrl-C stops it, and keeps its data.")
    _watch(cluster)


@app.command(epilog="Example: outcry devnet demo --json report.json")
def demo(
    directory: DirectoryOption = DEMO_DIRECTORY,
    validators: Annotated[
        int, typer.Option("--validators", min=2, max=VALIDATORS_MAX, help="Number of validators.")
    ] = 5,
    evm: EvmOption = "embedded",
    keep: Annotated[
        bool, typer.Option("--keep", help="Leave the network running afterwards.")
    ] = False,
    json_file: JsonFileOption = None,
) -> None:
    """Start a new network in which two traders deposit, trade, chat and withdraw.

    The result is a report, which outcry devnet check verifies. If the directory holds an earlier
    demo, that is deleted.
    """
    from outcry.devnet.cluster import Cluster
    from outcry.devnet.demo import run_demo

    started = time.monotonic()
    check_target(json_file)
    check_folder(directory)
    _clear_for_demo(directory)
    cluster = Cluster(directory, say)
    with stopped_unless(cluster, keep=keep):
        cluster.up(_plan(validators, 0, 4, evm))
        report = run(lambda: run_demo(cluster, say))
        write_json(json_file or cluster.layout.root / "report.json", report)
        show_demo(report)
    typer.echo(f"The demo took {time.monotonic() - started:.1f} s.")
    where = shlex.quote(str(json_file or directory / "report.json"))
    typer.echo(f"Check the report before the next demo: .venv/bin/outcry devnet check {where}")
    there, page = quote(str(directory)), f"{cluster.state.nodes[0].api}/"
    if keep:
        typer.echo(f"The network keeps running. Stop it with: outcry devnet down --dir {there}")
        typer.echo(f"Its trading page: {page}")
        return
    typer.echo("The network has stopped. To leave it running: make demo ARGS=--keep")
    typer.echo(f"To start it again, with bots: .venv/bin/outcry devnet up --live --dir {there}")
    typer.echo(f"Its trading page is then at {page}")


def _clear_for_demo(directory: Path) -> None:
    """Delete an earlier demo, but never another network. Errors: `ClusterRunning`."""
    from outcry.devnet.cluster import Cluster
    from outcry.devnet.faults import ClusterRunning

    cluster = Cluster(directory, say)
    layout = cluster.layout
    if layout.exists():
        if not layout.demo_mark.is_file() and layout.root != DEMO_DIRECTORY.resolve():
            raise typer.BadParameter(
                f"{directory} holds a network, which a demo would delete with its wallets; "
                "choose another --dir, or delete that folder yourself"
            )
        if cluster.is_running():
            raise ClusterRunning(
                f"a demo is already running in {directory}; stop it with: outcry devnet down --dir "
                f"{quote(str(directory))}"
            )
        shutil.rmtree(layout.root)
    layout.root.mkdir(parents=True, exist_ok=True)
    if not any(layout.root.iterdir()):  # otherwise the next demo would delete the user's files
        layout.demo_mark.touch()


@app.command(epilog="Example: outcry devnet check report.json")
def check(
    report_file: Annotated[Path, typer.Argument(help="The report that demo --json wrote.")],
    json_file: JsonFileOption = None,
) -> None:
    """Check a demo's report against all nodes and the chain, and replay its blocks offline.

    If the demo's network does not run, it is started for this, and stopped afterwards.
    """
    from outcry.devnet.check import check_report
    from outcry.devnet.cluster import Cluster
    from outcry.devnet.plan import Plan
    from outcry.devnet.report import load_report
    from outcry.node.audit.faults import CheckFailed
    from outcry.node.genesis.document import load_genesis
    from outcry.node.upgrade.versions import check_first_block

    report = load_report(report_file)
    cluster = Cluster(Path(report.directory), say)
    running = cluster.is_running()
    genesis = load_genesis(cluster.layout.genesis)
    check_first_block(genesis)  # a start would upgrade the network, and its release could not check
    with stopped_unless(cluster, keep=running):
        if not running:
            cluster.up(Plan())
        findings = run(lambda: check_report(report, cluster.state, genesis))
    write_json(json_file, findings)
    print_table(
        "checks of the report",
        ["", "what", "seen"],
        [("ok" if item.holds else "FAIL", item.what, item.seen) for item in findings],
    )
    failed = [item.what for item in findings if not item.holds]
    if failed:
        raise CheckFailed(f"{len(failed)} of {len(findings)} checks failed: {failed[0]}")
    typer.echo(f"All {len(findings)} checks hold.")


@app.command(epilog="Example: outcry devnet status --json status.json")
def status(directory: DirectoryOption = UP_DIRECTORY, json_file: JsonFileOption = None) -> None:
    """Show a network's nodes, their heights, and the funded accounts."""
    from outcry.devnet.cluster import Cluster

    cluster = Cluster(directory, say)
    _show_cluster(cluster)
    write_json(json_file, cluster.state)


@app.command(epilog="Example: outcry devnet load --rate 500 --seconds 60")
def load(
    directory: DirectoryOption = UP_DIRECTORY,
    rate: Annotated[
        int, typer.Option(min=1, max=LOAD_ORDERS_PER_SECOND_MAX, help="Orders per second.")
    ] = 100,
    seconds: Annotated[
        int, typer.Option(min=1, max=LOAD_SECONDS_MAX, help="Duration in seconds.")
    ] = 30,
    accounts: Annotated[
        int, typer.Option(min=1, max=LOAD_ACCOUNTS_MAX, help="Number of accounts that trade.")
    ] = 100,
    sealed: Annotated[
        bool, typer.Option("--sealed", help="Seal the orders, as the SDK does by default.")
    ] = False,
    batch: Annotated[
        int,
        typer.Option(min=1, max=LOAD_BATCH_ITEMS_MAX, help="Orders in one signed envelope."),
    ] = 1,
    json_file: JsonFileOption = None,
) -> None:
    """Send orders to a running network, and measure how fast another node executes them."""
    from outcry.devnet.load import LoadPlan, run_load
    from outcry.node.genesis.document import load_genesis

    cluster = running_cluster(directory)
    genesis = load_genesis(cluster.layout.genesis)
    plan = LoadPlan(rate, seconds, accounts, sealed=sealed, batch=batch)
    report = run(lambda: run_load(cluster.state, genesis, plan, say))
    write_json(json_file, report)
    _show_load(report)


@app.command(epilog="Example: outcry devnet down")
def down(directory: DirectoryOption = UP_DIRECTORY, json_file: JsonFileOption = None) -> None:
    """Stop a network. Its data stays, and outcry devnet up continues it."""
    from outcry.devnet.cluster import Cluster

    cluster = Cluster(directory, say)
    cluster.down()
    write_json(json_file, cluster.state)


# Shared


def _plan(
    validators: int,
    gateways: int,
    traders: int,
    evm: str,
    epoch_ms: int = 60_000,
    markets: Sequence[str] = (),
) -> Any:
    from outcry.devnet.markets import read_markets
    from outcry.devnet.plan import Plan

    if evm not in ("embedded", "anvil"):
        raise typer.BadParameter(f"--evm cannot be {evm!r}; choose embedded or anvil")
    return Plan(validators, gateways, traders, evm, epoch_ms, read_markets(markets))


def _watch(cluster: "Cluster") -> None:
    """Wait for Ctrl-C, and report each process that ends before."""
    reported: set[str] = set()
    try:
        while True:
            time.sleep(WATCH_PAUSE_S)
            cluster.refresh()  # others start, stop and add nodes
            dead = set(cluster.dead())
            if not cluster.is_running():
                _let_go(cluster)
                return
            for name in sorted(dead - reported):
                typer.echo(f"{name} has ended; its log: {cluster.log(name)}", err=True)
                if name != "evm":
                    again = f"outcry devnet start {name} --dir {quote(str(cluster.layout.root))}"
                    typer.echo(f"  next: {again}", err=True)
            reported = dead
    except KeyboardInterrupt:
        typer.echo("\nstopping", err=True)


def _let_go(cluster: "Cluster") -> None:
    typer.echo("all processes have ended: another command has stopped them", err=True)
    cluster.release()


def _show_cluster(cluster: "Cluster") -> None:
    state = cluster.state
    running = {node.name: cluster.height(node.name) for node in state.nodes}
    dead = cluster.dead()
    print_table(
        f"network {state.network[:16]}  chain {state.chain_id} at {state.evm}  vault {state.vault}",
        ["node", "role", "pid>", "height>", "API", "peer address"],
        [
            (
                node.name,
                node.role,
                "dead" if node.name in dead else node.pid or "-",
                "-" if running[node.name] is None else running[node.name],
                node.api,
                node.p2p,
            )
            for node in state.nodes
        ],
    )
    if state.services:
        print_table(
            f"other chains, with their endpoints in {cluster.layout.chains}",
            ["process", "pid>", "log"],
            [
                (name, "dead" if name in dead else pid or "-", cluster.log(name))
                for name, pid in state.services.items()
            ],
        )
    print_table(
        "funded accounts (play money only)",
        ["name", "address", "EVM private key"],
        [(item.name, item.address, item.evm_secret) for item in state.traders],
    )


def _show_load(report: "LoadReport") -> None:
    latency = report.latency_ms
    print_table(
        "load",
        [
            "rate>",
            "sent>",
            "accepted>",
            "executed>",
            "per second>",
            "p50 ms>",
            "p99 ms>",
            "seen by",
        ],
        [
            (
                report.rate,
                report.sent,
                report.accepted,
                report.executed,
                report.executed_per_second,
                latency.p50,
                latency.p99,
                report.observer,
            )
        ],
    )
    if report.refused:
        typer.echo(f"refused: {report.refused}")
