"""Anybody chooses the contracts that validators try."""

import threading
from contextlib import closing
from types import SimpleNamespace

import trio

from outcry.features.tokens.rules.proposals import Proposal
from outcry.features.tokens.service import trials
from outcry.settlement.access.connection import THREADS_MAX
from outcry.settlement.chain import Chain
from tests.features.tokens.test_rules import PROPOSE


async def test_slow_trials_leave_the_chain_s_threads_to_deposits_and_rollup_blocks(monkeypatch):
    released = threading.Event()
    monkeypatch.setattr(trials, "try_proposed", lambda *_: (released.wait(), ""))
    deployment = SimpleNamespace(chain_id=1, vault="0x" + "11" * 20, block=0, tokens=[])
    with closing(Chain(["http://unused.invalid"], deployment)) as chain:
        async with trio.open_nursery() as nursery:
            for number in range(THREADS_MAX):
                proposal = Proposal(number, bytes(20), PROPOSE, 0, [])
                nursery.start_soon(trials.try_proposal, chain, proposal)
            await trio.testing.wait_all_tasks_blocked()
            taken = chain.statistics().threads
            released.set()
    assert taken == 0
