"""The URL of a PostgreSQL database. No error quotes it, because it may contain a password."""

from dataclasses import dataclass, field
from pathlib import Path
from typing import Final, Self
from urllib.parse import unquote, urlsplit

_FORM: Final = (
    'write it as "postgresql://USER@HOST:PORT/DATABASE", and percent-encode special characters'
)
_PORT: Final = 5432
_OPTIONS: Final = ("host", "password_file", "sslmode", "sslrootcert")
_SSL_MODES: Final = ("verify-full", "require", "disable")
_LOCAL_HOSTS: Final = ("localhost", "127.0.0.1", "::1")


@dataclass(frozen=True)
class DatabaseUrl:
    """Where a database is, and how to log in. `host` may be the directory of a Unix socket."""

    user: str
    host: str
    port: int
    database: str
    sslmode: str
    sslrootcert: str
    password_file: str
    password: str = field(repr=False)

    @classmethod
    def parse(cls, text: str, directory: Path = Path()) -> Self:
        """Parse a URL whose files are relative to `directory`. Raises ValueError with advice."""
        try:
            url = urlsplit(text)
            port = _PORT if url.port is None else url.port
        except ValueError:
            raise ValueError(f"has no valid host and port; {_FORM}") from None
        pairs = (pair.partition("=") for pair in url.query.split("&") if pair)
        options = {name: unquote(value) for name, _, value in pairs}
        host = options.get("host") or unquote(url.hostname or "")
        user, database = unquote(url.username or ""), unquote(url.path[1:])
        is_whole = url.scheme in ("postgresql", "postgres") and all((user, host, port, database))
        if not is_whole or url.fragment or "@" in url.path + url.query or "\0" in unquote(text):
            raise ValueError(f"is not the URL of a PostgreSQL database; {_FORM}")
        if options.keys() - _OPTIONS:
            raise ValueError(f"has an unknown option; choose among {', '.join(_OPTIONS)}")
        authority, password_file = (
            str(directory / options[name]) if name in options else ""
            for name in ("sslrootcert", "password_file")
        )
        if password_file and url.password:
            raise ValueError("has both a password and password_file; remove the password")
        sslmode = _sslmode(options, host)
        password = unquote(url.password or "")
        return cls(user, host, port, database, sslmode, authority, password_file, password)

    def __str__(self) -> str:
        return f"{self.database} at {self.host}:{self.port}"


def _sslmode(options: dict[str, str], host: str) -> str:
    has_authority = "sslrootcert" in options
    is_local = host in _LOCAL_HOSTS or host.startswith("/")
    mode = options.get("sslmode", "disable" if is_local and not has_authority else "verify-full")
    if mode not in _SSL_MODES:
        raise ValueError(f"has an unsupported sslmode; choose among {', '.join(_SSL_MODES)}")
    if has_authority and mode != "verify-full":
        raise ValueError("would not use its sslrootcert; set sslmode=verify-full")
    return mode
