"""The file that simulated sources obey: prices that are set, shocks, and faults of validators.

    steering = read_steering(path).shocked("BTC", Fraction(3, 5), now_ms, 10_000)
    replace_file(path, steering.encode())           # `devnet.steering` does that
    SteeringFile(path).read()                       # a node, whenever it needs a price

Times are those of the machine's clock. Numbers are texts, such as "60000" or "3/5", and so exact.
"""

from fractions import Fraction
from pathlib import Path
from typing import Annotated, Final

import msgspec
from msgspec.structs import replace

from outcry.features.perpetuals.service.settings import SourceFault
from outcry.primitives.formats import WRITTEN_LATER, format_of, is_later
from outcry.primitives.text.text_files import TextUnreadable, parse_json_as, read_text, to_text

FORMAT: Final = "outcry/steering/1"
FILE_NAME: Final = "steering.json"
FILE_BYTES_MAX: Final = 1 << 20  # a larger file is not obeyed
SHOCKS_MAX: Final = 64  # of one asset; nor is one with more
NUMBER_DIGITS_MAX: Final = 40  # or with a longer numerator, denominator or fraction
_MERGED_DIGITS: Final = 18  # to which the product of shocks that are over is rounded

_DIGITS = f"[0-9]{{1,{NUMBER_DIGITS_MAX}}}"
Positive = Annotated[
    str, msgspec.Meta(pattern=rf"^(?=[0.]*[1-9]){_DIGITS}(\.{_DIGITS}|/(?!0){_DIGITS})?\Z")
]
Time = Annotated[int, msgspec.Meta(ge=0)]


class Shock(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """A price shock: an even move to `factor` times the price, from `since_ms` over `length_ms`."""

    factor: Positive
    since_ms: Time
    length_ms: Time

    def at(self, time_ms: int) -> Fraction:
        """The factor so far."""
        if time_ms >= self.since_ms + self.length_ms:
            return Fraction(self.factor)
        if time_ms <= self.since_ms:
            return Fraction(1)
        return 1 + (Fraction(self.factor) - 1) * Fraction(time_ms - self.since_ms, self.length_ms)


class Course(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """The steering of one asset's simulated price. It costs `price` dollars, if that is set, and
    moves again from there since `released_ms`, unless that is 0. The `shocks` come on top."""

    price: Positive | None = None
    released_ms: Time = 0
    shocks: Annotated[tuple[Shock, ...], msgspec.Meta(max_length=SHOCKS_MAX)] = ()

    def factor(self, time_ms: int) -> Fraction:
        """That of all shocks together."""
        found = Fraction(1)
        for shock in self.shocks:
            found *= shock.at(time_ms)
        return found


class Failure(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """A simulated `fault` of a node's sources since a time; `courses` are those of that time."""

    fault: SourceFault
    since_ms: Time
    courses: dict[str, Course] = {}


class Steering(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """The steering file: `courses` by asset, `failures` by the name of a node."""

    format: str = FORMAT
    courses: dict[str, Course] = {}
    failures: dict[str, Failure] = {}

    def encode(self) -> bytes:
        return msgspec.json.format(msgspec.json.encode(self), indent=2) + b"\n"

    def priced(self, asset: str, price: Fraction) -> "Steering":
        """With an asset at exactly this price, whatever came before."""
        return self._with(asset, Course(str(price)))

    def released(self, asset: str, now_ms: int) -> "Steering":
        """With an asset that moves again from the price that was set."""
        course = self.courses.get(asset, Course())
        if course.price is None or course.released_ms:
            return self
        return self._with(asset, replace(course, released_ms=now_ms))

    def shocked(self, asset: str, factor: Fraction, now_ms: int, length_ms: int) -> "Steering":
        """With one more shock. If there are too many, those that are over become one."""
        course = self.courses.get(asset, Course())
        shocks = course.shocks
        if len(shocks) >= SHOCKS_MAX:
            over = tuple(item for item in shocks if item.since_ms + item.length_ms <= now_ms)
            product = Course(shocks=over).factor(now_ms).limit_denominator(10**_MERGED_DIGITS)
            shocks = Shock(str(product), 0, 0), *(item for item in shocks if item not in over)
        shock = Shock(str(factor), now_ms, length_ms)
        return self._with(asset, replace(course, shocks=(*shocks, shock)))

    def failed(self, node: str, fault: SourceFault, now_ms: int) -> "Steering":
        """With this fault of a node's sources; an empty one mends them."""
        return replace(self, failures={**self.failures, node: Failure(fault, now_ms, self.courses)})

    def _with(self, asset: str, course: Course) -> "Steering":
        return replace(self, courses={**self.courses, asset: course})


def decode_steering(data: bytes) -> Steering:
    """Decode a steering file, or raise `TextUnreadable`."""
    if is_later(format_of(data), FORMAT):
        raise TextUnreadable(f"it {WRITTEN_LATER}")
    return parse_json_as(Steering, to_text(data))


def read_steering(path: Path) -> Steering:
    """What a file says; nothing is steered without one. Errors: `TextUnreadable`, OSError."""
    try:
        return decode_steering(read_text(path, bytes_max=FILE_BYTES_MAX).encode())
    except FileNotFoundError:
        return Steering()


class SteeringFile:
    """The steering file at `path`, which is read again whenever it has changed.

    If it cannot be read, the last one that could stays in force, and `trouble` says so.
    """

    def __init__(self, path: Path) -> None:
        self._path = path
        self._steering = Steering()
        self._seen: tuple[int, ...] = ()
        self.trouble = ""

    def read(self) -> Steering:
        """What is in force."""
        try:
            found = self._path.stat()
            seen: tuple[int, ...] = found.st_ino, found.st_mtime_ns, found.st_size
        except OSError:
            seen = ()
        if seen != self._seen:
            self._seen = seen
            try:
                self._steering, self.trouble = read_steering(self._path), ""
            except (TextUnreadable, OSError) as error:
                why = error.strerror if isinstance(error, OSError) else str(error)
                self.trouble = f"{self._path.name} is not obeyed ({why}); correct or remove it"
        return self._steering
