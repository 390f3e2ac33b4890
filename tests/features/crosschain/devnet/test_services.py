"""What keeps the other chains and the solver of a development network from starting."""

from unittest.mock import Mock

import pytest

from outcry.devnet.chains import services
from outcry.devnet.cluster import Cluster
from outcry.devnet.faults import OtherChainsFailed
from outcry.settlement.faults import TransactionReverted
from tests.cli.conftest import outcry  # noqa: F401


def test_without_solanas_runtime_nothing_starts(outcry, tmp_path, monkeypatch):  # noqa: F811
    monkeypatch.setattr(services, "find_spec", lambda _: None)
    done = outcry("devnet", "up", "--chains", "--detach", "--dir", str(tmp_path / "new"))
    assert 'pip install "solders' in done.err
    assert not (tmp_path / "new" / "evm").exists()


def test_a_solver_needs_the_other_chains(outcry_node, monkeypatch):
    monkeypatch.setattr(services, "running_nodes", lambda _: [outcry_node.url])
    with pytest.raises(OtherChainsFailed, match="start chains"):
        services.start_solver(Cluster(outcry_node.log.parents[2]), print)


def test_a_network_whose_vault_has_stopped_goes_on_without_a_solver(tmp_path, monkeypatch):
    monkeypatch.setattr(services, "start_chains", Mock())
    monkeypatch.setattr(services.faucet, "give", Mock(side_effect=TransactionReverted("stopped")))
    said = []
    services.start_all(Mock(layout=Cluster(tmp_path).layout, state=Mock(traders=[])), said.append)
    assert "going on without the solver" in said[-1]
