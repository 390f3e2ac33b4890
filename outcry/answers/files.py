"""Responses about files: what an account keeps on a node, and what validators keep for it."""

import msgspec

from outcry.answers.texts import Cid, Hex20, Number


class FileView(msgspec.Struct, frozen=True):
    """A file that an account stores on this node. `size` is in bytes."""

    cid: Cid
    name: str
    size: Number


class Files(msgspec.Struct, frozen=True):
    """The files that an account stores on this node, by name. Together they take `bytes` of the
    `bytes_max` that the account may use here."""

    account: Hex20
    files: list[FileView]
    bytes: Number
    bytes_max: Number


class Removed(msgspec.Struct, frozen=True):
    """The CID of a file that the account does not store on this node any more."""

    cid: Cid
