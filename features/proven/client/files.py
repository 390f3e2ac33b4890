"""A wallet's files for one network's proven markets, in `<wallet>.states/network-<id>`."""

import os
from collections.abc import Callable
from pathlib import Path
from shutil import rmtree
from tempfile import mkdtemp
from typing import Final
from weakref import WeakKeyDictionary, finalize

import trio

from outcry.client.pending import PendingTransactions
from outcry.client.wallet import Wallet
from outcry.features.states.holder.faults import StateFolderUnusable
from outcry.primitives.runtime.locking import try_lock, unlock_and_close

LOCKED_S_MAX: Final = 10.0  # while another process changes a counter; longer: E874
_PAUSE_S: Final = 0.002
_COUNTER_BYTES: Final = 8

_temporary: "WeakKeyDictionary[PendingTransactions, Path]" = WeakKeyDictionary()


def wallet_path(wallet: Wallet) -> Path:
    """The wallet's file. If it has none, a place in a folder that lasts as long as the wallet."""
    if wallet._file is None and wallet.notes not in _temporary:
        _temporary[wallet.notes] = folder = Path(mkdtemp(prefix="outcry-wallet-"))
        finalize(wallet.notes, rmtree, folder, ignore_errors=True)
    return wallet._file or _temporary[wallet.notes] / "wallet"


def network_folder(wallet: Path, network: bytes) -> Path:
    """The folder, which exists once the wallet has used the proven ledger."""
    return Path(f"{wallet}.states", f"network-{network.hex()}")


async def advance(counter: Path, following: Callable[[int], int]) -> int:
    """Replace the number in a file, at first 0, while no other process can. Return the new one.

    It does not wait for the disk. Errors: `StateFolderUnusable`, OSError.
    """
    descriptor = os.open(counter, os.O_RDWR | os.O_CREAT | getattr(os, "O_BINARY", 0), 0o600)
    try:
        until = trio.current_time() + LOCKED_S_MAX
        while not try_lock(descriptor):
            if trio.current_time() > until:
                raise StateFolderUnusable(f"another program keeps {counter} locked")
            await trio.sleep(_PAUSE_S)
        os.lseek(descriptor, 0, os.SEEK_SET)
        number = following(int.from_bytes(os.read(descriptor, _COUNTER_BYTES)))
        os.lseek(descriptor, 0, os.SEEK_SET)
        os.write(descriptor, number.to_bytes(_COUNTER_BYTES))
        return number
    finally:
        unlock_and_close(descriptor)
