"""Limits in docs/operations/ceremony.md."""

from outcry.privacy.ceremony.arithmetic import WEIGHT_BITS
from outcry.privacy.ceremony.ceremony import CONTRIBUTORS_MAX, CONTRIBUTORS_MIN
from outcry.privacy.ceremony.files import (
    FILE_BYTES_MAX,
    FORMAT,
    STATES_FILE_BYTES_MAX,
    STATES_FORMAT,
)

FIGURES = [
    f"a round takes {CONTRIBUTORS_MAX:,} contributions",
    f"fewer than {CONTRIBUTORS_MIN} contributors",
    f"weights of {WEIGHT_BITS} bits",
    f"the line `{FORMAT}`",
    f"at most {FILE_BYTES_MAX >> 20} MiB",
    f"the line `{STATES_FORMAT}`, and at most {STATES_FILE_BYTES_MAX >> 20:,} MiB",
]
