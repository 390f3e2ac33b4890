"""The user's cache directory, for data that can be fetched or derived again."""

import os
from pathlib import Path


def cache_folder() -> Path:
    """`outcry` in XDG_CACHE_HOME, else in ~/.cache. It may not exist yet, or not be writable."""
    named = Path(os.environ.get("XDG_CACHE_HOME", ""))
    return (named if named.is_absolute() else Path(os.path.expanduser("~/.cache"))) / "outcry"
