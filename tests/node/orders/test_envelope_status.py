"""How far an envelope has come, as a node tells its sender."""

from dataclasses import replace
from types import SimpleNamespace

from outcry.node.node import Node
from outcry.storage import Index, TransactionStatus
from tests.exchange.world import World
from tests.storage.chain_writer import record_of


async def test_an_envelope_is_committed_with_the_block_that_carried_out_its_last_action(tmp_path):
    index = Index.open(tmp_path / "index.db", b"n" * 32)
    first = record_of(0)
    waiting, *others = first.transactions
    row = waiting._replace(status="sequenced", ended=0)
    index.record_block(replace(first, transactions=[row, *others]))
    anchor = SimpleNamespace(committed_height=0, final_height=0)
    node = Node.__new__(Node)
    node.index, node.anchor = index, anchor
    node.exchange = World().exchange
    node._waker = SimpleNamespace(envelope_found=lambda _name: None)
    found = [await Node.envelope(node, waiting.source)]
    resumed = [TransactionStatus(waiting.source, "executed", 1)]
    index.record_block(replace(record_of(1), statuses=resumed))
    found.append(await Node.envelope(node, waiting.source))
    anchor.committed_height = 1
    found.append(await Node.envelope(node, waiting.source))
    anchor.final_height = 1
    found.append(await Node.envelope(node, waiting.source))
    index.close()
    assert [status.state for status in found] == ["sequenced", "executed", "committed", "final"]
