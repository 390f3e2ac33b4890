"""Gets a file that replaces old logs: a vault's balance table, or a proven state's snapshot.

Its source is not trusted, so size and time are limited, and the caller checks the content.
"""

import time
from collections.abc import Callable, Sequence
from contextlib import suppress
from pathlib import Path

import httpx
import msgspec

from outcry.primitives.codec import UNDECODABLE
from outcry.primitives.evm.balance_table import TABLE_BYTES_MAX
from outcry.primitives.evm.endpoints import shown
from outcry.primitives.ipfs.cid import from_text
from outcry.primitives.runtime.tls import trust_for

SILENCE_S_MAX = 10  # of a server; then its download fails
DOWNLOAD_BYTES_PER_S_MIN = 20_000  # a slower download fails, too
DOWNLOAD_S_MAX = 600  # and so does a longer one
STATUS_BYTES_MAX = 1 << 22  # of the answer in which a node names its file


class FetchFailed(Exception):
    """A source has not given the file. The caller says which file that is."""


def fetch(source: str, nodes: Sequence[str], from_server: Callable[[str], bytes]) -> bytes:
    """Return the file with this path, URL or CID. The `nodes` are asked for a CID.

    A URL without a path is given to `from_server`. Errors: `FetchFailed`.
    """
    if source.startswith(("http://", "https://")):
        is_server = "/" not in source.partition("//")[2].rstrip("/")
        return from_server(source) if is_server else download(source)
    if not _is_cid(source) or Path(source).exists():
        return read_file(Path(source))
    for node in nodes:
        with suppress(FetchFailed):
            return download(f"{node.rstrip('/')}/v1/files/{source}")
    raise FetchFailed(f"no node in OUTCRY_NODE has it (try https://GATEWAY/ipfs/{source})")


def from_node(url: str, route: str, field: str) -> bytes:
    """Download the file whose CID a node gives in this field of a route. Errors: `FetchFailed`."""
    api = f"{url.rstrip('/')}/v1"
    with suppress(*UNDECODABLE):
        answer = download(f"{api}/{route}", STATUS_BYTES_MAX)
        cid = msgspec.json.decode(answer, type=dict[str, object]).get(field)
        if isinstance(cid, str) and _is_cid(cid):
            return download(f"{api}/files/{cid}")
    raise FetchFailed(f"the node {shown(url)} has none")


def read_file(path: Path) -> bytes:
    """Return a file's content, up to the limit. Errors: `FetchFailed`."""
    try:
        with path.open("rb") as file:
            return file.read(min(path.stat().st_size, TABLE_BYTES_MAX))
    except OSError as error:
        raise FetchFailed(f"cannot read {path} ({error.strerror})") from None


def download(url: str, bytes_max: int = TABLE_BYTES_MAX) -> bytes:
    """Return the content at a URL. Errors: `FetchFailed`."""
    data, due_s = bytearray(), time.monotonic() + 2 * SILENCE_S_MAX
    end_s = time.monotonic() + DOWNLOAD_S_MAX
    try:
        with (
            httpx.Client(timeout=SILENCE_S_MAX, verify=trust_for([url]), trust_env=False) as http,
            http.stream("GET", url, headers={"Accept-Encoding": "identity"}) as answer,
        ):
            if not answer.is_success:
                raise FetchFailed(f"{answer.url.host} answers with status {answer.status_code}")
            for piece in answer.iter_raw():
                data += piece
                due_s += len(piece) / DOWNLOAD_BYTES_PER_S_MIN
                if len(data) > bytes_max or time.monotonic() > min(due_s, end_s):
                    raise FetchFailed(f"{answer.url.host} sends too much, or too slowly")
    except (httpx.HTTPError, httpx.InvalidURL, ValueError) as error:
        raise FetchFailed(f"its download has failed ({type(error).__name__})") from None
    return bytes(data)


def _is_cid(text: str) -> bool:
    with suppress(ValueError):
        return bool(from_text(text))
    return False
