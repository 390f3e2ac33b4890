"""The operator with a wrong clock, an unsettled chain, and files as people save them."""

import time
from contextlib import closing
from types import SimpleNamespace

import pytest

from outcry.evm.faults import EndpointUnfit
from outcry.exchange.types.actions import Side
from outcry.features.states.operator import faults, operator
from outcry.features.states.operator.store import OperatorStore
from outcry.features.states.operator.terms import read_terms
from outcry.features.states.settlement import upkeep
from outcry.features.states.types.errors import StateOrderInvalid
from outcry.features.states.types.slots import Target
from outcry.settlement.embedded.rpc import Rpc
from outcry.settlement.faults import TransactionRefused
from tests.features.states.operator.rig import STEPS
from tests.features.states.world import HOUR, USD, XOM

pytestmark = pytest.mark.long


def set_clock(patch, now_s):
    patch.setattr(operator, "time", SimpleNamespace(time=lambda: now_s, monotonic=time.monotonic))


def test_no_order_is_filled_before_it_begins_after_the_clock_is_set_back(world, rig, monkeypatch):
    rig.take("build")
    with monkeypatch.context() as patch:
        set_clock(patch, ahead_s := rig.operator.now_s() + 200)
        rig.place(world.bob, Side.SELL, 1, since=ahead_s)
    rig.restart()
    taker = rig.place(world.alice, Side.BUY, 1)
    rig.take("build")
    assert rig.view(taker).state == "matched"


@pytest.mark.endpoint(empty_block_s=None)
def test_a_payee_is_paid_only_once_its_account_is_confirmed(world, rig):
    rig.restart(confirmations=1)
    payee = world.open(world.carol)
    order = world.order(world.alice, USD, USD, 15, 10, target=Target.PAYEE, other=payee)
    rig.take("follow")
    with pytest.raises(StateOrderInvalid):
        rig.send(world.alice, order)
    world.advance()
    rig.take("follow")
    rig.send(world.alice, order)


def test_a_false_block_leaves_no_balance_if_one_with_its_root_replaces_it(world, rig):
    carol = world.carol
    world.send(world.state.set_operator(carol.address, is_listed=True))
    carol.send(carol.state.post_bond())
    entries = world.inbox()[:2]
    carol.send(carol.state.commit(world.build(entries).block._replace(words=[0, 0], extras=[])))
    rig.take("follow")
    world.advance(HOUR + 1)
    carol.send(carol.state.revert_blocks())
    carol.send(carol.state.post_bond())
    built = world.build(entries)
    carol.send(carol.state.commit(built.block))
    world.prove(built)
    rig.take(*STEPS)
    assert world.state.final() == 2


@pytest.mark.parametrize("encoding", ["utf-8-sig", "utf-16"])
def test_terms_are_read_as_editors_save_them(tmp_path, encoding):
    path = tmp_path / "terms.toml"
    path.write_text("markets = []\r\nfee_units = [5]\r\n", encoding)
    assert read_terms(path, 1).fee_units == (5,)
    path.write_text("markets = []\r\nfee_units = [0.5]\r\n", encoding)
    with pytest.raises(faults.OperatorTermsInvalid, match="fee_units"):
        read_terms(path, 1)


def test_a_payout_that_runs_out_of_gas_holds_up_no_other(world, rig, monkeypatch):
    alice, bob, sender = world.alice, world.bob, world.chain.sender
    for party, token in (bob, XOM), (alice, USD):
        rig.send(party, world.order(party, token, token, 15, 10, target=Target.WALLET))
    rig.take(*STEPS[:-1])
    payouts, estimate = rig.operator.history.blocks[0].payouts, sender.estimate
    with_bobs = [world.state.claim(1, payouts, [*range(n + 1)]).data for n in range(len(payouts))]

    def as_geth(call):
        if call.data in with_bobs:
            raise TransactionRefused("gas required exceeds allowance (16777216)")
        return estimate(call)

    monkeypatch.setattr(sender, "estimate", as_geth)
    rig.take("claim")
    assert world.state.unpaid(1, payouts) == [0]


def test_payouts_that_fail_only_when_they_are_mined_cost_one_transaction(world, rig, monkeypatch):
    for party, token in (world.bob, XOM), (world.alice, USD):
        rig.send(party, world.order(party, token, token, 15, 10, target=Target.WALLET))
    rig.take(*STEPS[:-1])
    before = world.chain.sender.sent
    monkeypatch.setattr(world.chain, "gas_of", lambda _: 40_000)  # as a receiver can feign
    upkeep.StateUpkeep(world.state).claim(1, rig.operator.history.blocks[0].payouts)
    assert world.chain.sender.sent == before + 1


def test_a_second_operator_of_a_folder_is_told_of_the_first(tmp_path):
    path = tmp_path / "operator.db"
    with (
        closing(OperatorStore(path, b"")),
        pytest.raises(faults.OperatorDataUnusable, match="stop"),
    ):
        OperatorStore(path, b"")


def test_an_operator_does_not_start_with_an_endpoint_that_gives_no_logs(rig, monkeypatch):
    def answer(rpc, body, answer=Rpc.answer):
        return answer(rpc, body.replace(b"eth_getLogs", b"eth_disabled"))

    monkeypatch.setattr(Rpc, "answer", answer)
    with pytest.raises(EndpointUnfit, match=r"127\.0\.0\.1:\d+ cannot read logs"):
        rig.restart()
