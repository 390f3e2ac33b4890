"""What can go wrong with the records beside a wallet, for the tests of paying commands."""

import errno
import json
from contextlib import contextmanager
from pathlib import Path
from unittest.mock import patch

from outcry.primitives.runtime import durable


def full_disk(place):
    """Make writes at or below a path fail. Permissions would not, if the tests run as root."""
    replacing = durable.replacing

    def refusing(path, **options):
        if path.absolute().is_relative_to(Path(place).absolute()):
            raise OSError(errno.ENOSPC, "No space left on device")
        return replacing(path, **options)

    return patch.object(durable, "replacing", refusing)


@contextmanager
def damaged(folder, pattern="*.json"):
    """Cut the records in a folder in half. Afterwards they are as 0.3.0 would have left them."""
    intact = {path: path.read_bytes() for path in Path(folder).rglob(pattern)}
    assert intact, "the interrupted command has left no record"
    for path, data in intact.items():
        path.write_bytes(data[: len(data) // 2])
    yield
    for path, data in intact.items():
        record = json.loads(data)
        record.pop("checksum", None)
        path.write_text(json.dumps(record))
