"""The type that describes a protocol version."""

from dataclasses import dataclass
from functools import cached_property

from outcry.exchange.feature import Feature
from outcry.primitives import codec
from outcry.primitives.fix_mark import marked_as_fix
from outcry.primitives.hashing import digest

_DOMAIN = "outcry/protocol/1"


@dataclass(frozen=True)
class Rules:
    """Version `number` of the protocol.

    changes   says in words what is different from the version before
    features  what the exchange has from then on, behind those that it had
    is_fix    it only repairs earlier versions, and so starts without notice
    """

    number: int
    changes: str
    features: tuple[type[Feature], ...] = ()
    is_fix: bool = False

    @cached_property
    def digest(self) -> bytes:
        """32 bytes that name these rules: the words, and the fields of all new actions.

        So correct the words before a release, and never after.
        """
        shapes = [
            [action.__name__, action.__struct_config__.tag, *action.__struct_fields__]
            for feature in self.features
            for action in feature.actions
        ]
        name = digest(_DOMAIN, bytes(32), codec.encode([self.number, self.changes, shapes]))
        return marked_as_fix(name) if self.is_fix else name
