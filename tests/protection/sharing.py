"""Import this before the product, to share its flags with the programs that this process starts."""

import atexit
import os
from pathlib import Path

FOLDER = Path(os.environ["PROTECTION_FOLDER"])  # of the measurement

_file = FOLDER / f"flags-{os.getpid()}"
_file.write_bytes(bytes(1 << 18))
atexit.register(_file.unlink)
os.environ["PROTECTION_FLAGS"] = str(_file)
