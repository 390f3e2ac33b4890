"""This release goes on from the states that its predecessor hands over; see handed_over.py."""

import lzma

from outcry.exchange import BlockInput
from outcry.node.execution.state import read_state, write_state
from outcry.node.genesis.document import load_genesis
from tests.released.stored_network import HERE

BLOCKS = 5


def test_a_converted_state_has_its_root_and_goes_on_like_a_copy_of_it(stored):
    genesis = load_genesis(stored.folder / "network" / "genesis.json")
    data = lzma.decompress((HERE / "handed_over" / f"{stored.release}.xz").read_bytes())
    state = read_state(data, genesis)  # checks the root
    exchange, copy = state.exchange, read_state(write_state(state), genesis).exchange
    for name in ("alice", "bob"):
        assert any(free for free, _ in exchange.account(stored.wallet(name).account).balances)
    for number in range(BLOCKS):
        time_ms = exchange.time_ms + 60_000
        block = BlockInput(exchange.height + 1, time_ms, (), is_upgrade=not number)
        assert exchange.apply(block) == copy.apply(block)
        exchange.audit()
