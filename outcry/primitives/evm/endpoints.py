"""Addresses of endpoints without their secrets: providers put API keys into them.

    shown("https://mainnet.example.org/v2/KEY?token=KEY")     # https://mainnet.example.org/...
    without_secrets(str(error), [url])                        # what others say about an address

A key may stand in the path, in the query, or before an @. So nothing is shown but the host.
"""

import logging
import re
from collections.abc import Iterable, Iterator, Sequence
from urllib.parse import quote, unquote

HIDDEN = "..."
_SECRET_CHARS_MIN = 6  # a shorter part of a path, such as "v3" or "rpc", is none
_HOST = re.compile(r"(\[[0-9A-Fa-f:.]+\]|[\w.-]+)(:\d{1,5})?")


def shown(url: str) -> str:
    """Where an endpoint is, for people and logs; `...` stands for all that may be secret."""
    scheme, separator, rest = url.strip().partition("://")
    if not separator or scheme not in ("http", "https", "ws", "wss"):
        return HIDDEN
    authority, tail = _split(rest)
    host = authority.rpartition("@")[2]
    if not _HOST.fullmatch(host) or "@" in tail:  # a password with a slash looks like a host
        return f"{scheme}://{HIDDEN}"
    is_all = host == authority and tail in ("", "/")
    return f"{scheme}://{host}" + ("" if is_all else f"/{HIDDEN}")


def without_secrets(text: str, urls: Iterable[str]) -> str:
    """`text`, in which somebody may have repeated these addresses or the keys in them."""
    for url in urls:
        text = text.replace(url, shown(url))
        for secret in sorted(_secrets(url), key=len, reverse=True):
            text = text.replace(secret, HIDDEN)
    return text


class Discreet(logging.Filter):
    """A logging filter that redacts the secrets in endpoints' addresses.

    httpx writes the address of every request into its log.
    """

    def __init__(self, urls: Sequence[str]) -> None:
        super().__init__()
        self._urls = tuple(urls)

    def filter(self, record: logging.LogRecord) -> bool:
        """Rewrite the line; none is left out."""
        record.msg, record.args = without_secrets(record.getMessage(), self._urls), ()
        return True


def _split(rest: str) -> tuple[str, str]:
    """What follows `://`, before and after the first slash, question mark or hash."""
    end = re.search(r"[/?#]", rest)
    return (rest, "") if end is None else (rest[: end.start()], rest[end.start() :])


def _secrets(url: str) -> Iterator[str]:
    """The parts that may be keys, as they stand there and as a library may write them."""
    authority, tail = _split(url.strip().partition("://")[2])
    path, _, query = tail.partition("?")
    parts = re.split(r"[:/]", authority.rpartition("@")[0])
    parts += [part for part in path.split("/") if len(part) >= _SECRET_CHARS_MIN]
    parts += [value for one in re.split(r"[&#]", query) if (value := one.partition("=")[2] or one)]
    for part in filter(None, parts):
        yield from {part, quote(part), unquote(part)}
