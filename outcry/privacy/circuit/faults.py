"""The errors of proving a statement.

Fault
  Untrue   E155  the secrets do not make the claim true
"""

from collections.abc import Sequence

from outcry.primitives.faults import Fault


class Untrue(Fault, code="E155"):
    """The private inputs do not satisfy the circuit, so no proof can be generated."""

    advice = "nothing was sent: let the wallet read the pool's log again, then repeat"

    def __init__(self, statement: str, guards: Sequence[str]) -> None:
        super().__init__(f"the {statement} cannot be proved: it is false that {', '.join(guards)}")
        self.statement, self.guards = statement, tuple(guards)

    def __reduce__(self) -> tuple[type["Untrue"], tuple[str, tuple[str, ...]]]:
        return type(self), (self.statement, self.guards)
