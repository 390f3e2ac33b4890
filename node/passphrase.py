"""Reads a keystore's passphrase without a prompt, for unattended processes.

    found = given_passphrase("OUTCRY_PASSPHRASE", warn)    # None: somebody has to be asked

It is taken from the first of these that is there:

1. the environment variable `OUTCRY_PASSPHRASE`,
2. the file that `OUTCRY_PASSPHRASE_FILE` names, as containers have their secrets,
3. `outcry-passphrase` among the service's credentials (`LoadCredential=` in a systemd unit).

A newline at the end of a file is not part of the passphrase, nor is its encoding.
"""

import os
from codecs import BOM_UTF8
from collections.abc import Callable
from pathlib import Path

from outcry.primitives.faults import LocalFault
from outcry.primitives.text.text_files import TextUnreadable, decoded

PASSPHRASE_VARIABLE = "OUTCRY_PASSPHRASE"
CREDENTIALS_VARIABLE = "CREDENTIALS_DIRECTORY"  # set by systemd
PASSPHRASE_BYTES_MAX = 4_096  # a larger file is refused with E421: it is another one
_READABLE_BY_ALL = 0o004


class SecretUnreadable(LocalFault, code="E421"):
    """The passphrase file cannot be read, is not text, or has more than 4,096 bytes."""

    def __init__(self, path: Path, why: str) -> None:
        super().__init__(
            f"the passphrase file {path} {why}; write the passphrase there, readable by this "
            "program's user, or correct OUTCRY_PASSPHRASE_FILE"
        )


def given_passphrase(variable: str, warn: Callable[[str], None]) -> str | None:
    """The passphrase that `variable`, a file or a credential gives; None where none does.

    `warn` is called if everybody on this machine can read the file. Errors: `SecretUnreadable`.
    """
    given = os.environ.get(variable)
    if given is not None:
        return given
    path = _file_of(variable)
    if path is None:
        return None
    try:
        with path.open("rb") as file:
            data = file.read(PASSPHRASE_BYTES_MAX + 1)
            mode = os.fstat(file.fileno()).st_mode
        text = _text(data)
    except OSError as error:
        raise SecretUnreadable(path, f"cannot be read ({error.strerror})") from None
    except TextUnreadable:
        raise SecretUnreadable(path, "is not text") from None
    if len(data) > PASSPHRASE_BYTES_MAX:
        raise SecretUnreadable(path, f"has more than {PASSPHRASE_BYTES_MAX} bytes")
    if mode & _READABLE_BY_ALL and os.name == "posix":  # on Windows the mode says nothing
        warn(f"every user of this machine can read the passphrase; run: chmod 600 {path}")
    return text.removesuffix("\n").removesuffix("\r")


def _text(data: bytes) -> str:
    """What a file says. Errors: `TextUnreadable`.

    A mark of UTF-8 stays: an earlier release took it for a part of the passphrase, and a keystore
    tries both.
    """
    return ("\ufeff" if data.startswith(BOM_UTF8) else "") + decoded(data)


def _file_of(variable: str) -> Path | None:
    """Where the passphrase is that could be in an environment variable."""
    named = os.environ.get(f"{variable}_FILE")
    if named:
        return Path(named)
    folder = os.environ.get(CREDENTIALS_VARIABLE)
    credential = Path(folder or "", variable.lower().replace("_", "-"))
    return credential if folder and credential.exists() else None
