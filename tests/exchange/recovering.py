"""Worlds that go on after a block has failed, as a node does; and exceptions to plant in them."""

from dataclasses import replace
from functools import partial

from outcry.exchange.matching import engine
from outcry.exchange.recovery import find_pauses
from outcry.exchange.snapshots import take
from outcry.exchange.types.events import Placed
from outcry.node.execution.rehearsal import is_failure_of_block
from tests.exchange.world import World, restored


class Planted(Exception):
    """A defect that nobody has foreseen."""


class Recovering(World):
    """The last base of a world. `recoveries` counts the blocks that have failed."""

    recoveries = 0

    def carry_out(self, block):
        before = take(self.exchange)
        self.exchange = restored(self.exchange, before)  # so it has the methods that are planted
        try:
            return super().carry_out(block)
        except AssertionError:
            raise
        except Exception:  # noqa: BLE001  # guard: whatever was planted
            self.recoveries += 1
            self.exchange = restored(self.exchange, before)
        pauses = find_pauses(self.exchange, block, partial(self._executes, before))
        return super().carry_out(replace(block, pauses=pauses))

    def _executes(self, snapshot, block):
        """Try a block on a copy. A node forks instead, which is slow in a process of many tests."""
        copy = restored(self.exchange, snapshot)
        try:
            copy.apply(block)
        except Exception as error:  # guard: the failure is what the trial is to find
            if not is_failure_of_block(error):
                raise
            return False
        return True

    @property
    def paused(self):
        return [str(item.pause) for item in self.exchange.pauses.in_force]


def plant(monkeypatch, owner, name, when=lambda *_: True):
    """Let a method raise `Planted` after its work, if `when` says so of its arguments.

    Compiled code calls compiled methods directly, so plant in an event that its module creates.
    """
    method = getattr(owner, name)

    def planted(*arguments):
        result = method(*arguments)
        if when(*arguments):
            raise Planted(name)
        return result

    monkeypatch.setattr(owner, name, planted)


def plant_fatal_price(monkeypatch, price):
    """Let the engine raise `Planted` once it has accepted and numbered an order at this price."""
    plant(monkeypatch, engine, "Placed", lambda *fields: Placed(*fields).price == price)
