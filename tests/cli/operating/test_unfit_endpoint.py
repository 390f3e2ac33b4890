"""A node and `outcry doctor` name an EVM endpoint through which the vault cannot be followed."""

import json

import pytest

from outcry.features.parts.cli import CliPart
from outcry.settlement.embedded.rpc import Rpc
from outcry.testing import local_node
from tests.waiting import wait_until

pytestmark = pytest.mark.long


def test_an_endpoint_without_logs_is_reported(outcry, tmp_path, monkeypatch):
    def answer(rpc, body, answer=Rpc.answer):
        if b"topics" not in body:  # the network cannot open without the logs of its first deposits
            body = body.replace(b"eth_getLogs", b"eth_disabled")
        return answer(rpc, body)

    monkeypatch.setattr(Rpc, "answer", answer)
    monkeypatch.setattr(CliPart, "gather", lambda _: [])  # some checks ask price sources
    with local_node(tmp_path / "network", vault=True) as node:
        wait_until(lambda: "endpoint_unfit" in node.log.read_text())
        done = outcry("doctor", "--config", str(node.log.with_name("config.toml")), "--json")

    wanted = f"the EVM endpoint {node.evm} cannot read logs"
    [logged] = [line for line in node.log.read_text().splitlines() if "endpoint_unfit" in line]
    assert json.loads(logged)["code"] == "E697"
    assert wanted in logged
    checks = json.loads(done.out)["checks"]
    assert [one["state"] for one in checks if f"E697: {wanted}" in one["what"]] == ["fail"]
