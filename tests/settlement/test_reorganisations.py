"""The chain takes blocks back: fewer than a node waits for, and more."""

import shutil

import pytest

from outcry.primitives.secp256k1 import checksum_address
from outcry.settlement import Chain
from tests.settlement.conftest import Bench

# These tests count blocks.
pytestmark = [pytest.mark.process, pytest.mark.endpoint(empty_block_s=None)]

OWNER = checksum_address(b"\x11" * 20)


class Fork:
    """A chain of which all blocks since `mark` can be taken back."""

    def __init__(self, evm):
        self.evm = evm
        self.bench = Bench(evm.url, [1, 1, 1, 1])
        self.bench.fund()
        self.saved = evm.state.with_suffix(".saved")

    def mark(self):
        self.evm.kill()
        shutil.copytree(self.evm.state, self.saved)
        self.evm.start()

    def take_back(self):
        """The blocks since are gone, and what follows them are others."""
        self.evm.kill()
        shutil.rmtree(self.evm.state)
        shutil.move(self.saved, self.evm.state)
        self.evm.start()
        self.bench.sender.next_nonce()
        self.mine(1)

    def mine(self, blocks):
        for _ in range(blocks):
            self.bench.web3.provider.make_request("evm_mine", [])

    def deposit(self, units):
        self.bench.send("deposit", 0, units, OWNER)


@pytest.fixture
def fork(own_evm):
    return Fork(own_evm)


@pytest.fixture
def looking(fork):
    """A node that believes what is so many blocks old."""
    made = []

    def look(confirmations, url=""):
        made.append(
            Chain([url or fork.evm.url], fork.bench.deployment, confirmations=confirmations)
        )
        return made[-1]

    yield look
    for chain in made:
        chain.close()


async def units(chain):
    return [entry.units for entry in (await chain.entries_view(0, 10)).entries]


async def test_what_is_taken_back_before_it_is_old_enough_was_never_seen(fork, looking):
    chain = looking(3)
    fork.deposit(5)
    fork.mine(3)
    assert await units(chain) == [5]
    fork.mark()
    fork.deposit(6)
    fork.mine(2)
    assert await units(chain) == [5]
    fork.take_back()
    fork.deposit(7)
    fork.mine(3)
    assert await units(chain) == [5, 7]
    assert chain.statistics().resets == 0


async def test_what_is_taken_back_later_is_forgotten_and_read_anew(fork, looking):
    chain = looking(1)
    fork.deposit(5)
    fork.mark()
    fork.deposit(6)
    fork.mine(1)
    assert await units(chain) == [5, 6]
    fork.take_back()
    fork.deposit(7)
    fork.mine(3)
    assert await units(chain) == [5, 7]
    assert chain.statistics().resets == 1


async def test_a_resumed_inbox_follows_a_fork_with_more_entries_in_earlier_blocks(fork, looking):
    async def next_units():
        return [entry.units for entry in (await chain.entries_view(1, 1, consumed)).entries]

    fork.deposit(5)
    chain, consumed = looking(0), fork.bench.ask("accumulator_at", 1)
    fork.mark()
    fork.mine(3)
    fork.deposit(6)
    assert await next_units() == [6]
    fork.take_back()
    fork.deposit(7)
    fork.deposit(8)
    fork.mine(3)
    assert await next_units() == [7]
    assert chain.statistics().resets == 1


def test_the_vault_takes_no_rollup_block_of_the_history_that_is_gone(fork):
    bench = fork.bench
    fork.deposit(5)
    fork.mark()
    fork.deposit(6)
    consumed = bench.statement()
    fork.take_back()
    assert bench.refusal("commit", *bench.arguments(consumed)) == "entries unknown"
    fork.deposit(7)
    assert bench.refusal("commit", *bench.arguments(consumed)) == "wrong accumulator"
    bench.commit(bench.statement())
    assert bench.ask("last_rollup")[4] == 2
