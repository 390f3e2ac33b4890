"""A wallet that has seen the log does the same work at its next start, whatever the log's age."""

from collections import Counter

import pytest

from outcry.features.notes.client import log
from outcry.features.notes.client.cache import FileCache
from outcry.features.notes.client.progress import SCANNING
from outcry.features.notes.lib import boxes
from outcry.features.notes.lib import wallet as scanning
from outcry.primitives.notes import tree
from tests.client.notes.pool_network import USD
from tests.client.notes.shared import _net, _payee, _shared_pool, _viewer, held  # noqa: F401

PAGE_ENTRIES = 8
YOUNG_ENTRIES = 4 * PAGE_ENTRIES


def count_work(monkeypatch) -> Counter:
    counts = Counter()

    def count(what, owner, name, size=lambda *_: 1):
        original = getattr(owner, name)

        def counting(*arguments):
            result = original(*arguments)
            counts[what] += size(result, *arguments)
            return result

        monkeypatch.setattr(owner, name, counting)

    count("bytes read", FileCache, "get", lambda data, *_: len(data))
    count("bytes written", FileCache, "put", lambda *call: len(call[-1]))
    count("entries fetched", log.ProvenLog, "_page", lambda *call: call[-1])
    count("entries hashed", log, "continued")
    count("boxes tried", boxes, "open_shielding")
    count("nodes hashed", tree, "poseidon_many", lambda nodes, *_: len(nodes) // 32)
    return counts


async def rescans(viewer, wallet, units: int) -> bool:
    stages = set()
    assert (
        await held(viewer.notes.wallet(wallet, progress=lambda stage, *_: stages.add(stage)))
        == units
    )
    return SCANNING in stages


@pytest.mark.long
async def test_a_start_and_a_payment_cost_the_same_at_ten_times_the_age(
    net, viewer, payee, monkeypatch
):
    monkeypatch.setattr(log, "PAGE_ENTRIES", PAGE_ENTRIES)
    monkeypatch.setattr(scanning, "SAVED_BYTES_MIN", 2_048)  # or the padding would hide growth
    costs = []
    for age in (YOUNG_ENTRIES, 10 * YOUNG_ENTRIES):
        wallet = net.owner(10)
        while net.entries < age:
            net.owner(*[1] * min(PAGE_ENTRIES, age - net.entries))
        await viewer.notes.wallet(wallet).balances()
        net.owner(1, 1, 1, 1)
        with monkeypatch.context() as patched:
            costs.append(count_work(patched))
            await viewer.notes.wallet(wallet).pay("USD", "1", payee.address)
    young, old = costs
    assert old.pop("nodes hashed") <= young.pop("nodes hashed") + 2  # by the leaves' alignment
    assert old == pytest.approx(young, rel=0.01)
    assert (old["entries fetched"], old["boxes tried"]) == (5, 4)


async def test_a_file_of_another_release_costs_one_scan(net, viewer, monkeypatch):
    wallet = net.owner(5)
    with monkeypatch.context() as patched:
        patched.setattr(scanning, "_SAVING", "saved wallet/3")
        await viewer.notes.wallet(wallet).balances()
    assert [await rescans(viewer, wallet, 5 * USD) for _ in range(2)] == [True, False]


async def test_a_program_that_another_overtakes_does_not_scan_again(net, viewer, monkeypatch):
    wallet, catch_up = net.owner(5), log.ProvenLog.catch_up
    await viewer.notes.wallet(wallet).balances()

    async def overtaken(pool):
        view = await catch_up(pool)
        monkeypatch.setattr(log.ProvenLog, "catch_up", catch_up)
        net.owner(1)
        await viewer.notes.wallet(wallet).balances()
        return view

    monkeypatch.setattr(log.ProvenLog, "catch_up", overtaken)
    assert not await rescans(viewer, wallet, 5 * USD)
