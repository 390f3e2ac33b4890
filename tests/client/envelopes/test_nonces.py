"""Programs of one wallet never take the same nonce, and keep out of the way of its copies."""

from concurrent.futures import ThreadPoolExecutor
from itertools import chain

import pytest
import trio

from outcry.client import Wallet
from outcry.client.envelopes.nonces import BRIEF_ITEMS_MAX, FENCE_NONCES, Nonces
from outcry.exchange.money.nonces import NONCES_AHEAD_MAX, NonceWindow


@pytest.fixture
def file(tmp_path):
    Wallet.create().save(path := tmp_path / "wallet.json", "secret", light=True)
    return path


async def taking(wallet=None, counted=0, skip=0):
    """A program's counter, behind its first envelopes if `skip`."""
    nonces = Nonces(wallet or Wallet.create(), "network/key")
    nonces.learn(counted)
    for _ in range(skip):
        await nonces.take()
    return nonces


async def test_a_program_that_goes_on_counts_from_what_the_exchange_says():
    nonces = await taking(skip=BRIEF_ITEMS_MAX)
    nonces.learn(76)
    assert [await nonces.take() for _ in range(4)] == [76, 77, 78, 80]
    nonces.learn(3)
    assert await nonces.take() == 81


@pytest.mark.parametrize("has_file", [True, False])
def test_programs_of_one_wallet_take_different_numbers_side_by_side(file, has_file):
    async def program(wallet):
        nonces = await taking(wallet)
        return [await nonces.take() for _ in range(300)]

    wallets = [Wallet.load(file, "secret") for _ in range(4)] if has_file else [Wallet.create()] * 4
    with ThreadPoolExecutor(4) as threads:
        taken = list(chain(*threads.map(lambda wallet: trio.run(program, wallet), wallets)))
    assert len(set(taken)) == len(taken) == 1_200


async def test_an_idle_bot_stays_in_the_window_however_busy_another_one_is(file):
    idle, busy = [await taking(Wallet.load(file, "secret"), skip=BRIEF_ITEMS_MAX) for _ in "12"]
    window = NonceWindow()
    for nonces in idle, *[busy] * 1_100, idle:
        window.use(await nonces.take())


async def test_a_command_on_another_machine_takes_no_number_that_a_bot_takes():
    bot = await taking(skip=BRIEF_ITEMS_MAX)
    taken = [await bot.take() for _ in range(300)]
    for counted in taken[::10]:
        command = await taking(counted=counted)
        assert not {await command.take() for _ in range(BRIEF_ITEMS_MAX)} & {*taken}


@pytest.mark.parametrize("false_count", [2 * NONCES_AHEAD_MAX, 2**64])
async def test_a_false_count_does_not_spoil_the_counter_for_an_honest_node(file, false_count):
    deceived = await taking(Wallet.load(file, "secret"), counted=false_count, skip=1)
    assert NonceWindow().is_free(await (await taking(Wallet.load(file, "secret"))).take())
    deceived.collided(0)
    assert NonceWindow().is_free(await deceived.take())


async def test_a_wallet_whose_records_cannot_be_written_counts_in_memory(file):
    file.with_name("wallet.json.networks").write_text("no folder")
    nonces = await taking(Wallet.load(file, "secret"))
    assert await nonces.take() < await nonces.take()


async def test_a_fence_stands_above_what_a_program_that_is_gone_may_have_signed():
    nonces = await taking(counted=7)
    before, fence, after = await nonces.take(), await nonces.fence(), await nonces.take()
    assert fence > before + FENCE_NONCES
    assert [nonces.is_fenced(nonce) for nonce in (before, fence, after)] == [True, False, False]
