"""Pinning a file in the user's own Kubo, over its RPC API.

The client is synchronous, which suits a command that does one thing. A node uses
`storage.ipfs.daemon` instead, whose requests can be cancelled.
"""

import os
import warnings
from collections.abc import Callable
from functools import partial
from http import HTTPStatus
from ipaddress import ip_address
from pathlib import Path
from typing import Any, BinaryIO, Final
from urllib.parse import urlsplit

import requests
from ipfshttpclient import exceptions
from ipfshttpclient.client import Client

from outcry.cli.faults import KuboRefused, KuboUnreachable
from outcry.client.files import PIECE_BYTES, Progress, identify, profile_of
from outcry.primitives.ipfs.cid import from_text, to_text
from outcry.primitives.ipfs.unixfs import UNIXFS_V1
from outcry.primitives.text.human_text import harmless

CONNECT_S_MAX: Final = 3
SILENCE_S_MAX: Final = 120  # longer without a byte from Kubo: E488
REASON_CHARACTERS_MAX: Final = 200  # of Kubo's reason for a refusal: the rest is cut off
_NEEDS_LOGIN: Final = (HTTPStatus.UNAUTHORIZED, HTTPStatus.FORBIDDEN)
_PORTS: Final = {"http": 80, "https": 443}
# The client does not check the shape of an answer, and lets errors in its body through.
_BROKEN: Final = (
    exceptions.Error,
    requests.RequestException,
    AssertionError,
    LookupError,
    TypeError,
    ValueError,
)


class FileChangedError(Exception):
    """The file was written to while it was read. No OSError: the client would hide that."""


class Kubo:
    """The RPC API of one Kubo. Requests raise `KuboUnreachable` and `KuboRefused`."""

    def __init__(self, address: str) -> None:
        """`address` is a URL or a multiaddress. Errors: ValueError."""
        self._address = _multiaddress(address.strip())
        try:
            # `ipfshttpclient.connect` refuses every version of Kubo since 0.8.
            client: Any = Client(
                self._address,
                chunk_size=PIECE_BYTES,
                timeout=(CONNECT_S_MAX, SILENCE_S_MAX),
                session=True,
            )
        except exceptions.AddressError:
            raise ValueError("not the multiaddress of an HTTP server") from None
        client._client._session.trust_env = False  # no proxy gets the file
        self._client = client

    def close(self) -> None:
        """Close the connection."""
        self._client.close()

    def check(self) -> None:
        """See that it answers, before a long download."""
        self._request(lambda: self._client.version()["Version"])

    def pin(self, path: Path, cid: bytes | None, progress: Progress) -> bytes:
        """Add a file and pin it; its CID, which is `cid`, or else the one that nodes give it.

        If Kubo computes another CID, nothing is stored. Errors: OSError, `FileChangedError`.
        """
        with path.open("rb") as file:
            upload = partial(_Upload, file, os.fstat(file.fileno()), progress)
            profile = (cid and profile_of(file, cid)) or UNIXFS_V1
            cid = cid or identify(file, profile)[0]
            options = {
                "cid_version": profile.version,
                "raw_leaves": profile.version == 1,
                "chunker": f"size-{profile.chunk_bytes}",
                "opts": {"hash": "sha2-256", "max-file-links": str(profile.width)},
            }
            self._add(upload(), cid, only_hash=True, pin=False, **options)
            # Pinned at once, the blocks are safe from Kubo's garbage collection. But it would pin
            # a CID of version 0, which `ipfs pin rm` does not find by the CID that is printed.
            self._add(upload(), cid, pin=profile.version == 1, **options)
        if profile.version == 0:
            self._request(lambda: self._client.pin.add(to_text(cid), offline=True)["Pins"])
        return cid

    def _add(self, upload: "_Upload", cid: bytes, **options: object) -> None:
        added = self._request(lambda: from_text(self._client.add(upload, **options)["Hash"]))
        if added != cid:
            raise KuboRefused(f"it computes the CID {to_text(added)}, not {to_text(cid)}")

    def _request(self, send: Callable[[], Any]) -> Any:
        try:
            with warnings.catch_warnings():  # the client uses an argument that urllib3 3 will drop
                warnings.filterwarnings("ignore", "The 'strict' parameter", FutureWarning)
                return send()
        except exceptions.ErrorResponse as error:
            raise KuboRefused(harmless(str(error)[:REASON_CHARACTERS_MAX])) from None
        except exceptions.StatusError as error:
            response = getattr(error.original, "response", None)
            if response is not None and response.status_code in _NEEDS_LOGIN:
                raise KuboRefused("its API needs a login, which is not supported") from None
            raise KuboUnreachable(self._address) from None
        except _BROKEN:
            raise KuboUnreachable(self._address) from None


class _Upload:
    """A file that is read from its start, and reports how much has been read.

    If it is no longer as it was `before`, the upload breaks off with `FileChangedError`.
    """

    def __init__(self, file: BinaryIO, before: os.stat_result, progress: Progress) -> None:
        self._file = file
        self._before = before
        self._progress = progress
        file.seek(0)

    def read(self, size: int) -> bytes:
        piece = self._file.read(size)
        now, before = os.fstat(self._file.fileno()), self._before
        if (now.st_size, now.st_mtime_ns) != (before.st_size, before.st_mtime_ns):
            raise FileChangedError
        self._progress(self._file.tell(), before.st_size)
        return piece


def _multiaddress(address: str) -> str:
    """The multiaddress of a URL; a multiaddress stays as it is. Errors: ValueError."""
    if address.startswith("/"):
        return address
    url = urlsplit(address if "://" in address else f"http://{address}")
    if url.scheme not in _PORTS or not url.hostname or url.username or url.path.strip("/"):
        raise ValueError("not an HTTP URL of only a host and a port")
    try:
        family = f"ip{ip_address(url.hostname).version}"
    except ValueError:
        family = "dns"
    return f"/{family}/{url.hostname}/tcp/{url.port or _PORTS[url.scheme]}/{url.scheme}"
