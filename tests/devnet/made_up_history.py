"""Histories of participation for tests: changed in one place, or made up from nothing."""

from dataclasses import replace

from outcry.devnet.lab.participation.cast import FULL
from outcry.devnet.lab.participation.history import EpochRecord, History, Money, Seat, Sentence
from outcry.devnet.lab.participation.profiles import Window

NOTHING = Money(0, 0, (0, 0), (0, 0), (0, 0), 0, 0, 0, (0, 0), (0, 0), 0)
PROFILES = {name: (name,) for name in ("diligent", "rich", "stopped", "released", "leaving")} | {
    "censoring": ("censoring",)
}
MADE_EPOCHS = 40
MADE = replace(FULL, stopped=5, outage=Window(8, 12), leave=15)


def change(history, epoch, **changes):
    """The history with another record of one epoch."""
    records = [
        replace(record, **changes) if record.epoch == epoch else record for record in history.epochs
    ]
    return replace(history, epochs=tuple(records))


def seated_in(name, epoch):
    """Whether an operator of the made-up history is in the set of an epoch."""
    out = {
        "stopped": range(10, MADE_EPOCHS + 1),
        "released": range(12, 15),
        "leaving": range(17, MADE_EPOCHS + 1),
    }
    return epoch not in out.get(name, ())


def made_up(**changes):
    """A history in which all is well; `changes` by epoch are made to its records."""
    records = []
    for epoch in range(1, MADE_EPOCHS + 1):
        seats = {
            name: Seat(place, 100, 0)
            for place, name in enumerate(PROFILES)
            if seated_in(name, epoch)
        }
        sentences = tuple(
            Sentence(name, "idle", 1_000, True)
            for name, jailed in (("stopped", 9), ("released", 11))
            if epoch == jailed
        )
        duties = {"vote": (100, 100), "report": (99, 100), "propose": (5, 5)}
        records.append(
            EpochRecord(
                epoch=epoch,
                height=epoch,
                time_ms=epoch,
                seats=seats,
                stakes={name: 1 for name in PROFILES if name != "leaving" or epoch < 21},
                statuses={},
                scores={},
                qualities={},
                duties=dict.fromkeys(seats, duties),
                failing=(),
                sentences=sentences,
                offences=(),
                rewards={},
                money=NOTHING,
            )
        )
    made = History(1, PROFILES, tuple(records), (), 0, 1, 1, 1, 0, 0, 0)
    for epoch, values in changes.items():
        made = change(made, int(epoch[1:]), **values)
    return made


def without(name, epoch):
    seats = dict(made_up().at(epoch).seats)
    return {key: seat for key, seat in seats.items() if key != name}


def with_seat(name, epoch):
    return dict(made_up().at(epoch).seats) | {name: Seat(30, 100, 0)}


def assert_fails(check, **changes):
    assert check(made_up(), MADE).passed
    assert check(made_up(**changes), MADE).passed is False
