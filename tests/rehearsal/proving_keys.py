"""Proving keys in the place of two ceremonies, which would take minutes.

They come from random secrets, and name a ceremony that was never held.
"""

import os
import secrets
import shutil
from pathlib import Path
from unittest.mock import patch

from outcry.features.states.lib.ceremony import VERIFYING_FILE
from outcry.features.states.lib.keys import key_file, statement_of
from outcry.features.states.lib.verified_keys import record_verified
from outcry.features.states.types.keys import EXIT_SIZE, StateKeys, StatementKey
from outcry.primitives import codec
from outcry.privacy.groth16.setup import Trapdoor, derive
from outcry.privacy.keys import ProvingKeys
from tests.rehearsal.hosts import Host
from tests.rehearsal.nodes import Validator

POOL_KEYS, STATE_KEYS = "pool.keys", "states.keys"  # as in docs/operations/ceremony.md
PIECE_SLOTS = 1


class RehearsalKeys:
    """The keys of the pool and of proven states, in a folder."""

    def __init__(self, folder: Path) -> None:
        self._folder, label = folder, secrets.token_bytes(32)
        trapdoor = Trapdoor.from_seed(secrets.token_bytes(32))
        (folder / STATE_KEYS).mkdir(parents=True)
        ProvingKeys(label, ProvingKeys.derived(trapdoor).keys).save(folder / POOL_KEYS)
        exit_key, piece_key = (self._derive(size, trapdoor) for size in (EXIT_SIZE, PIECE_SLOTS))
        self._state_keys = StateKeys(label, exit_key, piece_key, piece_key)
        (folder / STATE_KEYS / VERIFYING_FILE).write_bytes(codec.encode(self._state_keys))

    def give_to(self, validator: Validator) -> None:
        """Give the files to a node that does not run yet, and to its operator."""
        for folder in (validator.config.parent, validator.wallet_host.path("")):
            shutil.copy(self._folder / POOL_KEYS, folder)
            shutil.copytree(self._folder / STATE_KEYS, folder / STATE_KEYS)
        with validator.config.open("a") as settings:
            settings.write(f'\n[pool]\nkeys = "{POOL_KEYS}"\n\n[proven]\nkeys = "{STATE_KEYS}"\n')

    def mark_verified(self, host: Host) -> None:
        """Leave the record of `outcry ceremony verify` on a host."""
        with patch.dict(os.environ, XDG_CACHE_HOME=str(host.home / ".cache")):
            record_verified(self._state_keys)

    def _derive(self, size: int, trapdoor: Trapdoor) -> StatementKey:
        key, content = key_file(size, derive(statement_of(size).compile(), trapdoor))
        (self._folder / STATE_KEYS / key.file_name).write_bytes(content)
        return key
