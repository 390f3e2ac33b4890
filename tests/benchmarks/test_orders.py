"""The benchmark of sealed orders at a tiny size, and the rules that keep its mirror honest."""

import tomllib
from dataclasses import replace
from math import inf

import pytest
from msgspec import structs

from benchmarks.orders import run
from benchmarks.orders.etcd import measure_etcd
from benchmarks.orders.load import LOST
from benchmarks.orders.makers import joined_waits_s
from benchmarks.orders.mirror._leaders import REAL, Leaders
from benchmarks.orders.mirror._reports import Reports
from benchmarks.orders.networks import start_of, template_for, with_settings
from benchmarks.orders.run import measure
from benchmarks.orders.scenarios import BASELINE, SCENARIOS
from benchmarks.orders.table import Measured, describe
from benchmarks.support.releases import THIS
from outcry.client.envelopes.joining import JOIN_S
from outcry.consensus import Committee, Genesis, Validator
from outcry.consensus.certificate import sign_vote
from outcry.consensus.report import FIRST_PREVIOUS, sign_link
from outcry.devnet.aged.size import AgedSize
from outcry.node.faults import NetworkBusy
from outcry.primitives.ed25519 import SigningKey
from outcry.primitives.ipfs.cid import cid_of

NETWORK = bytes(32)
KEYS = [SigningKey(bytes([place]) * 32) for place in range(4)]
TINY = {"rate": 10, "accounts": 5, "validators": 4}


@pytest.fixture
def light_warm_up(monkeypatch):
    monkeypatch.setattr(run, "WARM_UP_ENVELOPES", TINY["rate"])


@pytest.mark.cluster
@pytest.mark.usefixtures("light_warm_up")
@pytest.mark.long
def test_a_validator_among_simulated_peers_executes_orders_of_an_earlier_epoch(tmp_path):
    result = measure(replace(SCENARIOS["mirror-100"], seconds=3, **TINY), folder=tmp_path)
    assert (result.failed, result.batch) == ({}, 1)
    assert min(result.mean_ms, result.core_percent, result.machine_percent["load"]) > 0
    assert [row.peer for row in Measured([result]).rows()] == ["aim", ""]
    assert "of 10 orders/s" in "".join(describe(result))


@pytest.mark.cluster
@pytest.mark.usefixtures("light_warm_up")
@pytest.mark.parametrize(
    ("name", "ratio"),
    [("mirror-100", "0.75"), pytest.param("five-far", "0.80", marks=pytest.mark.long)],
)
def test_an_aged_network_executes_the_load_within_one_epoch(name, ratio, tmp_path_factory):
    size = AgedSize(accounts=20, orders=45, holders=6, trades=5, idle_blocks=30)
    scenario = replace(SCENARIOS[name], seconds=2, aged=size, is_hourly=True, **TINY)
    folder = tmp_path_factory.getbasetemp() / "networks"
    ours = measure(scenario, folder=folder)
    assert start_of(template_for(scenario, THIS, folder)).height > size.idle_blocks
    assert ours.epochs == 0
    assert set(ours.failed) <= {NetworkBusy.code}

    theirs = structs.replace(ours, release=BASELINE, is_aged=False, p99_ms=2 * ours.p99_ms)
    _, mean, p99 = Measured([ours, theirs]).rows()
    assert (mean.peer, mean.ratio) == (f"{BASELINE} (aim: {ratio})", 1)
    assert (p99.peer, p99.ratio) == (BASELINE, 0.5)
    assert p99.name.startswith(f"{name}, aged: p99")


@pytest.mark.cluster
@pytest.mark.parametrize("name", ["mirror-most", "makers-sdk", "five-far"])
def test_no_order_is_lost_over_the_end_of_an_epoch(name, tmp_path_factory):
    result = measure(SCENARIOS[name], folder=tmp_path_factory.getbasetemp() / "networks")
    assert min(result.epochs, result.executed) > 0
    assert LOST not in result.failed


@pytest.mark.cluster
@pytest.mark.extras("etcd")
def test_five_members_of_etcd_take_writes():
    assert measure_etcd(2, load="s").per_second > 0


def test_a_simulated_leader_takes_as_long_as_the_real_one_last_did():
    committee = Committee(NETWORK, 1, [Validator(key.public, 1) for key in KEYS])
    leaders = Leaders(Genesis(cid_of(b""), 0, committee), KEYS)
    leaders.take([], 0)
    delays = []
    for now_s in range(0, 120, 10):
        delays.append(leaders.due_s - now_s)
        block = leaders.propose()  # also for the real validator, which takes 7 s
        leaders.take([block], now_s + 7)
        said = NETWORK, 1, block.round, block.cid
        leaders.take([sign_vote(key, *said, place) for place, key in enumerate(KEYS)], now_s + 8)
        assert leaders.due_s == inf  # nothing is to be ordered
        leaders.take([leaders.propose().qc], now_s + 10)
    assert set(delays[delays.index(inf) :]) == {7, inf}


def test_peers_report_what_the_real_validator_took_only_once_they_can_have_checked_it():
    own, pushed = b"o" * 32, b"p" * 32
    reports = Reports(NETWORK, {1: KEYS[1]})
    reports.entered([pushed], 1, -inf)
    real = sign_link(KEYS[REAL], NETWORK, 1, REAL, 1, FIRST_PREVIOUS, [own, pushed], 0, b"")
    assert [link.items for link in reports.follow(real, 0)] == [[pushed]]
    reports.entered([own], REAL, 2)
    assert [link.items for link in reports.follow(structs.replace(real, items=[]), 1)] == [[]]
    assert reports.catch_up(1) == []
    assert [link.items for link in reports.catch_up(2)] == [[own]]


def test_prepared_envelopes_hold_what_the_sdk_joins():
    makers = SCENARIOS["makers"]
    waits_s = joined_waits_s(makers)
    assert len(waits_s) == round(JOIN_S * makers.rate / makers.accounts)
    assert JOIN_S / 2 < max(waits_s) <= JOIN_S
    assert joined_waits_s(replace(makers, batch=20)) == [0] * 20


def test_settings_go_into_present_and_new_sections():
    config = with_settings("[node]\na = 1\n[api]\nb = 2\n", ["node.c=3", "api.b=5", "timing.d=4"])
    assert tomllib.loads(config) == {"node": {"a": 1, "c": 3}, "api": {"b": 5}, "timing": {"d": 4}}
