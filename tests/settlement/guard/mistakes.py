"""Mistakes for the third vault and its guard, and one build that can switch on any of them."""

import re
from functools import cache
from importlib import import_module
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import NamedTuple

from outcry.settlement import artifacts
from outcry.settlement.compile import compile_contract, source_of
from tests.features.states.contracts.machines import SWITCHES_FROM

SOURCES = source_of("Vault3").parent
TESTS = ("theft", "allowance", "voting", "time", "losses", "access")


class Mistake(NamedTuple):
    """In the function `place`, `new` replaces the expression `old`. Without it, the line goes."""

    place: str
    old: str
    new: str | None

    def __str__(self):
        return f"{self.place}: " + (f"{self.new} for {self.old}" if self.new else f"no {self.old}")

    def insertions(self, source, switch):
        """The position, rank and text of each insertion that lets a gas limit switch it on."""
        name = self.place.partition(".")[2]
        body = re.search(rf'(?s)def {name}\(.*?:\n(?:    """.*?""")?(.*?)(\n\n\n|$)', source)
        assert body[1].count(self.old) == 1, f"{self}: the contract has changed"
        at, is_off = source.index(self.old, body.start(1)), f"block.gaslimit != {switch}"
        if self.new:
            return [
                (at, 0, "(("),
                (at + len(self.old), len(self.old), f") if {is_off} else ({self.new}))"),
            ]
        return [(at - len(source[:at].rpartition("\n")[2].lstrip()), -1, f"if {is_off}: ")]


def catches(place, old, new=None):
    """Note that a test, whose only argument is the `rig`, fails with this `Mistake`."""

    def note(test):
        test.mistakes = [Mistake(place, old, new), *getattr(test, "mistakes", [])]
        return test

    return note


@cache
def catchers():
    """The tests by mistake, in the order of their switches from 1 on."""
    modules = [import_module(f"tests.settlement.guard.test_guard_{name}") for name in TESTS]
    members = [member for module in modules for member in vars(module).values()]
    return {mistake: test for test in members for mistake in getattr(test, "mistakes", [])}


def switched_source(path):
    source, insertions = path.read_text().replace("@pure", "@view"), []
    for switch, mistake in enumerate(catchers(), SWITCHES_FROM + 1):
        if mistake.place.startswith(f"{path.stem}."):
            insertions += mistake.insertions(source, switch)
    for at, _, text in sorted(insertions, reverse=True):
        source = source[:at] + text + source[at:]
    return source


@cache
def switched_artifact(name):
    if name not in artifacts.THIRD_VAULT:
        return artifacts.load(name)
    with TemporaryDirectory() as folder:
        for path in SOURCES.glob("*.vy"):
            Path(folder, path.name).write_text(switched_source(path))
        return compile_contract(Path(folder, f"{name}.vy"))
