"""`outcry devnet payments`: real validators and real proofs, and one validator that cheats."""

import json
from collections import Counter

import pytest

from outcry.answers.account_events import ForfeitedView
from outcry.devnet.creation import TOKENS
from outcry.devnet.lab.payments.cheat import EXECUTED
from outcry.devnet.lab.payments.scenario import punished
from tests.devnet.scenarios import says

BOND = ForfeitedView("0x", 0, 0, TOKENS[0].void_bond_units, "proof")


def failed(checks):
    return [check for check in checks if not check.holds]


def test_the_scenario_fails_if_a_wrong_proof_passes_or_costs_less_than_a_bond():
    assert failed(punished(2, Counter(E131=2), [BOND, BOND])) == []
    assert len(failed(punished(2, Counter({"E131": 1, EXECUTED: 1}), [BOND, BOND]))) == 1
    assert len(failed(punished(2, Counter(E131=2), [BOND]))) == 1
    assert len(failed(punished(1, Counter(E131=1), [ForfeitedView("0x", 0, 0, 1, "proof")]))) == 1


@pytest.mark.cluster
async def test_a_new_network_takes_private_payments_and_a_cheat_pays(outcry_cluster, tmp_path):
    file = tmp_path / "payments.json"
    said = await says(outcry_cluster, "payments", "--count", 2, "--wrong", 2, "--json", file)
    assert said.endswith("v3 has paid for its 2 wrong proofs.\n")
    assert sum(json.loads(file.read_text())["carried"].values()) == 2


@pytest.mark.cluster
async def test_only_a_validator_can_be_the_cheat(outcry_cluster):
    assert "E907" in await says(outcry_cluster, "payments", "--cheat", "g0", code=1)
