"""The figures of docs/operations/soak.md."""

from tests.soak.scenario import OVERTIME_S_MAX

FACTS = [f"continues for up to {OVERTIME_S_MAX // 60} minutes"]
