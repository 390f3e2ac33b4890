"""Balances kept by hand, whose rollup blocks a bench's signers commit."""

from collections.abc import Mapping, Sequence

from outcry.primitives.evm import keccak_tree
from outcry.primitives.evm.anchors import PART_BYTES_MAX, data_hash, withdrawal_leaf
from outcry.primitives.evm.balances import Balances, Leaf, encode_changes
from outcry.settlement import RollupStatement, publication
from outcry.settlement.publication import PublishedWithdrawal
from tests.settlement.conftest import Bench


class Books:
    """What an exchange would owe; `balances` are those of the last rollup block."""

    def __init__(self, bench: Bench) -> None:
        self.bench = bench
        self.tokens = len(bench.deployment.tokens)
        self.balances = Balances(self.tokens)

    def commit(
        self,
        leaves: Mapping[int, Leaf],
        withdrawals: Sequence[PublishedWithdrawal] = (),
        *,
        entries: int | None = None,
        part_bytes: int = PART_BYTES_MAX,
        annex: bytes = b"",
        terms: bytes = b"",
    ) -> RollupStatement:
        """Commit a rollup block that sets these leaves; `entries` None consumes the whole inbox."""
        nobody = (b"", (0,) * self.tokens)
        known = len(self.balances)
        changes = encode_changes(
            (index, self.balances.leaf(index) if index < known else nobody, leaf)
            for index, leaf in sorted(leaves.items())
        )
        changes += annex
        [data] = publication.parts(withdrawals, changes)
        parts = [data[at : at + part_bytes] for at in range(0, len(data), part_bytes)]
        self.bench.publish(parts[:-1])
        number = self.bench.ask("last_rollup")[0] + 1
        paid = [
            withdrawal_leaf(number, index, item.account, item.token, item.units, item.fee)
            for index, item in enumerate(withdrawals)
        ]
        count = self.bench.ask("entry_count") if entries is None else entries
        statement = self.bench.statement(
            balance_root=self.balances.apply(changes),
            withdrawal_root=keccak_tree.root(paid),
            entries=count,
            accumulator=self.bench.ask("accumulator_at", count),
            data_hash=data_hash(parts),
            terms=terms,
        )
        self.bench.send("commit", *self.bench.arguments(statement, parts))
        return statement
