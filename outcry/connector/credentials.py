"""The local API key and secret with which a bot signs its requests, as it would for Binance."""

import hmac
import secrets
from typing import Self

import msgspec

_SECRET_BYTES = 32


class Credentials(msgspec.Struct, frozen=True):
    """An API key and its HMAC secret. They mean nothing to a node."""

    api_key: str
    secret: str

    @classmethod
    def create(cls) -> Self:
        return cls(secrets.token_hex(_SECRET_BYTES), secrets.token_hex(_SECRET_BYTES))

    def sign(self, payload: str) -> str:
        return hmac.digest(self.secret.encode(), payload.encode(), "sha256").hex()

    def has_signed(self, payload: str, signature: str) -> bool:
        return hmac.compare_digest(self.sign(payload).encode(), signature.lower().encode())

    def has_key(self, api_key: str) -> bool:
        return hmac.compare_digest(self.api_key.encode(), api_key.encode())

    def __repr__(self) -> str:
        return "Credentials(…)"
