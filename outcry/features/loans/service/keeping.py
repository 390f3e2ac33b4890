"""A validator's watch keys in a file, with which its operator settles debts after the end.

    nursery.start_soon(keep, path, network, keeper, loans, blocks)
    keeper_from(path, keys).secret_of(opening)

The file has boxes of the exchange's state, which rollup blocks do not publish, and which a node
that has left the set no longer finds there. Only the node's EVM key opens them: it is no secret.
"""

from contextlib import suppress
from pathlib import Path
from typing import Final

import structlog
import trio

from outcry.features.loans.lib.keeper import Keeper
from outcry.features.loans.rules import Loans
from outcry.features.loans.rules.watch import WatchKey
from outcry.features.loans.service.blocks import Blocks
from outcry.node.config import Config
from outcry.node.keys import NodeKeys
from outcry.primitives import codec
from outcry.primitives.codec import Bytes20, Bytes32, Record
from outcry.primitives.hashing import digest
from outcry.primitives.notes.operations import Sealed
from outcry.primitives.runtime.durable import replace_file
from outcry.settlement.faults import WatchKeysUnusable

log = structlog.get_logger(__name__)

FILE_BYTES_MAX: Final = 1 << 24  # over 100,000 keys; a longer file is refused with E738
RETRY_S: Final = 60.0  # after the file could not be written
_MAILBOX: Final = "outcry/watch-mailbox/1"


class _Kept(Record, tag="outcry/watch-keys/1"):
    network: Bytes32
    account: Bytes20
    key: WatchKey
    former: list[tuple[Bytes32, Sealed]]


def kept_at(config: Config) -> Path:
    """Where a node has the file."""
    return config.path(config.node.data) / "watch.keys"


def mailbox_of(network: bytes, keys: NodeKeys) -> bytes:
    """Its secret follows from the EVM key, which no rotation of keys replaces."""
    return digest(_MAILBOX, network, keys.evm)


async def keep(path: Path, network: bytes, keeper: Keeper, loans: Loans, blocks: Blocks) -> None:
    """Write the file whenever the keeper has a new key, until cancelled."""
    written = b""
    while True:
        next_block, watch = blocks.upcoming, loans.watch
        if watch.key is not None and watch.key.public != written and keeper.holds_key(watch):
            public = watch.key.public
            data = codec.encode(_Kept(network, keeper.account, watch.key, watch.former))
            try:
                await trio.to_thread.run_sync(_save, path, data)
                written = public
            except OSError as error:
                meaning = "without that file this node's operator cannot run outcry exit-settle"
                log.warning("watch_keys_unsaved", reason=str(error), meaning=meaning)
                await trio.sleep(RETRY_S)
        await next_block.wait()


def keeper_from(path: Path, keys: NodeKeys) -> Keeper:
    """One that reads all positions that the node could. Errors: `WatchKeysUnusable`."""
    kept = _load(path)
    keeper = Keeper(kept.account, mailbox_of(kept.network, keys))
    if not keeper.opens(kept.key, kept.former):
        raise WatchKeysUnusable(f"{path} is sealed to a different node than the keystore's")
    return keeper


def _save(path: Path, data: bytes) -> None:
    """A node that executes old blocks again keeps the later keys that it had."""
    new = _decode(data)
    with suppress(WatchKeysUnusable):
        old = _load(path)
        is_same_node = (old.network, old.account) == (new.network, new.account)
        if is_same_node and len(old.former) > len(new.former):
            return
    replace_file(path, data)


def _load(path: Path) -> _Kept:
    try:
        with path.open("rb") as file:
            return _decode(file.read(FILE_BYTES_MAX + 1))
    except OSError as error:
        raise WatchKeysUnusable(f"cannot read {path}: {error.strerror}") from None
    except (codec.Malformed, codec.Oversized):
        raise WatchKeysUnusable(f"{path} is damaged") from None


def _decode(data: bytes) -> _Kept:
    return codec.decode(_Kept, data, bytes_max=FILE_BYTES_MAX)
