"""A picture of the validators' power over the epochs, by profile.

    draw(history, calendar, Path("participation.png"))

It can be read without colour: every line has a style of its own and its name at its end, and what
happened is written where it happened.
"""

from collections.abc import Sequence
from dataclasses import dataclass
from io import BytesIO
from pathlib import Path
from typing import TYPE_CHECKING, Any

from outcry.devnet.faults import PlotLibraryMissing
from outcry.devnet.lab.participation.cast import Calendar
from outcry.devnet.lab.participation.history import History

if TYPE_CHECKING:
    from matplotlib.axes import Axes
    from matplotlib.figure import Figure

WIDTH_INCHES, PANEL_INCHES = 10.0, 3.3
DOTS_PER_INCH = 100
LABEL_GAP = 0.075  # between names at line ends, in parts of a panel's height
HEADROOM = 1.36  # above the highest line, for what is written there
EVENT_LEVELS = 3  # lines of text one above the other, where events are close to each other
EVENT_APART = 0.105  # of the epochs: closer ones are written on different levels
COLOURS = 48
_REFERENCE = "diligent"
STYLES: tuple[tuple[Any, str, float], ...] = (
    ("-", "#000000", 2.2),
    ("--", "#1f5fa8", 1.6),
    (":", "#b3400e", 2.2),
    ("-.", "#3b7a3b", 1.6),
    ((0, (6, 2, 1, 2, 1, 2)), "#7a4b9a", 1.6),
    ((0, (1, 1)), "#555555", 1.6),
    ((0, (9, 3)), "#a8821f", 1.6),
)


@dataclass(frozen=True, slots=True)
class Event:
    """Something that happened to a profile in an epoch."""

    epoch: int
    text: str


@dataclass(frozen=True, slots=True)
class Panel:
    """Profiles that are drawn together."""

    title: str
    profiles: tuple[str, ...]
    events: tuple[Event, ...]


def require_matplotlib() -> None:
    """Raise `PlotLibraryMissing` if matplotlib is not installed."""
    try:
        import matplotlib  # noqa: F401
    except ImportError:
        raise PlotLibraryMissing() from None


def draw(history: History, calendar: Calendar, path: Path) -> None:
    """Write the picture to `path`. Errors: `PlotLibraryMissing`."""
    panels = [panel for panel in panels_of(history, calendar) if panel.profiles]
    figure, axes = new_figure(
        f"Proof of Participation: power by profile over {history.last_epoch} epochs "
        f"(seed {history.seed})",
        len(panels),
    )
    for axis, panel in zip(axes, panels, strict=True):
        _draw_panel(axis, history, panel)
    axes[-1].set_xlabel("epoch")
    save(figure, path)


def new_figure(title: str, panels: int) -> "tuple[Figure, list[Axes]]":
    """A figure with so many panels, one above the other. Errors: `PlotLibraryMissing`."""
    require_matplotlib()
    from matplotlib.backends.backend_agg import FigureCanvasAgg
    from matplotlib.figure import Figure

    height = PANEL_INCHES * panels + 0.9
    figure = Figure(figsize=(WIDTH_INCHES, height), dpi=DOTS_PER_INCH, layout="constrained")
    FigureCanvasAgg(figure)
    figure.suptitle(title, fontsize=13)
    return figure, list(figure.subplots(panels, 1, sharex=True, squeeze=False)[:, 0])


def style_panel(axis: "Axes", title: str, unit: str) -> None:
    """Give a panel its title, the label of its vertical axis, and a grid."""
    axis.set_title(title, fontsize=10.5, loc="left")
    axis.set_ylabel(unit)
    axis.grid(axis="y", color="#e5e5e5", linewidth=0.8)
    for side in ("top", "right"):
        axis.spines[side].set_visible(False)


def save(figure: "Figure", path: Path) -> None:
    """As a PNG of few colours: a fraction of the size, and nothing is lost to the eye."""
    from PIL import Image

    drawn = BytesIO()
    figure.savefig(drawn, format="png")
    with Image.open(drawn) as picture:
        picture.convert("RGB").quantize(COLOURS).save(path, format="PNG", optimize=True)


def panels_of(history: History, calendar: Calendar) -> list[Panel]:
    """The panels: diligent validators, negligent ones, and those that leave the set."""
    last = history.last_epoch
    jailed = [
        record.epoch
        for record in history.epochs
        if any(item.name in history.profiles["shirking"] for item in record.sentences)
    ]
    return [
        _panel(
            history,
            "Validators that do their duty, with little or much stake, or that censor others",
            ("diligent", "rich", "poor", "newcomer", "censoring", "colluding"),
            [Event(calendar.newcomer, "newcomer joins")],
            last,
        ),
        _panel(
            history,
            "Validators that neglect their duty",
            ("flaky", "lazy", "late", "shirking"),
            [
                Event(calendar.late.start + 3, "late: jailed, released, jailed ..."),
                Event(calendar.late.end, "late is in time"),
                Event(calendar.shirking.start, "six shirk"),
                Event(calendar.silent, "they stop voting"),
                *(Event(epoch, "jailed") for epoch in jailed[:1]),
                Event(calendar.shirking.end, "they are diligent again"),
            ],
            last,
        ),
        _panel(
            history,
            "Validators that leave the set, by choice or not",
            ("equivocator", "released", "stopped", "leaving", "sybils"),
            [
                Event(calendar.sybils, "50 sybils register"),
                Event(calendar.equivocation, "equivocator signs twice"),
                Event(calendar.outage.start, "one is down for 4"),
                Event(calendar.stopped, "one stops for good"),
                Event(calendar.leave, "one leaves"),
            ],
            last,
        ),
    ]


def _panel(
    history: History, title: str, profiles: Sequence[str], events: Sequence[Event], last: int
) -> Panel:
    shown = tuple(profile for profile in profiles if profile in history.profiles)
    return Panel(title, shown, tuple(event for event in events if 0 < event.epoch <= last))


def _draw_panel(axis: "Axes", history: History, panel: Panel) -> None:
    epochs = [record.epoch for record in history.epochs]
    reference = _shares(history, _REFERENCE)
    ends: list[tuple[float, str, str]] = []
    top = max(reference)
    if _REFERENCE not in panel.profiles:
        axis.plot(epochs, reference, color="#bbbbbb", linewidth=3.5, zorder=1)
        ends.append((reference[-1], "(diligent)", "#999999"))
    for place, profile in enumerate(panel.profiles):
        style, colour, width = STYLES[place % len(STYLES)]
        shares = _shares(history, profile)
        first = max(0, next((at for at, share in enumerate(shares) if share), 1) - 1)
        axis.plot(
            epochs[first:], shares[first:], linestyle=style, color=colour, linewidth=width, zorder=2
        )
        count = len(history.profiles[profile])
        ends.append((shares[-1], f"{profile} (each of {count})" if count > 1 else profile, colour))
        top = max(top, *shares)
    axis.set_ylim(-0.03 * top, top * HEADROOM)
    axis.set_xlim(1, epochs[-1])
    style_panel(axis, panel.title, "share of the power\nof one validator, %")
    _write_events(axis, panel.events, epochs[-1], top)
    label_ends(axis, ends, epochs[-1])


def _write_events(axis: "Axes", events: Sequence[Event], last: int, top: float) -> None:
    """A thin line at each event, and its text beside it, on another level than its neighbour's."""
    level, before = -1, -last
    step = top * (HEADROOM - 1) / (EVENT_LEVELS + 0.5)
    for event in sorted(events, key=lambda item: item.epoch):
        near = event.epoch - before < 2 * EVENT_APART * last
        level = (level + 1) % EVENT_LEVELS if near else 0
        before = event.epoch
        high = top * HEADROOM - (level + 0.3) * step
        axis.plot(
            [event.epoch] * 2,
            [0, high],
            color="#888888",
            linewidth=0.7,
            linestyle=(0, (2, 2)),
            zorder=0,
        )
        axis.text(
            event.epoch + last * 0.004,
            high,
            event.text,
            fontsize=8.5,
            va="top",
            bbox={"facecolor": "white", "edgecolor": "none", "pad": 0.6},
        )


def label_ends(axis: "Axes", ends: Sequence[tuple[float, str, str]], last: float) -> None:
    """Names beside the line ends, moved apart where they would cover each other."""
    low, high = axis.get_ylim()
    gap = (high - low) * LABEL_GAP
    placed: list[float] = []
    ordered = sorted(ends)
    for value, _, _ in ordered:
        placed.append(value if not placed else max(value, placed[-1] + gap))
    # Those pushed up share the way: the middle of the names stays at the middle of the ends.
    excess = sum(placed) / len(placed) - sum(value for value, _, _ in ordered) / len(ordered)
    shifted = [max(low, at - excess) for at in placed]
    for place in range(1, len(shifted)):
        shifted[place] = max(shifted[place], shifted[place - 1] + gap)
    for (value, name, colour), at in zip(ordered, shifted, strict=True):
        axis.annotate(
            name,
            xy=(last, value),
            xytext=(last * 1.025, at),
            fontsize=9,
            color=colour,
            va="center",
            annotation_clip=False,
            arrowprops={
                "arrowstyle": "-",
                "color": "#aaaaaa",
                "linewidth": 0.7,
                "relpos": (0, 0.5),
                "shrinkB": 0,
            },
        )


def _shares(history: History, profile: str) -> list[float]:
    """Percent of the power that one operator of a profile has on average, by epoch."""
    count = len(history.profiles[profile])
    return [100 * history.profile_share(profile, record) / count for record in history.epochs]
