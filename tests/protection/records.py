"""What a measurement leaves in its folder."""

import json
import zlib
from base64 import b64decode
from dataclasses import dataclass
from functools import cached_property
from pathlib import Path

from tests.protection.instrument import Probe


@dataclass(frozen=True)
class Run:
    """One run of one test. The test without a name stands for the imports of all."""

    test: str
    seconds: float
    processor_s: float
    is_passed: bool
    marks: list[str]
    probes: str

    def reached(self):
        """One byte for each probe."""
        return zlib.decompress(b64decode(self.probes))


class Measurement:
    def __init__(self, folder):
        self.folder = Path(folder)

    @cached_property
    def probes(self):
        return [Probe(*row) for row in json.loads((self.folder / "probes.json").read_text())]

    @cached_property
    def runs(self):
        return [Run(**row) for row in self._rows("tests")]

    @cached_property
    def branches(self):
        """Whether any test has reached it, for each branch."""
        reached = 0
        for run in self.runs:
            reached |= int.from_bytes(run.reached(), "little")
        flags = reached.to_bytes(len(self.runs[0].reached()), "little")
        pairs = zip(self.probes, flags, strict=False)
        return {probe: bool(flag) for probe, flag in pairs if not probe.mutation}

    @property
    def killers(self):
        """The test that failed, or None, for the name of each mutant that was tried."""
        return {row["mutant"]: row["killer"] for row in self._rows("mutants")}

    def _rows(self, kind):
        for file in sorted(self.folder.glob(f"{kind}-*.jsonl")):
            yield from map(json.loads, file.read_text().splitlines())
