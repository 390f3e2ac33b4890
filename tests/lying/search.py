"""Plays numbered calls through a lying node, and has each judged.

A call's scenario and its lies depend only on the seed and on its number.
"""

from collections.abc import Iterable, Iterator, Sequence
from contextlib import ExitStack
from dataclasses import dataclass, field, replace
from random import Random
from typing import Final, Self

from outcry.client import Scope
from outcry.client.orders.keys import SPARE_KEY_S
from outcry.primitives.ed25519 import SigningKey
from outcry.primitives.hashing import digest
from tests.lying.judge import Finding, Grant, Intent
from tests.lying.lies import SeededLies
from tests.lying.messages import Script
from tests.lying.proxy import honest
from tests.lying.rehearsal import Rehearsal, rehearse
from tests.lying.scenario import DONE, Ending, Scenario
from tests.lying.world import User, World, open_world

CALLS_PER_WORLD_MAX: Final = 1_000  # then a new one begins, before its lists and limits fill up
REPETITIONS_MAX: Final = 2  # of a call that may be given again


@dataclass(frozen=True)
class Result:
    """One call: whether an envelope was `signed` and sent, and its main action `executed`."""

    number: int
    scenario: Scenario
    ending: Ending
    signed: bool
    executed: bool
    lies: list[str] = field(default_factory=list)
    findings: list[Finding] = field(default_factory=list)


def draw(scenarios: Sequence[Scenario], seed: int, number: int) -> Scenario:
    """Return the scenario of a call."""
    weights = [one.weight for one in scenarios]
    return Random(f"{seed} {number}").choices(scenarios, weights)[0]


def _spare_grants(user: User) -> dict[bytes, Grant]:
    """The brief right of a key that follows from the user's EVM key, which nobody else has."""
    parts = user.world.network, user.wallet.evm.secret, bytes([Scope.STAKE])
    return {
        SigningKey(digest("outcry/spare-key/1", *parts)).public: Grant(Scope.STAKE, SPARE_KEY_S)
    }


class Search:
    """Plays calls in one world at a time, for the duration of a `with` block."""

    def __init__(self) -> None:
        self._stack = ExitStack()
        self._world: World | None = None
        self._kind: tuple[bool, str] | None = None
        self._calls = 0
        self._rehearsals: dict[str, Rehearsal] = {}

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self._stack.close()

    def run(
        self, scenarios: Sequence[Scenario], seed: int, numbers: Iterable[int]
    ) -> Iterator[Result]:
        """Yield the results of the calls with these numbers, scenario by scenario."""
        calls = [(draw(scenarios, seed, number), number) for number in numbers]
        for scenario, number in sorted(calls, key=lambda it: (it[0].world_kind, it[0].title)):
            yield self.play(scenario, seed, number)

    def play(
        self, scenario: Scenario, seed: int | None, number: int = 0, script: Script | None = None
    ) -> Result:
        """Play one call; without a seed the node follows the `script`, or tells no lies."""
        world = self.world_for(scenario)
        self.rehearse(scenario)
        user = scenario.prepare(world, has_accepted=number % 2 == 1)
        lies = SeededLies(world.liar, f"{seed} {number}", world.thief.account)
        case = world.judge.open(user.wallet.account, self._intent(scenario, user))
        world.liar.script = (script or honest) if seed is None else lies
        try:
            ending = scenario.play(user)
            for _ in range(REPETITIONS_MAX if scenario.may_be_repeated else 0):
                if ending.word != DONE:
                    # A later attempt cannot vouch for an earlier one's failure.
                    ending = replace(scenario.play(user), is_certain=False)
        finally:
            world.liar.script = honest
        scenario.finish(user)
        findings = world.judge.close(case, scenario.told(ending))
        self._calls += 1
        return Result(
            number, scenario, ending, bool(case.signed), case.is_done, list(lies.told), findings
        )

    def rehearse(self, scenario: Scenario) -> None:
        """Learn what a scenario means in its world, unless it says so or that is known."""
        if scenario.intent is None and scenario.title not in self._rehearsals:
            self._rehearsals[scenario.title] = rehearse(scenario, self.world_for(scenario))

    def world_for(self, scenario: Scenario) -> World:
        """Return the present world, or a new one if that is old or of the wrong kind."""
        is_spent = self._world is None or self._world.is_spent or self._calls >= CALLS_PER_WORLD_MAX
        if is_spent or self._kind != scenario.world_kind:
            self._stack.close()
            opening = scenario.opens() if scenario.opens else open_world(vault=scenario.needs_vault)
            self._world = self._stack.enter_context(opening)
            self._kind, self._calls, self._rehearsals = scenario.world_kind, 0, {}
        return self._world

    def _intent(self, scenario: Scenario, user: User) -> Intent:
        meant = scenario.intent or self._rehearsals[scenario.title].intent
        intent = meant(user) if callable(meant) else meant
        return replace(intent, grants=_spare_grants(user) | dict(intent.grants))
