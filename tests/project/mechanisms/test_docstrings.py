"""A docstring says what its subject is or does before it lists any errors."""

import re

import pytest

from tests.test_tidy import PYTHON, ROOT

pytestmark = pytest.mark.lint

OPENS_WITH_ERRORS = re.compile(r'^ *r?"""\s*(?:Errors|Raises):', re.MULTILINE)


def test_no_docstring_opens_with_its_errors():
    found = [str(path) for path in PYTHON if OPENS_WITH_ERRORS.search((ROOT / path).read_text())]
    assert found == [], "begin the docstring with a sentence that says what the function does"


@pytest.mark.parametrize(
    ("docstring", "is_refused"),
    [
        ("Errors: `Malformed`.", True),
        ("\n    Errors: `Malformed`.\n    ", True),
        ("Raises: `Malformed`.", True),
        ("Decode a block.\n\n    Errors: `Malformed`.\n    ", False),
        ("Raise `Malformed` if the block is empty.", False),
    ],
)
def test_only_a_docstring_without_a_summary_is_refused(docstring, is_refused):
    source = f'def decode():\n    """{docstring}"""\n'
    assert bool(OPENS_WITH_ERRORS.search(source)) is is_refused
