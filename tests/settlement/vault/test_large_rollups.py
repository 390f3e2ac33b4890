"""The parts of a large rollup block are sent together, and a failure loses no progress."""

import threading
from contextlib import ExitStack, closing

import pytest

from outcry.evm import sending
from outcry.primitives import bls
from outcry.primitives.evm import anchors
from outcry.settlement import Chain, dev_key
from outcry.settlement.access.rollup_calls import PARTS_IN_FLIGHT_ITEMS_MAX
from outcry.settlement.faults import TransactionUnmined
from tests.providers import Told
from tests.settlement.manners import Congested

pytestmark = pytest.mark.long

PARTS = [b"part %d" % place for place in range(5)]


class Mempool(Congested):
    """Holds `size` transactions, and mines them when a receipt is asked for, if it `may_mine`."""

    def __init__(self, size=16):
        super().__init__()
        self.may_mine = lambda: True
        self.blocks = []  # how many transactions each had
        self._size, self._raw, self._lock = size, {}, threading.Lock()

    def answer(self, chain, method, params):
        with self._lock:
            if method == "eth_getTransactionReceipt" and self.waiting and self.may_mine():
                for nonce in sorted(self.waiting):
                    chain("eth_sendRawTransaction", self._raw[nonce])
                self.blocks.append(len(self.waiting))
                self.waiting.clear()
            if method != "eth_sendRawTransaction":
                return super().answer(chain, method, params)
            nonce = sending.fields_of(bytes.fromhex(params[0][2:]))["nonce"]
            if nonce in self._raw and nonce not in self.waiting:
                raise Told(-32000, "nonce too low")
            if len(self.waiting.keys() - {nonce}) >= self._size:
                raise Told(-32000, "txpool is full")
            result = super().answer(chain, method, params)
            self._raw[nonce] = params[0]
            return result


@pytest.fixture
def open_chain(bench, served):
    def connect(pool):
        url = served(pool, url=bench.endpoints.current)
        chain = Chain([url], bench.deployment, key=dev_key(5), is_sole_sender=True)
        return stack.enter_context(closing(chain))

    with ExitStack() as stack:
        yield connect


async def post(chain, bench, parts=PARTS):
    statement = bench.statement(data_hash=anchors.data_hash(parts))
    signature = bls.aggregate([key.sign(statement.digest()) for key in bench.keys])
    await chain.post_rollup(statement, parts, bench.signers, 0, signature)
    assert bench.ask("last_rollup")[0] == statement.number


async def post_in_vain(chain, bench):
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(sending, "RECEIPT_DEADLINE_S", 0)
        with pytest.raises(TransactionUnmined):
            await post(chain, bench)


async def test_thirty_parts_wait_for_three_blocks(bench, open_chain):
    parts = [b"part %d" % place for place in range(30)]
    parts[7] = b"\xff" * anchors.PART_BYTES_MAX
    await post(open_chain(pool := Mempool()), bench, parts)
    assert pool.blocks == [PARTS_IN_FLIGHT_ITEMS_MAX, 14, 1]


async def test_parts_that_another_sender_has_published_are_left_out(bench, open_chain):
    bench.publish(PARTS[:2])
    await post(open_chain(pool := Mempool()), bench)
    assert pool.blocks == [2, 1]


async def test_the_fees_of_all_stuck_parts_are_raised(bench, open_chain, monkeypatch):
    monkeypatch.setattr("outcry.settlement.sender.REPLACE_AFTER_S", 0.2)
    monkeypatch.setattr("outcry.settlement.sender.REPLACEMENTS_MAX", 1)
    chain = open_chain(pool := Mempool())
    pool.may_mine = lambda: chain.statistics().replaced >= 4
    await post(chain, bench)
    assert pool.blocks == [4, 1]


async def test_a_restart_repeats_only_one_of_the_pending_parts(bench, open_chain):
    await post_in_vain(open_chain(pool := Mempool()), bench)
    await post(open_chain(pool), bench)
    assert pool.blocks == [5, 1]
