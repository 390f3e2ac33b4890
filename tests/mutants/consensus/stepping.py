"""Mistakes of the task that reads a frame and steps the replica."""

from collections.abc import Awaitable, Callable
from contextlib import AbstractContextManager
from dataclasses import dataclass

import pytest
import trio

from outcry.node.agreement.driver import Driver
from tests.mutants.engines import BySeed, Finding
from tests.mutants.registry import Mutant, patched
from tests.node.agreement import test_stepping


@dataclass(frozen=True)
class Stepped(BySeed):
    """A driver in a process of its own, under one of its tests."""

    test: Callable[[], Awaitable[None]]
    seed: int = 0
    kind = "driver"

    def run(self) -> Finding | None:
        try:
            trio.run(self.test)
        except (AssertionError, pytest.fail.Exception) as error:
            return Finding("safe-to-send", str(error))
        return None

    def calm(self) -> Finding | None:
        return None


def send_first() -> AbstractContextManager[None]:
    def step_here(self, _sleeps_until_ms):
        self._take_inbox(self.now_ms())
        effects = self._tick(self.now_ms())
        for effect in effects:
            self._carry_out(effect)
        for write in self._writes(effects):
            write()

    return patched((Driver, "_step_here", step_here))


def forget_faults() -> AbstractContextManager[None]:
    step = Driver.step

    def forgetful(self):
        step(self)
        self._failure = None

    return patched((Driver, "step", forgetful))


MUTANTS = [
    Mutant(
        "reader-sends-before-writing",
        "The task that has read a proposal sends the vote before the journal has it.",
        "own",
        send_first,
        Stepped(test_stepping.test_with_a_quick_disk_a_vote_is_written_and_then_sent_at_once),
        "safe-to-send",
    ),
    Mutant(
        "reader-forgets-fault",
        "A validator goes on signing after a fault in the task that reads frames.",
        "own",
        forget_faults,
        Stepped(test_stepping.test_nothing_is_signed_after_a_fault_in_the_reading_task),
        "safe-to-send",
    ),
]
