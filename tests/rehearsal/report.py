"""The progress and the result of a rehearsal."""

import sys
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import msgspec

REPORT_NAME = "report.json"
LOG_LINES_MAX = 12  # of each log, after a failure
LOG_LINE_CHARACTERS_MAX = 300


class Figure(msgspec.Struct):
    """Something that a step has measured."""

    name: str
    value: float
    unit: str


class StepResult(msgspec.Struct):
    name: str
    passed: bool = False
    seconds: float = 0
    figures: list[Figure] = []


class Report(msgspec.Struct):
    """What `--json` prints. `folder` is empty unless the run's files were kept."""

    size: str
    until: str | None = None  # the last step to run
    only_alarms: bool = False
    began: float = msgspec.field(default_factory=time.time)
    passed: bool = False
    failure: str = ""
    folder: str = ""
    steps: list[StepResult] = []

    @classmethod
    def load(cls, folder: Path) -> "Report":
        return msgspec.json.decode((folder / REPORT_NAME).read_bytes(), type=cls)

    def save(self, folder: Path) -> None:
        (folder / REPORT_NAME).write_bytes(msgspec.json.encode(self))

    def say(self, text: str) -> None:
        """Show progress on standard error, with the time since the start."""
        minutes, seconds = divmod(int(time.time() - self.began), 60)
        sys.stderr.write(f"{minutes:2}:{seconds:02} {text}\n")

    @contextmanager
    def step(self, name: str, description: str) -> Iterator[None]:
        result, began = StepResult(name), time.monotonic()
        self.steps.append(result)
        self.say(description)
        try:
            yield
            result.passed = True
        finally:
            result.seconds = round(time.monotonic() - began, 1)

    def figure(self, name: str, value: float, unit: str = "") -> None:
        """Add a figure to the step that is running."""
        self.steps[-1].figures.append(Figure(name, round(value, 1), unit))
        self.say(f"    {name}: {round(value, 1):g} {unit}".rstrip())

    @contextmanager
    def timed(self, name: str) -> Iterator[None]:
        began = time.monotonic()
        yield
        self.figure(name, time.monotonic() - began, "s")

    def table(self) -> str:
        rows = []
        for step in self.steps:
            rows.append((step.name, step.seconds, "s" if step.passed else "s  FAILED"))
            rows += [(f"    {item.name}", item.value, item.unit) for item in step.figures]
        rows.append(("total", round(sum(step.seconds for step in self.steps)), "s"))
        width = max(len(name) for name, _, _ in rows)
        lines = [f"{name:{width}} {value:8g} {unit}".rstrip() for name, value, unit in rows]
        verdict = "passed." if self.passed else f"failed: {self.failure}"
        lines += ["", f"The {self.size} rehearsal {verdict}"]
        if self.folder:
            lines.append(f"Its logs and the hosts' files are in {self.folder}")
        return "\n".join(lines)


def log_endings(folder: Path) -> Iterator[str]:
    """Yield the last lines of each program's log. A failed command is in the failure itself."""
    for log in sorted((folder / "logs").iterdir()):
        lines = log.read_text(errors="replace").splitlines()[-LOG_LINES_MAX:]
        if lines and not log.name.endswith(".terminal.log"):
            yield f"---- end of {log}"
            yield from (line[:LOG_LINE_CHARACTERS_MAX] for line in lines)
