"""The methods of the features that an exchange calls at each point of a block, in their order."""

from collections.abc import Iterable, Sequence
from typing import Any, Final

from outcry.exchange.feature import Feature
from outcry.exchange.money.fees import Fees
from outcry.exchange.money.inbox import Inbox
from outcry.exchange.money.rollups import Rollups
from outcry.exchange.pauses import Pauses
from outcry.exchange.types.pauses import EPOCHS

SCHEDULED: Final = (
    "begin_epoch",
    "observe",
    "on_prices",
    "on_report",
    "begin_block",
    "on_transactions",
    "resume",
    "end_block",
    "after_block",
)
"""The hooks that a feature's pause leaves out."""

_COUNTED_FIRST: Final = (Inbox, Rollups, Fees)  # in the counters; the others follow in their order


class Hooks:
    """The features' methods for each hook; most features implement only a few."""

    def __init__(self, features: Sequence[Feature], pauses: Pauses) -> None:
        paused = pauses.features
        running = [feature for feature in features if feature not in paused]
        current = [one for one in features if one not in paused or one.sees_every_epoch]
        first = [one for kind in _COUNTED_FIRST for one in features if type(one) is kind]
        self.begin_epoch = _methods("begin_epoch", running if EPOCHS in pauses else current)
        self.observe = _methods("observe", running)
        self.on_prices = _methods("on_prices", running)
        self.on_report = _methods("on_report", running)
        self.on_beacon = _methods("on_beacon", running)
        self.begin_block = _methods("begin_block", running)
        self.on_transactions = _methods("on_transactions", running)
        self.resume = _methods("resume", running)
        self.end_block = _methods("end_block", running)
        self.after_block = _methods("after_block", running)
        self.due_ms = _methods("due_ms", running)
        self.count_held = _methods("count_held", features)
        self.counters = _methods("counters", dict.fromkeys([*first, *features]))


def has_hook(kind: type[Feature], hook: str) -> bool:
    """Whether a feature has a method of its own for this hook."""
    return getattr(kind, hook) is not getattr(Feature, hook)


def _methods(hook: str, features: Iterable[Feature]) -> list[Any]:
    return [getattr(feature, hook) for feature in features if has_hook(type(feature), hook)]
