"""Where a validator under load spends its time: `make profile`.

Five validators run on this machine. While they execute orders, py-spy looks at one of them a
hundred times a second. Afterwards there are

    profile.svg    a flame graph, to be opened in a browser: each box is a function, as wide as its
                   time, and below it are those that it called; the mouse shows the numbers
    profile.txt    the same stacks as text, which https://www.speedscope.app shows as well

and a table of how the time divides into stages. Compiled functions are not seen: their time is that
of whoever calls them. With OUTCRY_PURE=1 in the environment all are, as nodes run the sources then.
"""

import argparse
import shutil
import subprocess
import sys
import tempfile
from collections import Counter
from pathlib import Path

import psutil
import trio
from rich.console import Console
from rich.table import Table

from benchmarks.support.flames import draw
from benchmarks.support.logs import quiet_logs
from outcry.devnet.cluster import Cluster
from outcry.devnet.load import LoadPlan, run_load
from outcry.devnet.plan import Plan
from outcry.node.genesis.document import load_genesis

OUT = Path(__file__).parent / "out"
VALIDATORS = 5
ACCOUNTS = 100
WARM_UP = LoadPlan(50, 5, ACCOUNTS, sealed=True)
SAMPLES_PER_SECOND = 100  # each stops the validator for a moment
SPY_EXIT_S_MAX = 30.0  # that py-spy takes to write what it has seen
# The innermost function that is in one of these files says to which stage a sample belongs.
STAGES = {
    "HTTP and WebSocket": ("outcry/node/api/", "anycorn/", "starlette/"),
    "connections of validators": ("outcry/p2p/", "libp2p/"),
    "signatures": ("outcry/primitives/ed25519.py",),
    "seals": ("outcry/primitives/sealing/", "outcry/node/orders/unsealing.py"),
    "admission": ("outcry/node/orders/", "outcry/exchange/admission.py"),
    "agreement and order": ("outcry/consensus/", "outcry/node/agreement/"),
    "execution": ("outcry/exchange/", "outcry/node/execution/"),
    "disk": ("outcry/storage/",),
    "EVM chain": ("outcry/settlement/", "outcry/node/settlement/"),
}
OTHER = "everything else"
WAITING = (
    "WorkerThread._work ",
    "EpollIOManager.get_events ",
)  # not work, but py-spy takes it for it
Stack = tuple[str, ...]  # functions as "name (file:line)", the outermost first


def stage_of(stack: Stack) -> str:
    """The stage to which a sample belongs."""
    for function in reversed(stack):
        for stage, files in STAGES.items():
            if any(f"({file}" in function for file in files):
                return stage
    return OTHER


def read_stacks(text: str) -> Counter[Stack]:
    """What py-spy has written, without threads that only wait."""
    stacks = Counter[Stack]()
    for line in text.splitlines():
        functions, _, count = line.rpartition(" ")
        stack = tuple(functions.split(";"))
        if functions and not stack[-1].startswith(WAITING):
            stacks[stack] += int(count)
    return stacks


def show(stacks: Counter[Stack], cores: float) -> None:
    """Print the stages, the longest first; `cores` is how much the validator used."""
    stages = Counter[str]()
    for stack, count in stacks.items():
        stages[stage_of(stack)] += count
    table = Table("stage", title=f"One of {VALIDATORS} validators, {cores:.0%} of a core")
    table.add_column("share of its time", justify="right")
    for stage, count in stages.most_common():
        table.add_row(stage, f"{count / stages.total():.1%}")
    Console().print(table)


def profile(plan: LoadPlan, spy: str) -> None:
    """Start a cluster, look at its first validator under load, stop it, write and print."""
    OUT.mkdir(exist_ok=True)
    seen = OUT / "profile.txt"
    with (
        tempfile.TemporaryDirectory() as directory,
        Cluster(Path(directory) / "cluster") as cluster,
    ):
        cluster.up(Plan(validators=VALIDATORS))
        genesis = load_genesis(cluster.layout.genesis)
        trio.run(run_load, cluster.state, genesis, WARM_UP, lambda _: None)
        pid = cluster.state.nodes[0].pid
        command = [spy, "record", "--pid", str(pid), "--function", "--format", "raw"]
        sampled = ["--rate", str(SAMPLES_PER_SECOND), "--duration", str(plan.seconds)]
        before = sum(psutil.Process(pid).cpu_times()[:2])
        with subprocess.Popen(
            [*command, *sampled, "--output", str(seen)],
            stdout=subprocess.DEVNULL,
            stderr=subprocess.PIPE,
            text=True,
        ) as sampling:
            report = trio.run(run_load, cluster.state, genesis, plan, lambda _: None)
            used = sum(psutil.Process(pid).cpu_times()[:2]) - before
            _, told = sampling.communicate(timeout=SPY_EXIT_S_MAX)
        if sampling.returncode:
            sys.exit(f"profile: py-spy failed\n{told}")
    stacks = read_stacks(seen.read_text())
    seen.write_text("".join(f"{';'.join(stack)} {count}\n" for stack, count in stacks.items()))
    picture = OUT / "profile.svg"
    picture.write_text(draw(stacks))
    show(stacks, used / report.seconds)
    print(
        f"{report.executed_per_second:.0f} orders/s executed, median {report.latency_ms.p50:.0f} ms"
    )
    print(f"flame graph: {picture}\nstacks: {seen}")


def main() -> None:
    parser = argparse.ArgumentParser(
        prog="make profile ARGS=...", description="profile a validator"
    )
    parser.add_argument("--rate", type=int, default=100, help="orders a second (100)")
    parser.add_argument("--seconds", type=int, default=15, help="how long (15)")
    parser.add_argument("--open", action="store_true", help="orders that are not sealed")
    arguments = parser.parse_args()
    spy = shutil.which("py-spy", path=str(Path(sys.executable).parent)) or shutil.which("py-spy")
    if spy is None:
        sys.exit("profile: py-spy is missing\n  next: make setup")
    quiet_logs()
    plan = LoadPlan(arguments.rate, arguments.seconds, ACCOUNTS, sealed=not arguments.open)
    profile(plan, spy)


if __name__ == "__main__":
    main()
