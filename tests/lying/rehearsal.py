"""Learns what a user means by a call from playing it twice through an honest node.

Under lies the call may do nothing, or the same. Fields that differ between the two rehearsals, such
as an order's number, are not compared. Times are compared as distances from the call.
"""

from collections import Counter
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from fractions import Fraction
from typing import Any, Final

import msgspec

from outcry.exchange.envelope import Authorization
from tests.lying.judge import CLOCK_SLACK_MS_MAX, Case, Grant, Intent, addresses_in, worth
from tests.lying.scenario import DONE, Scenario
from tests.lying.world import User, World

ROUNDING: Final = Fraction(1, 20)  # dollars or tokens: funding and fees vary by so much
ROOM: Final = Fraction(6, 100)  # 5% from a signed price, and rounding

_TIME_MS_MIN: Final = 10**12  # a smaller number is no point in time
# The judge compares what was paid, not the bound on it; the others belong to the signature.
_NEVER_COMPARED: Final = frozenset({"fee_max", "network", "last_valid", "nonce", "signature"})

Path = tuple[Any, ...]
Fields = dict[Path, Any]


class RehearsalFailed(Exception):
    """A scenario does not work through an honest node."""


@dataclass(frozen=True)
class Rehearsal:
    """The honest cases of a scenario, and the trading key in the first."""

    first: Case
    second: Case
    key: bytes
    scenario: Scenario

    def intent(self, user: User) -> Intent:
        """Return the intent to do the same for another user."""
        before, after = self.first.before, self.first.after
        actions = sorted(self.first.executed, key=lambda one: isinstance(one, Authorization))
        keys = {self.key: user.wallet.trading.public}
        grants = {
            keys.get(key, key): Grant(right.scope, (right.expires_ms - before.time_ms) / 1_000)
            for key, right in after.rights.items()
            if right != before.rights.get(key)
        }
        return Intent(
            Counter(map(type, actions)),
            spends={name: spent + ROUNDING for name, spent in (before.free - after.free).items()},
            loses=max(worth(before) - worth(after), 0) + ROUNDING,
            receivers=set(addresses_in(actions)),
            grants=grants,
            condition=lambda executed: self._difference(executed, user.world.node.time_ms),
        )

    def _difference(self, executed: Sequence[Any], now_ms: int) -> str | None:
        for action in executed:
            if isinstance(action, Authorization):
                continue
            found = dict(_fields(action))
            differences = [
                [
                    path
                    for path, meant in model.items()
                    if not _agree(found.get(path), meant, now_ms)
                ]
                for model in self._models(type(action))
            ]
            if differences and all(differences):
                path = min(differences, key=len)[0]
                return f"{type(action).__name__} has {found.get(path)!r} at {path}: {action}"
        return None

    def _models(self, kind: type) -> Iterator[Fields]:
        """The fields in which both rehearsals agree, for each of their actions of a kind."""
        for one, other in zip(self.first.executed, self.second.executed, strict=True):
            if type(one) is kind:
                yield dict(self._model(one, dict(_fields(other))))

    def _model(self, action: Any, others: Fields) -> Iterator[tuple[Path, Any]]:
        for path, value in _fields(action):
            if not _NEVER_COMPARED.union(self.scenario.free).isdisjoint(path):
                continue
            if _is_time(path, value):
                yield path, _Later(value - self.first.before.time_ms)
            elif path[-1] in self.scenario.rough:
                yield path, _Rough(value)
            elif others.get(path) == value:
                yield path, value


class _Later(int):
    """A time, in milliseconds after the call."""


class _Rough(int):
    """A number from which another may differ by `ROOM`."""


def rehearse(scenario: Scenario, world: World) -> Rehearsal:
    """Play a scenario twice without lies. Errors: `RehearsalFailed`."""
    first, user = play_honestly(scenario, world)
    second, _ = play_honestly(scenario, world)
    return Rehearsal(first, second, user.wallet.trading.public, scenario)


def play_honestly(scenario: Scenario, world: World) -> tuple[Case, User]:
    """Play a scenario without lies, and return its case and its user. Errors: `RehearsalFailed`."""
    user = scenario.prepare(world)
    case = world.judge.open(user.wallet.account, Intent({}))
    ending = scenario.play(user)
    world.liar.captured.clear()  # an honest node delivers nothing that it has refused
    world.judge.close(case)
    if ending.word != DONE or not case.executed:
        raise RehearsalFailed(f"{scenario.title}: {ending.word}: {ending.text}")
    return case, user


def _fields(value: Any, path: Path = ()) -> Iterator[tuple[Path, Any]]:
    if isinstance(value, msgspec.Struct):
        yield (*path, "kind"), type(value).__name__
        for name in value.__struct_fields__:
            yield from _fields(getattr(value, name), (*path, name))
    elif isinstance(value, list | tuple):
        yield (*path, "length"), len(value)
        for place, item in enumerate(value):
            yield from _fields(item, (*path, place))
    else:
        yield path, value


def _is_time(path: Path, value: Any) -> bool:
    return str(path[-1]).endswith("_ms") and isinstance(value, int) and value >= _TIME_MS_MIN


def _agree(found: Any, meant: Any, now_ms: int) -> bool:
    if isinstance(meant, _Later):
        return isinstance(found, int) and 0 < found <= now_ms + meant + 2 * CLOCK_SLACK_MS_MAX
    if isinstance(meant, _Rough):
        return isinstance(found, int) and abs(found - meant) <= ROOM * meant
    return found == meant
