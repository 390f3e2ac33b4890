"""Limits and defaults in docs/internals/soak.md."""

from tests.soak.scenario import OVERTIME_S_MAX
from tests.soak.users import FINISH_S_MAX

FIGURES = [
    f"continues for up to {OVERTIME_S_MAX // 60} minutes",
    f"waits up to {FINISH_S_MAX // 60} minutes",
]
