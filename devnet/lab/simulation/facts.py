"""The facts that checks use, and a check that sees nothing."""

from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field

from outcry.devnet.lab.simulation.node import History


@dataclass
class Facts:
    """The world's record of honest validators and of traders.

    `submitted` are the ids of all envelopes that traders signed; `accepted` by id the honest
    validators that gave a receipt; `faults` (validator, what it raised).
    """

    network: bytes
    submitted: set[bytes] = field(default_factory=set)
    accepted: dict[bytes, set[int]] = field(default_factory=dict)
    faults: list[tuple[int, str]] = field(default_factory=list)


class Quiet:
    """A base class for checks whose hooks do nothing; a check overrides those that it needs."""

    name = ""

    def sent(self, validator: int, kind: int, payload: bytes) -> Iterator[str]:
        del validator, kind, payload
        return iter(())

    def audit(self, facts: Facts, histories: Mapping[int, History]) -> Iterator[str]:
        del facts, histories
        return iter(())
