"""The generated pages of the manual, in docs/reference.

    make reference        # or, for some pages: python -m scripts.reference cli limits

Each page has a module of its name with a function `page()`. The pages are committed, so that they
can be read in the repository, and `make lint` fails if one is out of date.
"""

from importlib import import_module
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
FOLDER = ROOT / "docs" / "reference"
NAMES = ("cli", "errors", "limits", "metrics", "routes", "sdk", "settings")


def generate(name: str) -> str:
    """Return the text of one page."""
    text: str = import_module(f"{__name__}.{name}").page()
    return text
