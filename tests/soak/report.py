"""The size of a soak test, its measurements and its findings."""

import sys
from pathlib import Path
from typing import Self

import msgspec

from outcry.devnet.check import Finding
from outcry.primitives.runtime.durable import replace_file

MB = 10**6
REPORT_NAME = "soak.json"
SERIES = {
    "memory_mb": "memory (MB)",
    "disk_mb": "disk (MB)",
    "open_files": "open files",
    "latency_ms": "latency (ms)",
}


class Size(msgspec.Struct, frozen=True):
    """A test's options. A short test makes no proofs, and has no other chains.

    The load lasts until its history is `overwrites` times as large as the disk.
    """

    minutes: float = 60
    rate: int = 100
    disk_mb: int = 128
    overwrites: float = 3
    validators: int = 1
    is_short: bool = False


SHORT = Size(minutes=1, rate=60, disk_mb=24, overwrites=1, is_short=True)


class Sample(msgspec.Struct, frozen=True):
    """The validator at one instant, with all its processes. `progress` goes from 0 to 1."""

    seconds: float
    progress: float
    history_mb: float
    memory_mb: float
    disk_mb: float
    open_files: int
    latency_ms: float | None
    memory_by_process_mb: dict[str, float] = {}


class Kill(msgspec.Struct, frozen=True):
    seconds: float
    process: str
    recovery_s: float


class Report(msgspec.Struct):
    size: Size
    passed: bool = False
    findings: list[Finding] = []
    kills: list[Kill] = []
    samples: list[Sample] = []

    @classmethod
    def load(cls, folder: Path) -> Self:
        return msgspec.json.decode((folder / REPORT_NAME).read_bytes(), type=cls)

    def save(self, folder: Path) -> None:
        replace_file(folder / REPORT_NAME, msgspec.json.encode(self))

    def table(self) -> str:
        lines = [
            f"{'ok' if one.holds else 'FAIL':5} {one.what}: {one.seen}" for one in self.findings
        ]
        return "\n".join([*lines, f"The soak test has {'passed' if self.passed else 'failed'}."])

    def plot(self, path: Path) -> None:
        from matplotlib.figure import Figure  # takes a second to import

        figure = Figure(figsize=(12, 9), layout="constrained")
        figure.suptitle(f"A validator at {self.size.rate} orders a second; red lines are kills")
        figure.supxlabel("minutes")
        minutes = [sample.seconds / 60 for sample in self.samples]
        for axes, name in zip(figure.subplots(len(SERIES), sharex=True), SERIES, strict=True):
            axes.plot(minutes, [getattr(sample, name) for sample in self.samples], linewidth=1)
            axes.set_ylabel(SERIES[name])
            if name == "memory_mb":
                parts = [sample.memory_by_process_mb for sample in self.samples]
                for kind in sorted({kind for part in parts for kind in part}):
                    label = kind.removeprefix("outcry.").removeprefix("features.")
                    axes.plot(minutes, [part.get(kind) for part in parts], linewidth=1, label=label)
                figure.legend(loc="outside right center", fontsize="x-small")
            if name == "latency_ms":
                axes.set_yscale("log")
            else:
                axes.set_ylim(0, self.size.disk_mb if name == "disk_mb" else None)
            for kill in self.kills:
                axes.axvline(kill.seconds / 60, color="tab:red", linewidth=0.5)
        figure.savefig(path)


def say(message: str) -> None:
    print(message, file=sys.stderr, flush=True)
