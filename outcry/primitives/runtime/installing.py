"""Advice on how to install what is missing.

On PyPI the name `outcry` belongs to an unrelated project, and the `pip` on a user's PATH may belong
to another environment. So the advice names the missing package itself, and the running interpreter.
This imports nothing of Outcry, because `scripts/errors.py` runs it.
"""

import shlex
import sys
from importlib.util import find_spec
from typing import Final

# The requirement of each extra for users, as in pyproject.toml.
EXTRAS: Final = {
    "credentials": "anoncreds>=0.2.3,<0.3",
    "dask": "dask[distributed]>=2025",
    "plot": "matplotlib>=3.10,<4",
    "solana": "solders>=0.29,<0.30",
}


def install_advice(extra: str | None = None, installer: str | None = None) -> str:
    """The next step for a user who lacks an extra, or without `extra` a part of Outcry itself.

    The command installs into the running environment, unless `installer` gives its first words.
    """
    installer = installer or _installer()
    if extra is None:
        return f"run {installer} . in a clone of Outcry"
    return f'run {installer} "{EXTRAS[extra]}"'  # Windows' shell knows no single quotes


def _installer() -> str:
    python = sys.executable or "python"
    if sys.platform != "win32":
        python = shlex.quote(python)
    elif " " in python:
        python = f'"{python}"'
    if find_spec("pip") is None:  # uv makes environments without it
        return f"uv pip install --python {python}"
    return f"{python} -m pip install"
