"""The table for auditors names tests that exist."""

import re
from pathlib import Path

ROOT = Path(__file__).parents[2]


def test_each_row_names_a_test_in_the_file_that_it_links():
    section = (ROOT / "SECURITY.md").read_text().split("\n## ")[1]
    _, *rows = (line for line in section.splitlines() if line.startswith("| "))
    for row in rows:
        named = re.findall(r"\[`(\w+)`\]\((tests/\S+?)\)", row)
        assert named, row
        for name, path in named:
            assert f"def {name}(" in (ROOT / path).read_text()
