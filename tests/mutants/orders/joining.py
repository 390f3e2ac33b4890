"""Mistakes by which the SDK lets one call change what another one does.

joined  a call shares an envelope only with calls that leave its result as it would be alone
"""

from dataclasses import dataclass

from outcry import Together
from outcry.client.envelopes import joining
from tests.client.envelopes.test_joining import bid, call, envelopes
from tests.mutants.engines import BySeed, Finding
from tests.mutants.registry import Mutant, patched


@dataclass(frozen=True)
class Calls(BySeed):
    """An order, then calls that cannot share its envelope; calm, one that can."""

    seed: int = 0

    @property
    def kind(self) -> str:
        return "joined calls"

    def run(self) -> Finding | None:
        return self._judge([Together(), bid()], 2) or self._judge(64 * [bid()], 2)

    def calm(self) -> Finding | None:
        return self._judge([bid()], 1)

    @staticmethod
    def _judge(actions: list, expected: int) -> Finding | None:
        found = len(envelopes(call(), call(*actions)))
        return None if found == expected else Finding("joined", f"two calls in {found} envelopes")


MUTANTS = [
    Mutant(
        "together-is-joined",
        "A call with Together shares its envelope, so that all others fail with it.",
        "own",
        lambda: patched((joining, "JOINABLE", joining.JOINABLE | {Together})),
        Calls(),
        "joined",
    ),
    Mutant(
        "joined-beyond-an-envelope",
        "Calls are joined until no envelope can carry them.",
        "own",
        lambda: patched((joining._Contents, "add", lambda _self, _call: True)),
        Calls(),
        "joined",
    ),
]
