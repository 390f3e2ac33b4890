"""The user's record of the keys that are the result of the ceremony that they name.

A deployer can put any ceremony's hash on keys of its own. Finding that out takes minutes and the
ceremony's file, so it is done once.
"""

import os
from hashlib import sha256
from pathlib import Path

from outcry.features.states.types.keys import StateKeys
from outcry.primitives import codec
from outcry.primitives.runtime.durable import replace_file
from outcry.privacy.cache import cache_folder


def record_verified(keys: StateKeys) -> Path:
    """Note that a verified ceremony has these keys, and return the file. Errors: OSError."""
    path = _path(keys)
    path.parent.mkdir(mode=0o700, parents=True, exist_ok=True)
    replace_file(path, b"")
    return path


def is_verified(keys: StateKeys) -> bool:
    """Whether exactly these keys are recorded."""
    return os.path.isfile(_path(keys))


def _path(keys: StateKeys) -> Path:
    return cache_folder() / f"{sha256(codec.encode(keys)).hexdigest()}.verified"
