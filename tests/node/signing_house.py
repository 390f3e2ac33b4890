"""Validators that cut and sign rollup blocks, without the rest of a node."""

from types import SimpleNamespace

from outcry.node.agreement.flush import ROLLUP_KIND
from outcry.node.keys import create_keys
from outcry.node.settlement.collector import SignatureCollector
from outcry.node.settlement.rollups import Rollups
from outcry.node.settlement.signers import encode_signers
from outcry.node.sync.wire import NodeKind, RollupSignature
from outcry.node.tables import feature_tables
from outcry.primitives import bls, codec
from outcry.primitives.evm.anchors import data_hash
from outcry.primitives.ipfs.cid import cid_of
from outcry.settlement import publication
from outcry.storage import BlockRow, ChainRecord, Index, Journal, RollupRow
from tests.genesis import make_genesis

KEYS = [create_keys() for _ in range(4)]
GENESIS = make_genesis(keys=KEYS)
CHANGES = b"changes"


def root_of(height):
    return height.to_bytes(32, "big")


def signers_of(*keys, powers=None):
    anchors = [bls.AnchorKey(key.anchor).public for key in keys]
    return encode_signers(list(zip(anchors, powers or [1] * len(keys), strict=True)))


def rollup(number, height, signers=b""):
    """One without withdrawals; `signers` sign the next one, by default those of the genesis."""
    balances, withdrawals = b"b" * 32, bytes(32)
    data = data_hash(publication.parts([], CHANGES))
    return RollupRow(
        number, height, root_of(height), balances, withdrawals, 0, bytes(32), data, signers
    )


class House:
    """One validator; what it broadcasts reaches `others` at once, under its place."""

    def __init__(self, folder, place, keys, genesis=GENESIS):
        self.place = place
        self.others = []
        self.sent = []
        self.folder = folder
        path = folder / f"{place}.index.db"
        self.index = Index.open(path, genesis.network_id(), tables=feature_tables())
        self.journal = Journal.open(
            folder / f"{place}.db",
            KEYS[place].signing().public,
            genesis.network_id(),
            once=[ROLLUP_KIND],
        )
        self.rollups = Rollups(genesis, self.index, self)
        self.collector = SignatureCollector(self.rollups, self)
        self.keys = keys

    async def start(self):
        await self.rollups.resume(self.journal, [key.anchor for key in self.keys])

    def close(self):
        self.index.close()
        self.journal.close()

    def record(self, height, row=None, withdrawals=()):
        """Execute a block, which cuts a rollup block or does not."""
        names = [cid_of(b"%d %d" % (height, kind)) for kind in range(2)]
        block = BlockRow(height, *names, height, root_of(height))
        rows = [] if row is None else [row]
        changes = [(each.number, CHANGES) for each in rows]
        record = ChainRecord(block, rollups=rows, unsettled=changes, withdrawals=list(withdrawals))
        self.index.record_block(record)
        for each in rows:
            self.rollups.cut(each)

    def checkpoint(self, height, root=None):
        self.rollups.checkpoint(SimpleNamespace(height=height, root=root or root_of(height)))

    @property
    def signed(self):
        """The numbers of the rollup blocks that it said it signed."""
        return [codec.decode(RollupSignature, wire, bytes_max=500).number for wire in self.sent]

    # A network as far as rollup blocks need one

    def broadcast(self, kind, payload):
        assert kind == NodeKind.ROLLUP_SIGNATURE
        self.sent.append(payload)
        for other in self.others:
            other.rollups.on_signature(payload, self.place)

    def peers(self):
        return [SimpleNamespace(peer_id=other, connected=True) for other in self.others]

    async def request(self, peer, _protocol, payload, **_limits):
        return await peer.collector._answer("somebody", payload)
