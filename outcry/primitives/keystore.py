"""A key file: named secrets under AES-256-GCM, the key derived by scrypt.

    keystore.write(path, {"consensus": seed}, passphrase)
    secrets = keystore.read(path, passphrase)

    data = keystore.lock(secrets, passphrase)      # the same without a file
    secrets = keystore.unlock(data, passphrase, name="the backup")

The file is JSON with the parameters beside the ciphertext, mode 0600, replaced atomically.
A passphrase is the same whether an accent is a sign of its own, as on a Mac, or not.
scrypt takes about a second on purpose: call these from a worker thread.

LocalFault
  KeystoreUnreadable   E010  the file is missing, damaged, of a newer release, or not a keystore
  WrongPassphrase      E011  the passphrase does not open the file
"""

import os
import secrets as randomness
from collections.abc import Mapping
from contextlib import suppress
from hashlib import scrypt
from pathlib import Path
from typing import Annotated

import msgspec
from cryptography.exceptions import InvalidTag
from cryptography.hazmat.primitives.ciphers.aead import AESGCM

from outcry.primitives.faults import LocalFault
from outcry.primitives.formats import WRITTEN_LATER, format_of, is_later
from outcry.primitives.runtime.durable import replace_file
from outcry.primitives.text.human_text import composed, decomposed
from outcry.primitives.text.text_files import TextUnreadable, parse_json, to_text

FILE_BYTES_MAX = 65_536  # larger: refused with E010
SCRYPT_ROUNDS = 1 << 17
SCRYPT_ROUNDS_MAX = 1 << 20  # a file that asks for more is refused with E010
_SCRYPT_MEMORY_BYTES_MAX = 2**31 - 1  # the most that OpenSSL's binding takes
_FORMAT = "outcry/keystore/1"
_MARK = "\ufeff"


class KeystoreUnreadable(LocalFault, code="E010"):
    """The keystore file is missing, damaged, or from a newer release."""

    advice = "check its path and permissions, or restore it from your backup"


class WrongPassphrase(LocalFault, code="E011"):
    """The passphrase does not open the keystore file."""

    advice = "type it again, or correct OUTCRY_PASSPHRASE (for a wallet: OUTCRY_WALLET_PASSPHRASE)"


_Written = Annotated[bytes, msgspec.Meta(description="as it was written")]


class _File(msgspec.Struct, forbid_unknown_fields=True):
    format: str
    scrypt_n: Annotated[int, msgspec.Meta(ge=2, le=SCRYPT_ROUNDS_MAX)]
    scrypt_r: Annotated[int, msgspec.Meta(ge=1, le=32)]
    scrypt_p: Annotated[int, msgspec.Meta(ge=1, le=16)]
    salt: _Written
    nonce: _Written
    ciphertext: _Written


def write(
    path: Path, secrets: Mapping[str, bytes], passphrase: str, *, scrypt_n: int = SCRYPT_ROUNDS
) -> None:
    """Encrypt `secrets` to `path`, replacing what was there only once the new file is safe."""
    replace_file(path, lock(secrets, passphrase, scrypt_n=scrypt_n), mode=0o600)


def read(path: Path, passphrase: str) -> dict[str, bytes]:
    """The secrets in the keystore at `path`.

    Errors: `KeystoreUnreadable`, `WrongPassphrase`.
    """
    try:
        if os.stat(path).st_size > FILE_BYTES_MAX:
            raise KeystoreUnreadable(
                f"{path} has more than {FILE_BYTES_MAX} bytes, too many for a keystore"
            )
        data = path.read_bytes()
    except OSError as error:
        raise KeystoreUnreadable(f"cannot read {path}: {error.strerror}") from None
    return unlock(data, passphrase, name=str(path))


def lock(secrets: Mapping[str, bytes], passphrase: str, *, scrypt_n: int = SCRYPT_ROUNDS) -> bytes:
    """The bytes of a keystore with these `secrets`."""
    salt, nonce = randomness.token_bytes(32), randomness.token_bytes(12)
    header = _File(_FORMAT, scrypt_n, 8, 1, salt, nonce, b"")
    plain = msgspec.msgpack.encode(dict(secrets))
    key = _key(header, composed(passphrase.removeprefix(_MARK)))
    sealed = AESGCM(key).encrypt(nonce, plain, _bound(header))
    return msgspec.json.encode(msgspec.structs.replace(header, ciphertext=sealed))


def unlock(data: bytes, passphrase: str, *, name: str) -> dict[str, bytes]:
    """What `lock` took; faults call the keystore by its `name`.

    Errors: `KeystoreUnreadable`, `WrongPassphrase`.
    """
    file = _parse(data, name)
    for spelling in _spellings(passphrase):
        with suppress(InvalidTag):
            cipher = AESGCM(_key(file, spelling))
            plain = cipher.decrypt(file.nonce, file.ciphertext, _bound(file))
            return msgspec.msgpack.decode(plain, type=dict[str, bytes])
    raise WrongPassphrase(f"the passphrase does not open {name}; {WrongPassphrase.advice}")


def _spellings(passphrase: str) -> list[str]:
    """A passphrase as `lock` takes it, and as earlier releases did: just as it was typed.

    From a file it could begin with a byte order mark.
    """
    typed = passphrase.removeprefix(_MARK)
    return list(dict.fromkeys([passphrase, composed(typed), decomposed(typed)]))


def _parse(data: bytes, name: str) -> _File:
    try:
        text = to_text(data)
        if is_later(format_of(text), _FORMAT):
            raise KeystoreUnreadable(f"{name} {WRITTEN_LATER}")
        file = msgspec.convert(parse_json(text), _File)
    except TextUnreadable as error:
        raise KeystoreUnreadable(f"{name} is not a keystore: {error}") from None
    except msgspec.ValidationError as error:
        from outcry.primitives.text.mismatch import mismatch  # only a refusal needs it

        why = mismatch(error, _File).sentence
        raise KeystoreUnreadable(f"{name} is damaged: {why}; restore it from your backup") from None
    if file.format != _FORMAT or len(file.nonce) != 12 or file.scrypt_n & (file.scrypt_n - 1):
        raise KeystoreUnreadable(f"{name} is not a keystore of format {_FORMAT}")
    return file


def _key(file: _File, passphrase: str) -> bytes:
    return scrypt(
        passphrase.encode(),
        salt=file.salt,
        n=file.scrypt_n,
        r=file.scrypt_r,
        p=file.scrypt_p,
        maxmem=_SCRYPT_MEMORY_BYTES_MAX,
        dklen=32,
    )


def _bound(file: _File) -> bytes:
    """What the ciphertext is bound to, so that parameters cannot be swapped under it."""
    return msgspec.msgpack.encode(
        (file.format, file.scrypt_n, file.scrypt_r, file.scrypt_p, file.salt)
    )
