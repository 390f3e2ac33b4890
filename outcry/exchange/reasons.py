"""The sentences with which the exchange refused its newest actions and envelopes.

Events are hashed into the state root, and have only the code of a refusal. These sentences are no
part of the state: no rule reads them, no snapshot has them, and any release may improve them.
"""

from collections import OrderedDict
from typing import Final

from outcry.primitives.faults import Fault

REASONS_ITEMS_MAX: Final = 20_000  # of an older refusal only the code is known


class Reasons:
    """Sentences by envelope and position of the action; None stands for the whole envelope."""

    def __init__(self) -> None:
        self._sentences: OrderedDict[tuple[bytes, int | None, str], str] = OrderedDict()

    def note(self, source: bytes, position: int | None, fault: Fault) -> None:
        """Keep the sentence of a fault, if it has one."""
        if fault.args:
            self._sentences[source, position, fault.code] = fault.sentence
        if len(self._sentences) > REASONS_ITEMS_MAX:
            self._sentences.popitem(last=False)

    def find(self, source: bytes, position: int | None, code: str) -> str | None:
        """The sentence of a refusal; None if it is not known."""
        return self._sentences.get((source, position, code))
