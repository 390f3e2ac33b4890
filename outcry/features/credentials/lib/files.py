"""The files that issuer and holder exchange, and the base of those with their secrets."""

from pathlib import Path
from typing import ClassVar, Final, Self

import msgspec

from outcry.features.credentials.lib.scheme import Json
from outcry.features.credentials.types.actions import Issuer
from outcry.features.credentials.types.errors import CredentialUnusable
from outcry.primitives import formats, keystore
from outcry.primitives.codec import UNDECODABLE
from outcry.primitives.runtime.durable import replace_file

FILE_BYTES_MAX: Final = 65_536  # a larger file: refused with E331


class _File(msgspec.Struct, frozen=True, tag_field="format"):
    """A JSON document that the command `writer` writes."""

    writer: ClassVar[str]

    def __repr__(self) -> str:
        return f"<{type(self).__name__}>"  # keeps secrets and personal data out of logs

    @classmethod
    def _decode(cls, data: bytes, path: Path) -> Self:
        if formats.is_later(formats.format_of(data), str(cls.__struct_config__.tag)):
            raise CredentialUnusable(f"{path} {formats.WRITTEN_LATER}")
        try:
            return msgspec.json.decode(data, type=cls)
        except UNDECODABLE:
            raise CredentialUnusable(
                f"{path} is damaged, or another kind of file; give one from {cls.writer}"
            ) from None


class PlainFile(_File, frozen=True):
    """A file for the other party."""

    mode: ClassVar[int] = 0o644

    def save(self, path: Path) -> None:
        """Write the file. Errors: OSError."""
        replace_file(path, msgspec.json.encode(self), mode=self.mode)

    @classmethod
    def load(cls, path: Path) -> Self:
        """Read the file. Errors: OSError, `CredentialUnusable`."""
        with path.open("rb") as file:
            return cls._decode(file.read(FILE_BYTES_MAX), path)


class SecretFile(_File, frozen=True):
    """A file that is encrypted like a wallet."""

    def save(self, path: Path, passphrase: str) -> None:
        """Write the file. Errors: OSError."""
        keystore.write(path, {"credentials": msgspec.json.encode(self)}, passphrase)

    @classmethod
    def load(cls, path: Path, passphrase: str) -> Self:
        """Read the file. Errors: `KeystoreUnreadable`, `WrongPassphrase`, `CredentialUnusable`."""
        return cls._decode(keystore.read(path, passphrase).get("credentials", b""), path)


class IssuerOffer(PlainFile, frozen=True, tag="outcry/issuer-offer/1"):
    """An issuer's public file. The `offer` proves to holders that its key is well formed."""

    writer = "outcry issuer new"

    issuer: Issuer
    offer: Json


class CredentialRequest(PlainFile, frozen=True, tag="outcry/credential-request/1"):
    """A holder's blinded link secret, for the issuer to sign. It names no account."""

    writer = "outcry credential request"

    request: Json


class IssuedCredential(PlainFile, frozen=True, tag="outcry/issued-credential/1"):
    """An issuer's answer to a request, with the person's name and date of birth."""

    writer = "outcry issuer issue"
    mode = 0o600

    credential: Json
