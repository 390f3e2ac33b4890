"""Operators are warned of a protocol version with a known theft."""

import httpx
import pytest
from msgspec.structs import replace

from outcry.cli.doctor.known_faults import check_first_version, check_stored_version, check_version
from outcry.client import Wallet
from outcry.exchange.protocol import NEWEST, VERSIONS
from outcry.node.config import load_config
from outcry.primitives.protocol_versions import KNOWN_FAULTS, known_faults
from outcry.testing import local_node
from tests.genesis import make_genesis

THEFT = KNOWN_FAULTS[0].effect
DAY_S = 86_400


def test_each_fault_ends_with_a_version_that_needs_no_notice():
    assert all(VERSIONS[fault.fixed_in - 1].is_fix for fault in KNOWN_FAULTS)


@pytest.mark.parametrize(
    ("version", "is_warned"), [(1, True), (2, True), (5, True), (7, True), (NEWEST, False)]
)
def test_a_network_is_warned_until_it_has_passed_all_unsafe_versions(version, is_warned):
    genesis = replace(make_genesis(), version=version)
    assert (check_first_version(genesis).state == "warn") == is_warned
    assert bool([*check_version(version)]) == is_warned


@pytest.mark.parametrize(("version", "faults"), [(5, len(known_faults(5))), (NEWEST, 0)])
def test_the_node_warns_only_of_an_unsafe_version(version, faults):
    wallet = Wallet.create()
    with local_node(version=version) as node, httpx.Client(trust_env=False) as http:
        node.deposit(wallet.address, USD=100)
        metrics = http.get(f"{node.url}/metrics").text
        assert f"\noutcry_ledger_protocol_known_faults {faults}" in metrics
        texts = [node.log.read_text(), http.get(f"{node.url}/v1/status").text]
    assert [text.count(THEFT) for text in texts] == [min(faults, 1)] * len(texts)


@pytest.mark.exhaustive
@pytest.mark.essential
@pytest.mark.parametrize(("epochs", "findings"), [(0, 1), (6, 0)])
def test_a_stopped_node_is_judged_by_its_newest_block(tmp_path, epochs, findings):
    with local_node(tmp_path, version=5) as node:
        for _ in range(epochs):
            node.advance(DAY_S, step=DAY_S / 4)
    config = load_config(node.log.with_name("config.toml"))
    assert len([*check_stored_version(config, node.genesis)]) == findings
