"""The networks that released versions of Outcry have stored, one folder for each version."""

import json
import re
import shutil
import tarfile
from dataclasses import dataclass
from hashlib import sha256
from pathlib import Path

from outcry.client import Wallet
from outcry.devnet.layout import ClusterState, Layout
from outcry.node.genesis.document import load_genesis
from outcry.node.keys import load_keys

HERE = Path(__file__).parent
FIRST_RELEASE = "e021180"
WALLET_PASSPHRASE = "stored"
DEVNET_PASSPHRASE = "for-play-only"  # of the wallets that `outcry devnet env` writes


@dataclass(frozen=True)
class StoredNetwork:
    """What `release` stored, unpacked in `folder`: a devnet in `network`, and two wallets."""

    release: str
    folder: Path

    @property
    def id(self) -> bytes:
        return load_genesis(self.folder / "network" / "genesis.json").network_id()

    @property
    def layout(self) -> Layout:
        return Layout(self.folder / "network")

    @property
    def state(self) -> ClusterState:
        return self.layout.load()

    @property
    def api(self) -> str:
        """The address of the first node."""
        return self.state.nodes[0].api

    def node(self, name: str) -> Path:
        return self.folder / "network" / "nodes" / name

    def wallet(self, name: str) -> Wallet:
        """That of alice or bob."""
        if self.release == FIRST_RELEASE:
            return Wallet.load(self.folder / f"{name}.json", WALLET_PASSPHRASE)
        file = self.folder / "network" / "wallets" / f"{name}-wallet.json"
        return Wallet.load(file, DEVNET_PASSPHRASE)

    def consensus_key(self, name: str) -> bytes:
        passphrase = (self.folder / "network" / "passphrase").read_text()
        return load_keys(self.node(name) / "keys.json", passphrase).signing().public

    def copy(self, file: str, node: str, to: Path) -> Path:
        """A copy of a database of `node`, with what was not written back into it yet."""
        for path in (self.node(node) / "data").glob(f"{file}*"):
            if path.is_dir():
                shutil.copytree(path, to / path.name)
            elif path.suffix != ".lock" and not path.name.endswith("-shm"):
                shutil.copy(path, to / path.name)
        return to / file


def newest_version(release: str) -> int:
    """The highest version of the protocol that a release knows."""
    if release == FIRST_RELEASE:
        return 1
    return max(map(int, json.loads((HERE / release / "protocol.json").read_text())["versions"]))


# The oldest release comes first.
RELEASES = sorted(
    (path.parent.name for path in sorted(HERE.glob("*/network.tar.xz"))), key=newest_version
)


def unpack(release: str, to: Path, name: str = "network") -> StoredNetwork:
    """A network of a release, in the folder `to`."""
    with tarfile.open(HERE / release / f"{name}.tar.xz") as archive:
        archive.extraction_filter = getattr(tarfile, "data_filter", None)  # not in Debian 12's
        archive.extractall(to)
    _forget_ports(to / "network" / "cluster.json")
    return StoredNetwork(release, to)


def contents(folder: Path) -> dict[Path, bytes]:
    """The digests of all files in a folder, but for locks and what SQLite's readers leave."""
    return {
        path: sha256(data).digest()
        for path in folder.rglob("*")
        if path.is_file() and not path.name.endswith((".lock", "-shm"))
        if (data := path.read_bytes())
    }


def _forget_ports(file: Path) -> None:
    """Have the network take free ports: another test may have reserved the stored ones."""
    state = json.loads(re.sub(r"(127\.0\.0\.1(?::|/tcp/))\d+", r"\g<1>0", file.read_text()))
    if "chain_ports" in state:
        state["chain_ports"] = [0] * len(state["chain_ports"])
    file.write_text(json.dumps(state))
