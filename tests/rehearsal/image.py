"""A copy of the chain and of the hosts' files, so that a network can end more than once."""

import shutil
import subprocess
from collections.abc import Iterator, Sequence
from contextlib import ExitStack, closing, contextmanager, suppress
from pathlib import Path

import psutil

from outcry.storage import IndexView
from tests.rehearsal.hosts import Host
from tests.rehearsal.nodes import Validator
from tests.rehearsal.providers import Chain
from tests.rehearsal.proving_keys import POOL_KEYS, STATE_KEYS

_UNCOPIED = frozenset({"var", POOL_KEYS, STATE_KEYS})  # mounted, or large and constant


class Image:
    """The network at one instant. `commits` are the calls for the rollup blocks up to `newest`,
    which the validators had computed by then, and the vault did not have yet."""

    def __init__(
        self, folder: Path, chain: Chain, validators: Sequence[Validator], people: Sequence[Host]
    ) -> None:
        self._chain, self._validators = chain, validators
        self._copies = {host.home: folder / host.name for host in people}
        self._copies |= {node.folder: folder / node.name for node in validators}
        self._snapshot = ""
        self.newest = 0
        self.commits: list[bytes] = []

    def save(self, network_id: str) -> bool:
        """Save it during an outage of the chain; False if some validator was behind the others."""
        self._snapshot = self._chain.snapshot()
        with _frozen(self._validators):
            for original, copy in self._copies.items():
                _mirror(original, copy)
        numbers = set()
        for node in self._validators:
            with open_index(self._copies[node.folder], network_id) as index:
                numbers.add(index.rollups(1)[0].number)
        self.newest = max(numbers)
        return len(numbers) == 1

    def restore(self) -> None:
        """Return to that instant, as after a power failure. No node may be running."""
        with self._chain.outage():
            self._chain.revert(self._snapshot)
            self._snapshot = self._chain.snapshot()
        for original, copy in self._copies.items():
            _mirror(copy, original)


def open_index(folder: Path, network_id: str) -> "closing[IndexView]":
    """Read the index in a node's folder, whether the node runs or not."""
    return closing(IndexView.open(folder / "data" / "index.db", bytes.fromhex(network_id)))


@contextmanager
def _frozen(nodes: Sequence[Validator]) -> Iterator[None]:
    with ExitStack() as thaw:
        for node in nodes:
            parent = psutil.Process(node.process.pid)
            for process in (parent, *parent.children(recursive=True)):
                with suppress(psutil.NoSuchProcess):
                    process.suspend()
                    thaw.callback(process.resume)
        yield


def _mirror(source: Path, target: Path) -> None:
    target.mkdir(parents=True, exist_ok=True)
    for old in _entries(target):
        (shutil.rmtree if old.is_dir() else Path.unlink)(old)
    subprocess.run(["cp", "--archive", *_entries(source), target], check=True)


def _entries(folder: Path) -> list[Path]:
    return [path for path in folder.iterdir() if path.name not in _UNCOPIED]
