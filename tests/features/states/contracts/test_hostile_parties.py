"""Owners, operators, receivers and tokens can neither hold up exits nor take from others."""

from unittest.mock import patch

import pytest

from outcry.features.states.types.blocks import GRACE_BLOCKS, AuthorizedSlot
from outcry.primitives.bn254.field import ORDER
from outcry.privacy.circuit import Untrue
from tests.features.states.contracts.machines import ALICE, BOB, OPERATOR, Refused
from tests.features.states.contracts.rig import FUNDS, A, B, RigBlock, RigState, relay
from tests.features.states.world import DAY, ETH, PADDING, USD

pytestmark = [pytest.mark.long, pytest.mark.xdist_group("state-contracts")]


def test_a_word_plus_the_fields_order_is_refused(rig, one):
    rig.states.deposit(1, A, ALICE, USD, 5)
    for slot in PADDING, one.filled(), *one.inbox():
        for multiple in range(1, 6):
            with pytest.raises(Refused, match="not the next entry"):
                one.build().changed(words=[slot.slot.word + multiple * ORDER]).commit()


@pytest.mark.parametrize(("sold", "got"), [(FUNDS, FUNDS - 1), (FUNDS, FUNDS + 1), (1, 1)])
def test_a_forced_withdrawal_pays_exactly_the_balance(rig, one, sold, got):
    rig.states.force_withdrawal(1, A, USD, by=ALICE)
    with pytest.raises((Refused, Untrue), match=r"not the next entry|takes all"):
        one.settle(AuthorizedSlot(one.inbox()[0].slot._replace(sold=sold, got=got)))


def test_a_proof_holds_in_no_other_state_with_the_same_root(rig, one):
    built = one.build(one.withdrawal())
    twin = RigBlock(rig.two, built.block._replace(domain=rig.two.domain)).commit()
    with pytest.raises(Refused, match="wrong proof"):
        twin.prove(built.proofs())


def test_a_commit_at_the_end_of_an_entrys_grace_period_delays_exits_by_two_hours(rig, one):
    rig.states.force_withdrawal(1, A, USD, by=ALICE)
    call = one.exit_call()
    rig.wait(DAY + 1)
    rig.states.announce(1)
    rig.wait(DAY, GRACE_BLOCKS)
    one.commit(*one.inbox())
    rig.states.close_overdue(1, 6, by=ALICE)
    one.revert()
    rig.states.exit(*call)
    assert rig.states.held(1, USD) == 0


def test_an_operator_contract_that_closes_within_a_commit_starts_no_exits(rig):
    owner = rig.deploy("Puppet")
    rig.states.register_state((owner.address, owner.address, 0, 0), OPERATOR)
    owner.arm(*rig.states.encoded("close", 3))
    RigState(rig, 3).commit()
    with pytest.raises(Refused, match="blocks not final"):
        rig.states.refund(3, 0)


def test_an_operator_contract_cannot_call_back_into_the_blocks(rig):
    operators = rig.deploy("Puppet")
    state = rig.register(operators, tokens=[])
    operators.arm(*rig.blocks.encoded("withdraw_bond", 3))
    with pytest.raises(Refused, match=r"^$"):
        state.commit()


def test_only_the_lock_keeps_a_token_that_calls_back_from_being_counted_twice(rig, one):
    token, deposit = rig.deploy("Puppet"), (1, A, ALICE, 3, 10)
    one.list(token)
    token.arm(*rig.states.encoded("deposit", *deposit))
    with pytest.raises(Refused, match=r"^$"):
        rig.states.deposit(*deposit)
    with patch.object(rig.evm.state, "set_transient_storage"):
        rig.states.deposit(*deposit)
    assert (rig.states.held(1, 3), token.balanceOf(rig.states.address)) == (20, 10)


def test_a_receiver_that_calls_back_holds_up_only_its_own_payout(rig, one):
    owner = rig.deploy("Puppet")
    relay(owner, rig.states, "open", (1, 0, 0, 0))
    rig.states.deposit(1, 4, owner.address, ETH, 10, value=10)
    one.settle(*one.inbox())
    relay(owner, rig.states, "force_withdrawal", (1, 4, ETH))
    block = one.settle(*one.inbox(), one.withdrawal())
    owner.arm(*rig.states.encoded("claim", *block.place, block.payouts, [0]))
    with pytest.raises(Refused):
        block.claim(0)
    block.claim(1)
    assert [rig.states.held(1, USD), rig.states.held(1, ETH)] == [FUNDS - 10, FUNDS + 10]


@pytest.mark.parametrize("mode", [2, 5, 6], ids=["declines", "moves nothing", "takes more"])
def test_a_token_that_cheats_holds_up_no_other_and_its_exit_stays_open(rig, one, mode):
    token = rig.deploy("CrookedToken", 100)
    one.list(token, digits=1)
    rig.states.deposit(1, A, ALICE, 3, 4)
    rig.states.deposit(1, B, BOB, 3, 4)
    token.behave(mode)
    one.settle(*one.inbox())
    rig.states.close(1)
    with pytest.raises(Refused, match="other amount paid"):
        one.exit(A, 3)
    one.exit(A, USD)
    token.behave(0)
    one.exit(A, 3)
    assert token.balanceOf(ALICE) == 40
