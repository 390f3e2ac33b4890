"""An account's signed request to a node to store, remove or send a file.

    wire = sign_file_request(KeepFile(account, key.public, cid, name, size, now_ms), key, network)
    request = read_file_request(KeepFile, wire, network)

Files are no part of the exchange's state; but whose key may speak for an account is decided here,
and what an account says is signed in one way. Whether the key may is not decided by the bytes.

A request names no node, because a client knows nodes by their address only. So anyone who sees one
can repeat it at any node within its minute, where it stores or removes the same file. HTTPS
prevents it.
"""

from typing import Annotated, Final, TypeVar

import msgspec
from msgspec.structs import replace

from outcry.exchange.types.faults import BadSignature
from outcry.primitives import codec, ed25519
from outcry.primitives.codec import Bytes20, Bytes32, Bytes64, Malformed, Record, Unsigned
from outcry.primitives.hashing import digest
from outcry.primitives.ipfs.cid import CID_BYTES, is_cid
from outcry.primitives.text.human_text import is_harmless
from outcry.primitives.text.mismatch import record_mismatch

FILE_NAME_CHARS_MAX: Final = 120  # a longer name: Malformed
REQUEST_BYTES_MAX: Final = 1_024  # a longer request: Oversized
_UNSIGNED: Final = bytes(64)

Cid = Annotated[bytes, msgspec.Meta(min_length=CID_BYTES, max_length=CID_BYTES)]
FileName = Annotated[str, msgspec.Meta(min_length=1, max_length=FILE_NAME_CHARS_MAX)]


class KeepFile(Record):
    """A request to keep the file `cid` of `size` bytes for `account`, which calls it `name`.

    `time_ms` is the clock of who asks.
    """

    account: Bytes20
    key: Bytes32
    cid: Cid
    name: FileName
    size: Unsigned
    time_ms: Unsigned
    signature: Bytes64 = _UNSIGNED


class RemoveFile(Record):
    """A request to remove the file `cid`, under whatever names `account` has it."""

    account: Bytes20
    key: Bytes32
    cid: Cid
    time_ms: Unsigned
    signature: Bytes64 = _UNSIGNED


class FetchFile(Record):
    """A request to send the file `cid`, which may use the account's credit with `recipient`.

    A random `nonce` tells it from others, since a node bills each request only once.
    """

    account: Bytes20
    key: Bytes32
    cid: Cid
    recipient: Bytes20
    nonce: Unsigned
    time_ms: Unsigned
    signature: Bytes64 = _UNSIGNED


Request = TypeVar("Request", KeepFile, RemoveFile, FetchFile)
_DOMAINS: Final = {
    KeepFile: "outcry/keep-file/1",
    RemoveFile: "outcry/remove-file/1",
    FetchFile: "outcry/fetch-file/1",
}


def sign_file_request(request: Request, key: ed25519.SigningKey, network: bytes) -> bytes:
    """The wire bytes of a request, signed by the key that it names.

    Errors: `Malformed` for a name that no node would take.
    """
    if why := record_mismatch(request):
        raise Malformed(f"the file's {why}; choose another")
    wire = codec.encode(replace(request, signature=key.sign(_signed(request, network))))
    read_file_request(type(request), wire, network)
    return wire


def read_file_request(shape: type[Request], wire: bytes, network: bytes) -> Request:
    """The request of this kind in `wire`; the key that it names has signed it for this network.

    Errors: `Malformed`, `Oversized`, `BadSignature`.
    """
    request = codec.decode(shape, wire, bytes_max=REQUEST_BYTES_MAX)
    if not is_cid(request.cid):
        raise Malformed("the name of the file is not a CIDv1 with SHA-256")
    if isinstance(request, KeepFile) and not _is_name(request.name):
        raise Malformed(
            "a file's name has no control characters, marks of direction or slashes, and is not "
            ". or ..; choose another"
        )
    if not ed25519.verify(request.key, _signed(request, network), request.signature):
        raise BadSignature("the key named in the request did not sign it for this network")
    return request


def _signed(request: KeepFile | RemoveFile | FetchFile, network: bytes) -> bytes:
    """What is signed: the whole request, with zeros for a signature."""
    body = codec.encode(replace(request, signature=_UNSIGNED))
    return digest(_DOMAINS[type(request)], network, body)


def _is_name(name: str) -> bool:
    """Whether a name can be that of a file anywhere, and cannot lead out of a folder."""
    return is_harmless(name) and not {"/", "\\"} & set(name) and name not in {".", ".."}
