"""The lies against `Blocks`, its modules and `Verifier`, and those about sharing."""

from outcry.features.states.types.blocks import AuthorizedSlot
from outcry.features.states.types.slots import Slot, Source, Target
from outcry.primitives.bn254.field import ORDER
from tests.features.states.contracts.machines import ALICE, BOB, OPERATOR, Contract
from tests.features.states.contracts.rig import BOND, FUNDS, A, B, C, credit, without_grace
from tests.features.states.contracts.switches import NO_GAIN, gained, lie
from tests.features.states.world import ETH, HOUR, PADDING, USD

# ---- commits


@lie("no operator")
def a_stranger_commits(rig, one):
    rig.blocks.post_bond(1, by=BOB)
    one.build().commit(by=BOB)


@lie("no bond")
def an_operator_risks_nothing(rig, one):
    rig.blocks.withdraw_bond(1)
    one.commit()


@lie("no commits after closing")
def a_commit_holds_up_exits(rig, one):
    rig.states.close(1)
    one.commit()


@lie("other parent")
def a_block_begins_at_a_root_of_its_own(one):
    one.ledger.apply(credit(0, USD, FUNDS).slot)
    one.settle()


@lie("too many blocks not final")
def more_blocks_wait_than_a_proof_can_make_final(rig, one):
    block = one.build()
    for _ in range(rig.blocks.PENDING_MAX() + 1):
        rig.blocks.commit(block.given(), b"")


@lie("time goes back")
def an_order_is_filled_after_a_block_has_ended_it(rig, one):
    one.settle(one.filled(until=rig.evm.now - 1), age_s=1)


@lie("time is ahead")
def an_order_is_filled_early(rig, one):
    one.settle(one.filled(since=rig.evm.now + 1), age_s=-1)


@lie("block too old")
def an_order_is_filled_an_hour_late(rig, one):
    slot = one.filled(until=rig.evm.now)
    rig.wait(HOUR)
    one.settle(slot, age_s=HOUR)


@lie("uneven pieces")
def a_word_is_published_and_not_proved(one):
    one.build(PADDING, PADDING).changed(words=[0, 0, credit(A, USD, 1).slot.word]).commit().prove()


@lie("unknown size")
def no_key_fits_a_block(one):
    one.commit(size=3)


@lie("root is no scalar")
def no_exit_fits_a_final_root(one):
    built = one.build()
    built.changed(ends=[(root + ORDER, digest) for root, digest in built.block.ends])
    built.commit().prove()


# ---- words


@lie("money out of nothing")
def an_order_gets_what_nobody_sold(one):
    one.settle(one.fill(one.order(), 10, 11))


@lie("unknown kind")
def the_fee_is_paid_out_before_the_burning(one):
    taken = AuthorizedSlot(Slot(Source.NOBODY, Target.WALLET, got=10))
    assert one.settle(one.filled(least=0), taken).payouts == [credit(0, USD, 10).slot.word]


@lie("unknown kind (2)")
def readers_of_the_logs_miss_a_second_word(one):
    one.build().changed(words=[Slot(Source.KEY, Target.REKEY).word]).commit()


@lie("not the next entry")
@lie("publish: self._check_entry", "not the next entry")
def a_deposit_is_made_up(one):
    one.settle(AuthorizedSlot(Slot(Source.INBOX, got=FUNDS)))


@lie("publish: found.consumed +=", "not the next entry")
def a_deposit_is_credited_twice(rig, one):
    rig.states.deposit(1, A, ALICE, USD, 10)
    one.settle(*one.inbox() * 2)


@lie("other key")
def the_operator_chooses_the_new_key(rig, one):
    rig.states.rekey(1, A, 7, by=ALICE)
    one.settle(one.inbox()[0]._replace(extra=8))


@lie("order not registered")
@lie("publish: self._check_order", "order not registered")
def a_registered_order_gets_other_terms(rig, one):
    order = one.order()
    rig.states.register_order(*one.registration(order), by=ALICE)
    one.settle(one.registered(order._replace(least=0)))


@lie("payee not paid")
def a_transfer_goes_to_the_operator(one):
    one.settle(one.filled(target=Target.PAYEE, other=B), credit(0, USD, 10))


@lie("no such payee")
def a_transfer_goes_to_the_next_opener_of_an_account(one):
    one.settle(one.filled(target=Target.PAYEE, other=4), credit(4, USD, 10))


@lie("author has not signed")
def another_author_signs(one):
    slot = one.filled(other=C)
    one.settle(slot, runs=[one.run([slot], author=B, signer=BOB)])


@lie("publish: self._check_run", "wrong signature")
@lie("_check_run: signatures.check", "wrong signature")
def an_authors_run_gets_other_amounts(one):
    order = one.order(least=5, other=C)
    one.settle(one.fill(order), runs=[one.run([one.fill(order, 10, 10)])])


@lie("wrong nonce")
@lie("_check_run: self.author_nonces", "wrong nonce")
def a_run_is_used_twice(one):
    slot = one.fill(one.order(other=C), 5, 5)
    for _ in range(2):
        one.settle(slot, runs=[one.run([slot], nonce=1)])


# ---- proofs


@lie("wrong proof")
def the_proof_of_another_block_counts(one):
    proofs = one.build().proofs()
    one.commit(one.filled(least=0)._replace(terms=0)).prove(proofs)


@lie("other claims")
def no_proof_counts(rig, one):
    rig.blocks.prove(*one.commit().place, 1, [], [])


@lie("_prove: self.blocks", "other claims")
def a_block_is_proved_twice(one):
    one.settle().prove()


@lie("holds: seed = ", "wrong proof")
def the_errors_of_two_proofs_cancel(one):
    block = one.commit(one.filled(), PADDING)
    first, second = block.proofs()
    block.prove([first[:6] + second[6:], second[:6] + first[6:]])


@lie("unsound key")
def a_keys_gamma_is_its_delta(rig):
    Contract.deployed(rig.evm, rig.load("Verifier"), 1, 1, [[1] * 22] * 3, b"", [b""] * 3)


@lie("block not final")
def an_unproved_block_pays(one):
    one.commit(one.withdrawal()).claim()


# ---- reverts and bonds


@lie("no such block")
@lie("revert_blocks: self.last", "no such block")
def a_reverted_block_is_proved(one):
    block = one.commit()
    one.revert()
    block.prove()


@lie("block not overdue")
def a_block_is_reverted_a_second_early(rig):
    rig = without_grace(rig)
    rig.one.commit()
    rig.wait(HOUR)
    rig.blocks.revert_blocks(1)


@lie("nothing to revert")
def one_block_costs_two_bonds(rig, one):
    one.commit()
    one.revert()
    rig.blocks.post_bond(1)
    rig.blocks.revert_blocks(1)
    assert rig.blocks.bonds(1, OPERATOR) == 0


@lie("revert_blocks: self.bonds", "no bond")
def a_lost_bond_serves_again(one):
    one.commit()
    one.revert()
    one.commit()


@lie("own block not final")
def a_bond_leaves_before_the_proof(rig, one):
    one.commit()
    rig.blocks.withdraw_bond(1)


@lie("withdraw_bond: self.bonds", NO_GAIN)
def a_bond_is_withdrawn_twice(rig):
    rig.blocks.withdraw_bond(1)
    rig.blocks.withdraw_bond(1)
    gained(rig.xom.balanceOf(rig.blocks.address) < BOND)


@lie("pay_owed: self.owed", NO_GAIN)
def a_reward_is_paid_twice(rig, one):
    one.commit()
    one.revert()
    rig.blocks.pay_owed(BOB)
    rig.blocks.pay_owed(BOB)
    gained(rig.xom.balanceOf(rig.blocks.address) < 2 * BOND - BOND // 10)


# ---- sharing


def consent(rig, *pairs):
    for pair in pairs or [(1, 2), (2, 1)]:
        rig.states.set_sharing(*pair, True)


def give(rig, arrives_as=USD):
    """Ten USD go from the first state to the second."""
    blocks = rig.one.build(rig.one.filled(least=0)), rig.two.build()
    rig.share(*blocks, [(0, (USD, arrives_as), 10)])


@lie("no sharing")
def the_giver_has_not_consented(rig):
    consent(rig, (2, 1))
    give(rig)


@lie("no sharing (2)")
def the_taker_has_not_consented(rig):
    consent(rig, (1, 2))
    give(rig)


@lie("other token")
def dollars_arrive_as_the_coin(rig):
    consent(rig)
    give(rig, ETH)


@lie("not the blocks")
def money_moves_without_blocks(rig):
    consent(rig)
    rig.states.move(1, USD, 2, USD, FUNDS)


@lie("earlier blocks not final")
def only_the_givers_block_is_reverted(rig, one):
    consent(rig)
    one.commit()
    give(rig)
    one.revert()
    assert rig.states.held(1, USD) < FUNDS


@lie("share: found.hash", "no operator")
def the_credential_for_a_block_sends_its_fees_to_another_state(rig, one):
    three = rig.register(rig.deploy("Puppet"))
    consent(rig, (1, 3), (3, 1))
    three.open(ALICE)
    built = three.build(*three.inbox(), three.filled(least=0))
    rig.share(built, one.build(), [(0, (USD, USD), 10)], [built.block.hash(), b""])
