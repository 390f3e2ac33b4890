"""A vault, and its balance table after the first rollup block."""

from msgspec.structs import replace

from outcry.cli.exits.exit_books import read_books
from outcry.cli.exits.exit_chain import Vault
from outcry.primitives import codec
from outcry.primitives.evm.balance_table import table_parts
from outcry.primitives.evm.pool_commitment import (
    WITHOUT_NOTES,
    LaterToken,
    encode_pool_update,
    tokens_hash,
)
from outcry.primitives.notes.entries import Exposed
from outcry.primitives.secp256k1 import checksum_address
from outcry.settlement import Exits
from outcry.settlement.publication import PublishedWithdrawal
from outcry.settlement.rebuild import Rebuild
from tests.settlement.books import Books

BOB = b"B" * 20
LATER = LaterToken(3, b"T" * 20, 1)
COMMITMENT = replace(WITHOUT_NOTES, tokens=tokens_hash([LATER]))
POOL_ENTRY = codec.encode(Exposed(1, b"S" * 32))


class Scene:
    """The `owner` has a balance, an unclaimed withdrawal and a waiting deposit."""

    def __init__(self, bench):
        self.bench, self.books = bench, Books(bench)
        self.url, self.owner = bench.endpoints.current, bench.sender.address
        bench.fund()
        for units in (100, 7):
            bench.send("deposit", 0, units, checksum_address(self.owner))
        self.books.commit(
            {0: (self.owner, (70, 0)), 1: (BOB, (1, 0))},
            [PublishedWithdrawal(self.owner, 0, 5)],
            entries=1,
            annex=encode_pool_update(COMMITMENT, [POOL_ENTRY], [LATER]),
        )
        self.table = self.replayed().table().untrusted()

    def commit(self):
        leaf = BOB, (self.books.balances.leaf(1)[1][0] + 1, 0)
        self.books.commit({1: leaf}, entries=1, annex=encode_pool_update(COMMITMENT, []))

    def publish(self, table):
        self.bench.publish(table_parts(table.encode(), 400))

    def reader(self):
        return Rebuild(self.bench.web3, self.bench.deployment, self.owner)

    def replayed(self):
        reader = self.reader()
        list(reader.follow())
        return reader

    def payments(self, table=None, url=None):
        """The calls that pay the owner."""
        with Exits([url or self.url], self.bench.deployment.vault_bytes, self.owner) as exits:
            if table:
                exits.rebuild.adopt(table)
            list(exits.follow())
            return ["0x" + one.data.hex() for one in exits.payments()]

    def kit_books(self, folder, url=None, **options):
        vault = Vault(url or self.url, self.bench.deployment.vault)
        return read_books(vault, int.from_bytes(self.owner), folder, **options)
