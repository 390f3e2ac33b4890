"""A sealer keeps its ephemeral key, and never seals one context twice under it."""

import copy
import os
import pickle
import sys
from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace

import pytest

from outcry.primitives.sealing import Sealer, open_sealed
from outcry.primitives.sealing import sealer as module
from tests.primitives.sealing.world import CONTEXT, GROUP, boxes, make_group


def ephemeral(sealer, number, group=GROUP, sender=b"alice"):
    return sealer.seal(b"", number.to_bytes(32), group, sender).ephemeral


def test_contexts_in_any_order_share_a_key_and_open():
    sealer = Sealer()
    keys = {ephemeral(sealer, number, replace(GROUP)) for number in (5, 1, 9)}
    sealed = sealer.seal(b"order", CONTEXT, GROUP, b"alice")
    assert keys == {sealed.ephemeral}
    assert open_sealed(sealed, CONTEXT, GROUP, boxes(sealed, GROUP)).plain == b"order"


def test_a_context_that_comes_again_gets_another_key():
    sealer, numbers = Sealer(), (1, 2, 1, 1, 2, 2)
    assert len({(number, ephemeral(sealer, number)) for number in numbers}) == len(numbers)


def test_a_key_ends_when_it_can_remember_no_more_contexts(monkeypatch):
    monkeypatch.setattr(module, "CONTEXTS_ITEMS_MAX", 2)
    sealer = Sealer()
    first, second, third = (ephemeral(sealer, number) for number in range(3))
    assert first == second != third


@pytest.mark.parametrize(
    "other", [{"sender": b"bob"}, {"group": replace(GROUP, epoch=8)}, {"group": make_group([1])}]
)
def test_another_sender_or_group_gets_another_key(other):
    sealer = Sealer()
    assert ephemeral(sealer, 1) != ephemeral(sealer, 2, **other)


def test_copies_and_pickles_have_no_key():
    sealer = Sealer()
    key = ephemeral(sealer, 1)
    assert key not in {ephemeral(clone(sealer), 2) for clone in (copy.copy, copy.deepcopy)}
    assert pickle.dumps(sealer) == pickle.dumps(Sealer())


def test_a_forked_process_gets_another_key_even_with_the_same_id(monkeypatch):
    sealer, pid = Sealer(), os.getpid()
    monkeypatch.setattr(os, "getpid", lambda: pid)
    key = ephemeral(sealer, 1)
    if (child := os.fork()) == 0:
        try:
            os._exit(ephemeral(sealer, 2) == key)
        finally:
            os._exit(2)
    assert os.waitpid(child, 0)[1] == 0
    assert ephemeral(sealer, 2) == key


def test_a_fork_that_python_is_not_told_of_gets_another_key(monkeypatch):
    sealer = Sealer()
    key = ephemeral(sealer, 1)
    monkeypatch.setattr(os, "getpid", lambda: 0)
    assert ephemeral(sealer, 2) != key


def test_threads_never_seal_one_context_under_one_key():
    sealer, numbers, interval = Sealer(), sorted([*range(25)] * 4), sys.getswitchinterval()
    sys.setswitchinterval(1e-6)
    try:
        with ThreadPoolExecutor(4) as pool:
            used = set(pool.map(lambda number: (number, ephemeral(sealer, number)), numbers))
    finally:
        sys.setswitchinterval(interval)
    assert len(used) == len(numbers)
