"""The driver makes durable what must be, in as few writes as it can."""

from contextlib import asynccontextmanager

import pytest
import trio

from outcry.consensus import Committee, Genesis, Kind, Replica, Timing, Validator, Voice
from outcry.consensus.report import decode_link
from outcry.node.agreement.driver import Driver
from outcry.node.agreement.flush import ENVELOPE_KIND
from outcry.node.faults import ClockStepped
from outcry.primitives import ed25519
from outcry.primitives.ipfs.cid import cid_of
from outcry.storage import Journal
from tests.node.agreement.test_clock import MS, Machine
from tests.node.api.test_refusals import ignore
from tests.waiting import until

NETWORK = b"\7" * 32
SEEN = (b"\1" * 32, b"bytes of it")
PATIENCE_S = 60


class Written:
    """A network that looks into the journal whenever something is sent."""

    def __init__(self, journal):
        self._journal = journal
        self.links = []

    def broadcast(self, kind, payload):
        if kind == Kind.LINK:
            self.links.append((decode_link(payload).items, self._journal.read(ENVELOPE_KIND)))

    def flush(self):
        pass

    def send(self, to, kind, payload):
        pass


@asynccontextmanager
async def running(path, voice=Voice.SPEAKING, clock=None):
    """A driver at work, and its network; the other three validators are silent."""
    keys = [ed25519.SigningKey(bytes([number]) * 32) for number in range(1, 5)]
    committee = Committee(NETWORK, 1, [Validator(key.public, 1) for key in keys])
    genesis = Genesis(cid_of(b"nothing"), 1_000_000, committee, 0)
    replica = Replica(genesis, keys[0], {SEEN[0]}.__contains__, Timing())
    journal = Journal.open(path / "journal.db", keys[0].public, NETWORK)
    network = Written(journal)
    words = dict.fromkeys(("fetch_envelopes", "fetch_chain", "checkpoint", "epoch_started"), ignore)
    driver = Driver(replica, journal, network, clock=clock, **words)
    try:
        async with trio.open_nursery() as nursery:
            nursery.start_soon(driver.run, replica.resume({}, driver.now_ms(), voice))
            yield driver, network
            nursery.cancel_scope.cancel()
    finally:
        journal.close()


async def test_an_envelope_is_durable_when_its_report_leaves(tmp_path):
    async with running(tmp_path) as (driver, network):
        await until(lambda: driver.statistics().flushes)
        driver.envelopes_arrived([SEEN])
        await until(lambda: any(items for items, _ in network.links))
        ((group,),) = [held.values() for items, held in network.links if items]
        assert SEEN[1] in group


@pytest.mark.parametrize("voice", [Voice.SPEAKING, Voice.ASKING])
async def test_a_receipt_waits_for_its_envelope_only(tmp_path, voice):
    async with running(tmp_path, voice) as (driver, _):
        driver.envelopes_arrived([SEEN])
        with trio.fail_after(PATIENCE_S):
            await driver.durable()
        assert driver.statistics().flushes


async def test_an_envelope_that_nobody_promised_costs_no_write_of_its_own(tmp_path):
    async with running(tmp_path, Voice.ASKING) as (driver, _):
        driver.envelopes_arrived([SEEN])
        await until(lambda: driver.statistics().events > 1 and not driver.statistics().inbox)
        assert not driver.statistics().flushes
        driver.envelopes_finished([SEEN[0]])
        with trio.fail_after(PATIENCE_S):
            await driver.durable()


async def report_after_clock_step(path, voice, step_s):
    """Set the machine's clock, and wait until the driver has reported another envelope."""
    machine = Machine()
    async with running(path, voice, machine.clock()) as (driver, network):
        machine.wall += step_s * 1_000 * MS
        driver.envelopes_arrived([SEEN])
        await until(lambda: any(items for items, _ in network.links))
        await until(lambda: driver.statistics().events > 3)
        return driver.now_ms()


async def test_a_validator_keeps_running_after_its_machine_was_suspended(tmp_path):
    assert await report_after_clock_step(tmp_path, Voice.SPEAKING, 23) == 1_023_000


@pytest.mark.parametrize(
    ("voice", "step_s"), [(Voice.SPEAKING, -23), (Voice.ASKING, 23), (Voice.WATCHING, 23)]
)
async def test_a_step_that_invalidates_timers_or_the_watch_ends_the_driver(tmp_path, voice, step_s):
    with pytest.RaisesGroup(ClockStepped):
        await report_after_clock_step(tmp_path, voice, step_s)
