"""`outcry devnet chaos`: a network under load whose validators crash, hang and lose links."""

import os
import time
from pathlib import Path
from typing import TYPE_CHECKING, Annotated

import typer

from outcry.cli.devnet.cluster import DirectoryOption, JsonFileOption, stopped_unless
from outcry.cli.output import check_folder, check_target, print_table, write_json
from outcry.cli.running import run

if TYPE_CHECKING:
    from outcry.devnet.cluster import Cluster
    from outcry.devnet.lab.chaos import ChaosPlan, ChaosReport

MINUTES_MIN = 0.2
MINUTES_MAX = 1_440.0
SEED_BITS_MAX = 63
ORDERS_PER_SECOND_MAX = 5_000
ACCOUNTS = 40
VALIDATORS_MAX = 16
DELAY_MS_MAX = 2_000
LOSS_PPM_MAX = 200_000
DIRECTORY = Path("devnet-state") / "chaos"


def chaos(
    minutes: Annotated[
        float,
        typer.Option(min=MINUTES_MIN, max=MINUTES_MAX, help="Duration of the faults, in minutes."),
    ] = 3.0,
    seed: Annotated[
        int,
        typer.Option(min=0, max=(1 << SEED_BITS_MAX) - 1, help="Seed of the schedule of faults."),
    ] = 1,
    validators: Annotated[
        int, typer.Option(min=4, max=VALIDATORS_MAX, help="Number of validators of a new network.")
    ] = 5,
    rate: Annotated[
        int, typer.Option(min=1, max=ORDERS_PER_SECOND_MAX, help="Orders per second.")
    ] = 100,
    blackout: Annotated[
        bool, typer.Option("--blackout", help="Also kill all validators at once, and restart them.")
    ] = False,
    each_process: Annotated[
        bool,
        typer.Option(
            "--each-process", help="Only kill: a node's main process, or one child of it."
        ),
    ] = False,
    network: Annotated[
        bool,
        typer.Option("--network", help="Use network namespaces with latency and loss; needs root."),
    ] = False,
    delay: Annotated[
        int,
        typer.Option(
            min=0, max=DELAY_MS_MAX, help="With --network: delay of packets one way, in ms."
        ),
    ] = 10,
    jitter: Annotated[
        int,
        typer.Option(
            min=0, max=DELAY_MS_MAX, help="With --network: variation of the delay, in ms."
        ),
    ] = 3,
    loss: Annotated[
        int,
        typer.Option(min=0, max=LOSS_PPM_MAX, help="With --network: lost packets in a million."),
    ] = 1_000,
    directory: DirectoryOption = DIRECTORY,
    json_file: JsonFileOption = None,
) -> None:
    """Kill, pause, disconnect and restart validators under load, and check that no order is lost.

    A network that already runs in the directory is used for this, and restarted afterwards.
    """
    from outcry.devnet.lab.chaos import ChaosPlan
    from outcry.devnet.namespaces import Weather
    from outcry.devnet.wiring import PROCESSES_VARIABLE

    weather = Weather(delay, jitter, loss) if network else None
    plan = ChaosPlan(minutes, seed, rate, ACCOUNTS, blackout, weather, each_process)
    if each_process:
        os.environ.setdefault(PROCESSES_VARIABLE, "2")
    check_target(json_file)
    check_folder(directory)
    _carry_out(plan, validators, directory, json_file)


def _carry_out(plan: "ChaosPlan", validators: int, directory: Path, json_file: Path | None) -> None:
    """Run a plan on the network in `directory`, or on a new one, and report the results."""
    from outcry.cli.output import say
    from outcry.devnet.cluster import Cluster
    from outcry.devnet.lab.chaos import run_chaos
    from outcry.devnet.plan import Plan

    cluster = Cluster(directory, say)
    taken_over = cluster.layout.exists() and cluster.is_running()
    if taken_over:
        say(f"using the network in {directory}")
        cluster.down()
    started = time.monotonic()
    with stopped_unless(cluster, keep=taken_over):
        report = run_chaos(cluster, Plan(validators, 0, 4), plan, say, run)
        write_json(json_file, report)
        if taken_over:
            cluster.start_nodes()
    show(report, cluster)
    typer.echo(f"It took {time.monotonic() - started:.0f} s.")
    judge(report)


def judge(report: "ChaosReport") -> None:
    """Report success. Errors: `ChaosFailed` if a check has failed."""
    from outcry.devnet.faults import ChaosFailed

    wrong = [item for item in report.findings if not item.holds]
    if wrong:
        raise ChaosFailed(
            f"{len(wrong)} of {len(report.findings)} checks failed, first: {wrong[0].what} "
            f"({wrong[0].seen}); read {report.directory}/nodes/*/node.log, then repeat the command "
            f"with --seed {report.seed}"
        )
    typer.echo(
        f"Nothing lost: after {len(report.done)} faults, all nodes have executed the "
        f"{report.orders.receipts} orders with a receipt, and have equal checkpoints."
    )


def show(report: "ChaosReport", cluster: "Cluster") -> None:
    """The report as tables."""
    print_table(
        f"seed {report.seed}, {report.minutes:g} minutes; {report.links}",
        [
            "fault",
            "nodes",
            "at s>",
            "healed s>",
            "answering ms>",
            "voting again ms>",
            "caught up ms>",
        ],
        [
            (
                item.kind,
                " ".join(item.who),
                item.began_s,
                item.healed_s,
                _slowest(item.answering_ms),
                _slowest(item.voting_ms),
                _slowest(item.caught_up_ms),
            )
            for item in report.done
        ],
    )
    print_table(
        "throughput",
        ["window", "from s>", "to s>", "orders/s>", "blocks/s>", "longest gap ms>"],
        [
            (
                item.name,
                item.from_s,
                item.to_s,
                item.orders_per_second,
                item.blocks_per_second,
                item.longest_gap_ms,
            )
            for item in report.windows
        ],
    )
    counts = report.orders
    print_table(
        "orders",
        ["made>", "receipts>", "executed>", "lost>", "attempts>", "unknown>", "refused"],
        [
            (
                counts.made,
                counts.receipts,
                report.executed,
                report.lost,
                counts.attempts,
                counts.unknown,
                counts.refused or "-",
            )
        ],
    )
    print_table(
        f"checks of {len(cluster.state.nodes)} nodes",
        ["", "what", "seen"],
        [("ok" if item.holds else "FAIL", item.what, item.seen) for item in report.findings],
    )
    typer.echo(_figures(report))


def _figures(report: "ChaosReport") -> str:
    from outcry.devnet.lab.chaos.report import ONE_DEAD_RATIO_AIM, VOTING_MS_AIM

    times = [value for value in report.voting_ms_after_kill if value is not None]
    slowest = f"{max(times)} ms at most, of {len(times)}" if times else "not measured"
    ratio = "not measured" if report.one_dead_ratio is None else f"{report.one_dead_ratio:.2f}"
    return (
        f"voting again after kill -9: {slowest} (aim {VOTING_MS_AIM} ms); throughput with one "
        f"validator dead, relative to none: {ratio} (aim {ONE_DEAD_RATIO_AIM})"
    )


def _slowest(values: dict[str, int | None]) -> str:
    numbers = [value for value in values.values() if value is not None]
    return "never" if len(numbers) < len(values) else str(max(numbers))
