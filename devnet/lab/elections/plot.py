"""A picture of power, seats and pay over the days of a simulation."""

from collections.abc import Mapping, Sequence
from itertools import accumulate
from pathlib import Path
from typing import TYPE_CHECKING

from outcry.consensus.participation import POWER_TOTAL
from outcry.devnet.lab.elections.population import Profile
from outcry.devnet.lab.elections.report import CHEATS, Epoch, Report
from outcry.devnet.lab.participation.plot import STYLES, label_ends, new_figure, save, style_panel

if TYPE_CHECKING:
    from matplotlib.axes import Axes

Lines = Mapping[str, Sequence[float]]


def draw(report: Report, path: Path) -> None:
    """Write the picture to `path`. Errors: `PlotLibraryMissing`."""
    settings, epochs = report.settings, report.epochs
    panels = (
        ("Power, while the cartel moves its backing again and again", "%", _power(epochs)),
        ("Seats; halfway through, all honest operators choose again", "validators", _seats(epochs)),
        ("Pay so far, with the voters' commission", "% of the stake", _pay(epochs)),
    )
    title = f"{settings.validators:,} validators, {settings.seats} seats (seed {settings.seed})"
    figure, axes = new_figure(title, len(panels))
    for axis, (heading, unit, lines) in zip(axes, panels, strict=True):
        style_panel(axis, heading, unit)
        _draw_lines(axis, [one.day for one in epochs], lines)
    axes[-1].set_xlabel("day")
    save(figure, path)


def _power(epochs: Sequence[Epoch]) -> Lines:
    def power(profile: Profile) -> list[float]:
        return [100 * one.power[profile] / POWER_TOTAL for one in epochs]

    stake = [100 * one.stake[Profile.CARTEL] / sum(one.stake.values()) for one in epochs]
    return {
        "cartel": power(Profile.CARTEL),
        "other candidates": power(Profile.CANDIDATE),
        "cartel's stake": stake,
        "founders": power(Profile.FOUNDER),
    }


def _seats(epochs: Sequence[Epoch]) -> Lines:
    return {
        "voters": [one.voters for one in epochs],
        "entrants": [one.entered for one in epochs],
        "in jail": [one.jailed for one in epochs],
    }


def _pay(epochs: Sequence[Epoch]) -> Lines:
    def pay(*profiles: Profile) -> list[float]:
        paid = (sum(epoch.pay[one] for one in profiles) for epoch in epochs)
        stake = sum(epochs[0].stake[one] for one in profiles)
        return [100 * units / stake for units in accumulate(paid)]

    shown = Profile.CARTEL, Profile.CANDIDATE, Profile.DILIGENT, Profile.NO_BALLOT, Profile.LAZY
    lines = {str(profile): pay(profile) for profile in (*shown, Profile.SELFISH)}
    return lines | {"copying, late, snapshots": pay(*CHEATS)}


def _draw_lines(axis: "Axes", days: Sequence[float], lines: Lines) -> None:
    ends = []
    for (name, values), (style, colour, width) in zip(lines.items(), STYLES, strict=False):
        axis.plot(days, values, linestyle=style, color=colour, linewidth=width)
        ends.append((values[-1], name, colour))
    axis.set_xlim(0, days[-1])
    label_ends(axis, ends, days[-1])
