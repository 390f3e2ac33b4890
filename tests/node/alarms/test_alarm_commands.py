"""Operators review an alarm, and confirm or decline it, while no node runs."""

import json
from functools import partial
from pathlib import Path

import pytest
import trio
from msgspec.structs import replace

from outcry.cli.operating.alarms import review, submission
from outcry.client import Wallet
from outcry.node.genesis.document import save_genesis
from outcry.primitives.evm.anchors import data_hash
from outcry.primitives.evm.guard import SAME_TREE, Terms
from outcry.settlement import PublishedWithdrawal, dev_key, publication
from outcry.settlement.faults import (
    NoGuard,
    NotInTree,
    RollupNotOpen,
    VoteDataMissing,
    VoteFileInvalid,
)
from tests.cli.conftest import outcry as outcry
from tests.client.single_node import GAS_WEI
from tests.node.alarms.scene import FORGED
from tests.node.signing_house import CHANGES, GENESIS
from tests.settlement.guard.bench import WINDOW_S

pytestmark = pytest.mark.long


class Desk:
    """Runs `outcry settlement` with the wallets `w0` to `w3` of operators, and with `stranger`."""

    def __init__(self, scene, outcry):
        self.scene, self.outcry = scene, outcry
        self.watchers = scene.watchers(1, 1)
        trio.run(self.watchers[0].dog.look)
        self.operators = scene.validators.operators[:4]
        scene.deployer.send_gas([self.operators[3].address], GAS_WEI)
        secrets = {f"w{place}": key.secret for place, key in enumerate(self.operators)}
        for name, secret in (secrets | {"stranger": dev_key(2)}).items():
            Wallet(secret, secret).save(name, "secret", light=True)

    def __call__(self, line):
        line = line.replace("NODE", f"--config {self.watchers[0].path}")
        line = line.replace("CHAIN", f"--evm {self.scene.url} --vault {self.scene.vault.vault}")
        return self.outcry("settlement", *line.split())

    def json(self, line):
        done = self(f"{line} --json")
        assert done.out, done.err
        return json.loads(done.out)

    def commit(self, *numbers, **changed):
        trio.run(partial(self.scene.commit, *numbers, **changed))


@pytest.fixture
def desk(scene, outcry):
    return Desk(scene, outcry)


def test_operators_see_a_theft_and_end_the_exchange_from_cold_wallets(desk, monkeypatch):
    monkeypatch.setattr(submission, "PART_ITEMS_MAX", 2)
    loot = [PublishedWithdrawal(b"\x66" * 20, 0, 100)]
    parts, root = publication.parts(loot, CHANGES), publication.withdrawal_tree(1, loot).root
    terms = Terms(SAME_TREE, {200: 5}).encode()
    desk.commit(1, parts=parts, withdrawal_root=root, data_hash=data_hash(parts), terms=terms)
    trio.run(desk.scene.watch, desk.watchers)
    [alarm] = desk.json("alarms NODE")["alarms"]
    assert (alarm["verdict"], alarm["is_extended"], alarm["alarm_stake"]) == ("differs", True, 12)
    assert [one["what"] for one in alarm["differences"]] == [
        *("withdrawal_root", "data_hash", "allowance of token 200"),
        "withdrawal of token 0 to 0x" + "66" * 20,
    ]
    assert desk.json("confirm 1 NODE --wallet w3 --yes")["disputed"] == 0
    shown = desk("alarms NODE --number 1 --output request").out
    assert "confirmed  20.0%" in shown
    for place in range(4):
        done = desk(f"confirm 1 --request request --wallet w{place} --output s{place} --yes")
        assert "ENDS FOR GOOD" in done.err
        assert shown.split()[-1] in done.err, "the fingerprint"
    Path("bad").write_text(
        Path("s0").read_text().replace(desk.operators[0].address.hex(), "1" * 40)
    )
    Path("cut").write_text(Path("s0").read_text()[:99])
    result = desk.json("submit request cut absent . s0 bad s1 s2 s3 CHAIN --wallet stranger")
    assert (len(result["sent"]), result["disputed"]) == (2, 1)
    assert [*result["refused"]] == ["request", "cut", "absent", ".", "bad"]
    assert RollupNotOpen.code in desk("decline 1 NODE").err
    assert desk("alarms NODE").out.startswith("the exchange has ended")
    assert "block 1, not 2" in desk("confirm 2 --request request --output other").err


def test_an_unsigned_confirmation_counts_only_from_the_operator_itself(desk):
    desk.commit(1, **FORGED)
    key = desk.operators[3]
    call = desk.json(f"confirm 1 NODE --unsigned --operator 0x{key.address.hex()}")["transaction"]
    Path("bait").write_text(json.dumps(call))
    assert "unsigned" in desk.json("submit bait CHAIN --wallet w3")["refused"]["bait"]
    data, to = (bytes.fromhex(call[name][2:]) for name in ("data", "to"))
    trio.run(desk.scene.connect(key.secret).send, data, to)
    assert desk.json("alarms NODE")["alarms"][0]["confirmed_stake"] == 20


def test_a_false_alarm_comes_with_a_warning_and_can_be_declined(desk):
    desk.commit(1)
    assert desk.json("alarms NODE")["alarms"] == []
    assert desk.json("raise-alarm 1 NODE --wallet w3 --yes")["sent"]
    asked = desk("confirm 1 NODE --wallet w3")
    assert (asked.code, "THE SAME" in asked.err) == (2, True)
    assert desk.json("decline 1 NODE")["verdict"] == "same"
    trio.run(desk.scene.watch, desk.watchers)
    assert [one.dog.view.undecided_rollup for one in desk.watchers] == [0, 1]


def test_data_that_is_garbage_or_huge_is_named_as_such(desk, monkeypatch):
    monkeypatch.setattr(review, "PARTS_ITEMS_MAX", 2)
    cases = {"cannot be read": [b"\xff"], "more than 2 parts": [b"\0"] * 3, "other": [b"\0"] * 2}
    for number, (remark, parts) in enumerate(cases.items(), 1):
        desk.commit(number, parts=parts, data_hash=data_hash(parts), withdrawal_root=b"?" * 32)
        [alarm] = desk.json(f"alarms NODE --number {number}")["alarms"]
        assert remark in alarm["remarks"][0]
        assert alarm["differences"]


def test_an_operator_whose_node_was_left_behind_can_confirm(desk):
    desk.commit(1, 2)
    trio.run(desk.scene.skip, WINDOW_S)
    desk.commit(3, **FORGED)
    assert desk.json("confirm 3 NODE --wallet w3 --yes").get("sent")


def test_a_block_from_the_future_is_named_as_such(desk):
    desk.watchers[0].compute(2, time_ms=2**42)
    desk.commit(1, 2)
    [alarm] = desk.json("alarms NODE")["alarms"]
    assert (alarm["number"], alarm["verdict"]) == (2, "differs")
    assert "future" in alarm["remarks"][0]


def test_a_vote_that_cannot_count_is_refused_with_its_reason(desk):
    desk.commit(1, 2, **FORGED)
    assert NotInTree.code in desk("confirm 1 NODE --wallet stranger --yes").err
    assert VoteDataMissing.code in desk("confirm 2 NODE --wallet w0 --yes").err
    assert VoteFileInvalid.code in desk("confirm 1 --request w0 --output signed").err
    assert "exists" in desk("confirm 1 NODE --wallet w0 --output w0 --yes").err
    unguarded = replace(GENESIS, exchange=replace(GENESIS.exchange, vault_version=2))
    save_genesis(desk.watchers[0].path.parent / "genesis.json", unguarded)
    assert NoGuard.code in desk("alarms NODE").err
