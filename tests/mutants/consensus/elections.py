"""Mistakes in electing the next set: who may be in it, who comes first, with how much power."""

from collections.abc import Mapping
from contextlib import AbstractContextManager
from dataclasses import replace

from outcry.consensus.participation import election, eligibility, power, seats
from tests.mutants.consensus.society import Society
from tests.mutants.registry import Mutant, patched


def _sorting_out(changed):
    """Elections go by `changed(sort_out, rules, in_force, standings, candidates, epoch)`."""
    sort_out = eligibility.sort_out

    def sorted_out(*given):
        return changed(sort_out, *given)

    return (election, "sort_out", sorted_out)


def _with_grace(closings):
    def graceful(sort_out, rules, *given):
        return sort_out(replace(rules, grace_closings=closings), *given)

    return patched(_sorting_out(graceful))


def show_no_grace() -> AbstractContextManager[None]:
    return _with_grace(0)


def show_grace_for_ever() -> AbstractContextManager[None]:
    return _with_grace(1_000)


def put_all_small_ones_out() -> AbstractContextManager[None]:
    def all_go(field, _in_force):
        gone = {item.candidate.operator for item in field.failing}
        refused = {name: field.graces[name] for name in gone}
        return replace(field, refusals={**field.refusals, **refused})

    return patched((election, "_spared", all_go))


def drop_the_cap() -> AbstractContextManager[None]:
    return patched((seats, "cap_of", lambda _members: power.POWER_TOTAL))


def lose_the_remainders() -> AbstractContextManager[None]:
    def apportioned(total: int, weights: Mapping[bytes, int]) -> dict[bytes, int]:
        whole = sum(weights.values())
        return {name: total * value // whole for name, value in weights.items()}

    return patched((power, "apportioned", apportioned))


def enter_with_all_power() -> AbstractContextManager[None]:
    return patched((seats, "ramp_sixths", lambda _since, _epoch: power.RAMP_SIXTHS[-1]))


def ramp_for_ever() -> AbstractContextManager[None]:
    return patched((power, "RAMP_SIXTHS", (3, 3, 3, 3)))


def change_at_once() -> AbstractContextManager[None]:
    return patched((election, "CHANGE_POWER_MAX", power.POWER_TOTAL))


def let_all_of_them_in() -> AbstractContextManager[None]:
    def plan(in_force, field, epoch, entrants, _silent):
        return election._planned(in_force, field, epoch, entrants, power.POWER_TOTAL)

    return patched((election, "_plan", plan))


def let_who_is_silent_grow() -> AbstractContextManager[None]:
    return patched((election, "_is_safe", lambda _plan, _silent: True))


def close_up_places() -> AbstractContextManager[None]:
    members = election._members

    def renumbered(chosen, powers):
        found = members(chosen, powers)
        return [
            type(item)(item.operator, place, item.consensus, item.power, item.since, item.node)
            for place, item in enumerate(found)
        ]

    return patched((election, "_members", renumbered))


def _mutant(name: str, mistake: str, plant, check: str, engine: Society | None = None) -> Mutant:
    return Mutant(
        name, mistake, "docs/internals/participation.md", plant, engine or Society(), check
    )


MUTANTS = [
    _mutant(
        "no-grace",
        "A member below the minimum stake is out at once.",
        show_no_grace,
        "eligibility",
    ),
    _mutant(
        "grace-for-ever",
        "A member below the minimum stake stays.",
        show_grace_for_ever,
        "eligibility",
    ),
    _mutant(
        "all-small-ones-out-at-once",
        "Everybody whose grace is over is out with the same closing.",
        put_all_small_ones_out,
        "eligibility",
    ),
    _mutant(
        "ramp-dropped",
        "An entrant is to have all of its power at once.",
        enter_with_all_power,
        "powers",
    ),
    _mutant(
        "ramp-without-end",
        "An entrant keeps half of its power for ever.",
        ramp_for_ever,
        "powers",
    ),
    _mutant(
        "cap-dropped",
        "One member may have any share of the power.",
        drop_the_cap,
        "powers",
        Society(founders=5),
    ),
    _mutant(
        "remainders-lost",
        "Shares are rounded down, and nobody gets what is left.",
        lose_the_remainders,
        "power-total",
        Society(founders=8),
    ),
    _mutant(
        "change-limit-dropped",
        "Powers go to their targets at once.",
        change_at_once,
        "change-limit",
    ),
    _mutant(
        "all-enter-at-once",
        "Everybody who may enter does, whatever power changes hands.",
        let_all_of_them_in,
        "change-limit",
    ),
    _mutant(
        "silent-members-grow",
        "Entrants and members that do not vote may together become a third of the power.",
        let_who_is_silent_grow,
        "quorum",
    ),
    _mutant(
        "places-closed-up",
        "When somebody leaves, those behind it move up.",
        close_up_places,
        "places",
    ),
]
