"""Every call that a wallet can make has a scenario, or a reason why not."""

import inspect
from collections.abc import Iterator
from fnmatch import fnmatchcase

import pytest

from outcry.client import Trader, Viewer
from outcry.client._features import NamespaceAttribute
from outcry.features.notes.client.shielded_wallet import ShieldedWallet
from tests.lying.scenario import commands
from tests.lying.scenarios import SCENARIOS
from tests.lying.unplayed import UNPLAYED

PLAYED = {one.title.partition(" (")[0] for one in SCENARIOS}
PATTERNS = [name.strip() for names in UNPLAYED.values() for name in names.split(",")]


def methods(kind: type, viewer: type | None, prefix: str = "") -> Iterator[str]:
    """The public methods of a class that can reach a node, except those that a viewer has too."""
    for name in dir(kind):
        found, shared = (inspect.getattr_static(one, name, None) for one in (kind, viewer))
        if isinstance(found, NamespaceAttribute):
            yield from methods(found.kind, shared and shared.kind, f"{name}.")
        elif found is not shared and (name == "__call__" or not name.startswith("_")):
            function = inspect.unwrap(found)
            is_own = getattr(function, "__name__", "") == name and is_defined(function, kind)
            if is_own and (
                inspect.iscoroutinefunction(function) or inspect.isasyncgenfunction(function)
            ):
                yield prefix + name


def is_defined(function, kind: type) -> bool:
    """Whether a class or its bases define a function."""
    return function.__qualname__.partition(".")[0] in {base.__name__ for base in kind.__mro__}


@pytest.fixture(scope="module")
def calls() -> set[str]:
    with_wallet = {
        f"outcry {name}" for name, options in commands().items() if "--wallet" in options
    }
    private = methods(ShieldedWallet, None, "notes.wallet.")
    return {*private, *methods(Trader, Viewer), *with_wallet}


def test_each_call_has_a_scenario_or_a_reason(calls):
    unplayed = calls - PLAYED
    assert sorted(it for it in unplayed if not any(fnmatchcase(it, one) for one in PATTERNS)) == []


def test_each_scenario_and_each_reason_is_for_a_call_that_exists(calls):
    assert sorted(PLAYED - calls) == []
    assert [one for one in PATTERNS if not any(fnmatchcase(it, one) for it in calls - PLAYED)] == []


def test_scenarios_have_distinct_titles():
    titles = [one.title for one in SCENARIOS]
    assert sorted(title for title in set(titles) if titles.count(title) > 1) == []
