"""The second set of statements: the exit and the pieces of proven states.

    ceremony = Ceremony.begin(circuits_of([11, 47]))
    keys, contents = result_of(ceremony)        # after both rounds

Such a ceremony shares no secret and no file with that of the pool.

These are processor times on an AMD EPYC, and most of the work runs on all cores. Only size 1 was
measured; the other columns are extrapolated by their rows and points. A step needs disk space for a
second copy of the file.

sizes                         1        11      11,47
join, first round          13 s     2 min      7 min
advance                    61 s     9 min     45 min
join, second round         14 s     2 min      9 min
finish, or verify           6 s     1 min      4 min
file in the first round   13 MB    101 MB     403 MB
file in the second        25 MB    210 MB     960 MB
memory                   0.4 GB    1.5 GB       6 GB
"""

from collections.abc import Sequence
from typing import Final, NamedTuple

from outcry.features.states.lib.keys import key_file, statement_of
from outcry.features.states.types.blocks import LARGE_PIECE, SMALL_PIECE
from outcry.features.states.types.keys import EXIT_SIZE, StateKeys
from outcry.primitives import codec
from outcry.privacy.ceremony.arithmetic import Meter, unmetered
from outcry.privacy.ceremony.ceremony import Ceremony, Circuits

PIECE_SIZES: Final = ((SMALL_PIECE,), (SMALL_PIECE, LARGE_PIECE), (1,))  # others: refused with E148
VERIFYING_FILE: Final = "verifying.keys"


class StatesResult(NamedTuple):
    """The `keys` for a `Verifier`, and the `contents` of their folder by the names of its files."""

    keys: StateKeys
    contents: dict[str, bytes]


def sizes_of(ceremony: Ceremony) -> tuple[int, ...]:
    """The sizes of its pieces; none unless it is for proven states."""
    for sizes in PIECE_SIZES:
        if [*ceremony.plan.statements] == [statement_of(one).name for one in (EXIT_SIZE, *sizes)]:
            return sizes
    return ()


def circuits_of(sizes: Sequence[int], meter: Meter = unmetered) -> Circuits:
    """Compile the exit, and pieces of these sizes."""
    circuits = {}
    with meter("compiling the statements", 1 + len(sizes)) as on_progress:
        for statement in map(statement_of, (EXIT_SIZE, *sizes)):
            circuits[statement.name] = statement.compile()
            on_progress(len(circuits))
    return circuits


def result_of(ceremony: Ceremony, meter: Meter = unmetered) -> StatesResult:
    """Check a ceremony for proven states, and give its keys. Errors: those of `Ceremony.label`."""
    sizes = sizes_of(ceremony)
    label, each, contents = ceremony.label(circuits_of(sizes, meter), meter), [], {}
    for size, proving in zip((EXIT_SIZE, *sizes), ceremony.keys, strict=True):
        key, content = key_file(size, proving)
        each.append(key)
        contents[key.file_name] = content
    keys = StateKeys(label, each[0], each[1], each[-1])
    return StatesResult(keys, contents | {VERIFYING_FILE: codec.encode(keys)})
