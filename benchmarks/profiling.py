"""Where a validator under load spends its time: `make profile`.

While a scenario of `benchmarks.orders` runs, py-spy looks at all processes of its first validator a
hundred times a second. Afterwards there are

    profile.svg    a flame graph, to be opened in a browser: each box is a function, as wide as its
                   time, and below it are those that it called; the mouse shows the numbers
    profile.txt    the same stacks as text, which https://www.speedscope.app shows as well

and a table of how the time divides into stages. Compiled functions are not seen: their time is that
of whoever calls them. With OUTCRY_PURE=1 in the environment all are, as nodes run the sources then.

On a 2 GHz Xeon, a validator in `five-most --aged` spends 19% of its time on agreement and ordering,
about 12% each on connections, execution, disk and signatures, and 8% on seals. So no single change
can double its rate, and these do not pay:

- Compiling the replica and the sequencer. Their own code takes less than a tenth of a node's time,
  and the attack lab could no longer subclass them.
- Fewer garbage collections, or one signature for several receipts. They take about 1% and 1.4%.
- Verifying without threads, switching threads more often, or fetching envelopes later. The gain is
  within the spread of the runs.
- Half as many checkpoints. `mirror-100` takes 61 to 77 ms instead of 78 to 82, but orders wait up
  to 350 ms for a checkpoint.
- A write-ahead log of 16 MB for the journal instead of 2 MB. Writes take as long on average, and
  the one that fills the log takes 33 ms instead of 6.
- Sending the links and votes for a pair's first block to the leaders, and to the others with the
  second vote. A block of five validators takes about 5% less processor time, but orders wait up to
  6% longer in the simulator. `fifty-two` has no gap between pairs, and gains nothing.
- Recording an empty block together with the orders that follow it. A block takes at most 5% less,
  but reads and the features' services wait for each block to be recorded.
- Giving the indexer only idle time. `makers` waits no less than with a niceness of 10, and a
  saturated node would have to refuse queries of its history, or answer them with rows missing.
- Reporting and sequencing bundles of envelopes. Reports, the sequencer and the bytes of blocks take
  4 to 8% of a validator's time, and each envelope would still need its signature checked.
- A faster tree of accounts. It takes 2.5 of the 7 µs of an order in `engine`, which is less than 1%
  of what a validator spends on that order.
- Huge pages. A block makes about 7,000 calls with cold caches, and they take as long with them.

At 100 orders a second, a block takes 16 to 20 ms of that machine's processor time, two thirds of it
in the agreement's process. In `mirror-most` that process fills a core, a quarter of it with
signature checks. At 10,000 orders a second, the indexer takes nearly half a core.
"""

import argparse
import shutil
import signal
import subprocess
import sys
from collections import Counter
from collections.abc import Iterator
from contextlib import contextmanager
from functools import partial
from pathlib import Path

from rich.console import Console
from rich.table import Table

from benchmarks.orders import options
from benchmarks.orders.run import measure
from benchmarks.orders.scenarios import SCENARIOS, Scenario
from benchmarks.orders.table import describe
from benchmarks.orders.usage import program_of
from benchmarks.support.flames import draw
from benchmarks.support.logs import quiet_logs

OUT = Path(__file__).parent / "out"
SAMPLES_PER_SECOND = 100  # each stops the validator for a moment
SPY_EXIT_S_MAX = 30.0  # that py-spy takes to write what it has seen
# The innermost function that is in one of these files says to which stage a sample belongs.
STAGES = {
    "HTTP and WebSocket": ("outcry/node/api/", "anycorn/", "starlette/"),
    "connections of validators": ("outcry/p2p/", "libp2p/"),
    "signatures": ("outcry/primitives/ed25519.py",),
    "seals": ("outcry/primitives/sealing/", "outcry/node/orders/unsealing/unsealing.py"),
    "between processes": (
        "outcry/node/ipc/",
        "outcry/node/worker_pool.py",
        "outcry/primitives/runtime/calls.py",
    ),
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
    """What py-spy has written, without threads that only wait; a stack begins with its process."""
    stacks = Counter[Stack]()
    for line in text.splitlines():
        frames, _, count = line.rpartition(" ")
        stack = frames.split(";")
        ancestry = [frame for frame in stack if frame.startswith("process ")]
        functions = stack[len(ancestry) :]
        if frames and functions and not functions[-1].startswith(WAITING):
            commands = [[], *(frame.partition(":")[2].strip('"').split() for frame in ancestry)]
            process = [program_of(commands[-1], commands[-2])] if ancestry else []
            stacks[*process, *functions] += int(count)
    return stacks


def show(stacks: Counter[Stack]) -> None:
    """Print the stages, the longest first, in all processes and in each."""
    stages, parts = Counter[str](), Counter[tuple[str, str]]()
    for stack, count in stacks.items():
        stages[stage_of(stack)] += count
        parts[stage_of(stack), stack[0]] += count
    processes = sorted({process for _, process in parts})
    table = Table("stage", title="Shares of a validator's time")
    for heading in ("all processes", *processes):
        table.add_column(heading.removeprefix("outcry."), justify="right", overflow="fold")
    for stage, total in stages.most_common():
        counts = total, *(parts[stage, process] for process in processes)
        table.add_row(stage, *(f"{count / stages.total():.1%}" for count in counts))
    Console().print(table)


@contextmanager
def sampling(spy: str, output: Path, pid: int | None) -> Iterator[None]:
    """Have py-spy write the stacks of a process and its descendants, while the block lasts."""
    command = [spy, "record", f"--pid={pid}", "--subprocesses", "--function", "--format=raw"]
    command += [f"--rate={SAMPLES_PER_SECOND}", f"--output={output}"]
    with subprocess.Popen(command, stdout=subprocess.DEVNULL) as process:
        try:
            yield
        finally:
            process.send_signal(signal.SIGINT)
            process.wait(SPY_EXIT_S_MAX)


def profile(scenario: Scenario, spy: str) -> None:
    """Run a scenario, look at its first validator, write and print."""
    OUT.mkdir(exist_ok=True)
    seen, picture = OUT / "profile.txt", OUT / "profile.svg"
    seen.unlink(missing_ok=True)
    result = measure(scenario, watch=partial(sampling, spy, seen))
    if not seen.exists():
        sys.exit("profile: py-spy failed\n  next: read why above")
    stacks = read_stacks(seen.read_text())
    seen.write_text("".join(f"{';'.join(stack)} {count}\n" for stack, count in stacks.items()))
    picture.write_text(draw(stacks))
    show(stacks)
    print(*describe(result), f"flame graph: {picture}", f"stacks: {seen}", sep="\n")


def main() -> None:
    parser = argparse.ArgumentParser(
        prog="make profile ARGS=...", description="profile a validator"
    )
    parser.add_argument("scenario", nargs="?", choices=SCENARIOS, default="mirror-100")
    options.add_changes(parser)
    arguments = parser.parse_args()
    spy = shutil.which("py-spy", path=str(Path(sys.executable).parent)) or shutil.which("py-spy")
    if spy is None:
        sys.exit("profile: py-spy is missing\n  next: make setup")
    quiet_logs()
    profile(options.changed(arguments.scenario, arguments), spy)


if __name__ == "__main__":
    main()
