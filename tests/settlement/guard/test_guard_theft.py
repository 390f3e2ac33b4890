"""All voters sign a theft, and the other validators stop it."""

import pytest
from msgspec.structs import replace

from outcry.primitives.evm.guard import Terms
from outcry.primitives.evm.pool_commitment import WITHOUT_NOTES, LaterToken, tokens_hash
from outcry.settlement.pool import open_call, register_call
from tests.settlement.guard.bench import ALLOWANCE, WINDOW_S
from tests.settlement.guard.mistakes import catches
from tests.settlement.guard.rig import (
    ALICE,
    BOB,
    CAROL,
    DAY_S,
    EXTENSION_S,
    GRACE_S,
    HOLDINGS,
    SCALE,
    SENDER,
    THIEF,
    USD,
    WEEK_S,
    ZERO,
    accounts_root,
    refused,
    terms,
    validators,
)

ALL = sum(HOLDINGS.values())


def stop_theft(rig, number):
    """Raise the alarm and confirm it, each in the last second. The thief claims all the time."""
    for vote, wait_s in ((rig.alarm, WINDOW_S - 1), (rig.confirm, EXTENSION_S - WINDOW_S)):
        rig.wait(wait_s)
        for forged in range(number, len(rig.blocks)):
            rig.claim_all(forged)
        vote(number)
    rig.wait(WINDOW_S)


def exits(rig, holders=HOLDINGS):
    for holder in holders:
        rig.exit(holder)
    return [rig.owned(holder) for holder in holders]


@catches("claims.claim", '"not final yet"')
@catches("claims.claim_all", "usage == 0", "False")
@catches("claims._is_early", '"disputed"')
@catches("payments.pay", ".settle(")
@catches("Vault3.drop", "self.stopped")
@catches("Vault3.drop", "disputes.drop")
def test_a_thief_gets_less_than_the_allowance_and_all_holders_share_the_loss(rig):
    forged = rig.commit(*((THIEF, USD, units) for units in (900_000, 2_000, 1_801, 1_000, 1_000)))
    with refused("not final yet"):
        rig.claim(forged)
    stop_theft(rig, forged)
    with refused("disputed"):
        rig.claim(forged)
    assert exits(rig) == [498_000, 298_800, 199_200]
    assert (rig.owned(THIEF), rig.owned(rig.vault.address)) == (4_000, 0)


def test_a_theft_that_no_more_than_a_third_confirms_takes_everything(rig):
    forged = rig.commit((THIEF, USD, ALL))
    rig.alarm(forged)
    rig.confirm(forged, range(10))
    rig.wait(EXTENSION_S)
    rig.claim(forged)
    assert rig.owned(THIEF) == ALL


@catches("Vault3.commit", "accumulator_at[executed]")
def test_a_light_block_that_rests_on_an_invented_entry_is_refused(rig):
    rig.deposit(1)
    count = rig.vault.entry_count()
    true = rig.vault.accumulator_at(count)
    for invented in ((count, b"i" * 32), (count + 1, true)):
        with refused("wrong accumulator"):
            rig.commit(entries=count - 1, terms=Terms(ZERO, {}, *invented).encode())
    rig.commit(entries=count - 1, terms=Terms(ZERO, {}, count, true).encode())


def stop_by_request(rig, **forgery):
    """Thieves leave out their own request, and so can stop the vault just after their block."""
    entry = rig.vault.entry_count()
    rig.vault.request(2, 0, 0)
    rig.wait(WEEK_S + 1)
    rig.vault.announce(entry)
    rig.wait(GRACE_S)
    forged = rig.commit(entries=entry, **forgery)
    rig.vault.stop(entry)
    return forged


@catches("Vault3._check_ended", "check_final")
@catches("disputes.check_final", '"not final yet"')
@catches("Vault3.drop", "_set_last")
def test_a_forged_balance_root_pays_nothing(rig):
    forged = stop_by_request(rig, holdings={THIEF: ALL})
    with refused("not final yet"):
        rig.exit(THIEF)
    stop_theft(rig, forged)
    with refused("wrong proof"):
        rig.exit(THIEF, number=forged)
    assert exits(rig) == list(HOLDINGS.values())


@pytest.mark.long
@catches("Vault3.set_aside", "_check_ended")
@catches("Vault3.set_aside", "_check_annex")
def test_forged_notes_pay_nothing(rig):
    annex = replace(WITHOUT_NOTES, hidden=[ALL])
    forged = stop_by_request(rig, annex=annex)
    opening = SENDER, rig.pool, open_call(annex, accounts_root(HOLDINGS))
    with refused("not final yet"):
        rig.evm.send(*opening)
    stop_theft(rig, forged)
    with refused("wrong annex"):
        rig.evm.send(*opening)
    assert exits(rig) == list(HOLDINGS.values())


@pytest.mark.long
@catches("disputes.check_final", '"disputed"')
@catches("Vault3.register", "purse._named_by[id] = 0")
@catches("Vault3.register", "disputes.is_dropped(purse._named_by[id])", "True")
def test_a_forged_later_token_pays_nothing_and_does_not_block_the_true_one(rig):
    def annex(token):
        return replace(WITHOUT_NOTES, tokens=tokens_hash([token]))

    def register(token):
        call = register_call(annex(token), accounts_root(HOLDINGS), [token], 0)
        rig.evm.send(SENDER, rig.vault.address, call)

    true, alias = LaterToken(2, BOB, 1), LaterToken(2, rig.token.address, ALL * SCALE)
    rig.commit(annex=annex(true), terms=Terms(ZERO, {2: ALLOWANCE}).encode())
    rig.wait(WINDOW_S)
    forged = rig.commit((THIEF, 2, 1), annex=annex(alias))
    register(alias)
    stop_theft(rig, forged)
    with refused("disputed"):
        rig.vault.token(2)
    register(true)
    with refused("registered"):
        register(true)
    assert rig.vault.token(2) == ("0x" + BOB.hex(), 1)
    assert exits(rig) == list(HOLDINGS.values())


@pytest.mark.long
@catches("stakes._tree_at", "tree_age_s", "0")
def test_a_replaced_tree_does_not_silence_the_validators(rig):
    thieves = validators((1,), b"thief")
    forged = rig.commit((THIEF, USD, ALL), terms=terms(tree=thieves.tree.root))
    stop_theft(rig, forged)
    assert exits(rig) == list(HOLDINGS.values())


@pytest.mark.long
@catches("allowances.state", "self._limit(token)", "units")
@catches("allowances._limit", "disputes.is_over(number)", "True")
@catches("allowances._limit", "disputes.is_dropped(number)", "False")
def test_thieves_cannot_raise_the_allowance(rig):
    for _ in range(2):
        rig.commit((THIEF, USD, ALL), terms=terms(2**64 - 1))
    stop_theft(rig, 2)
    assert (rig.owned(THIEF), rig.vault.allowance(4, USD)[0]) == (0, ALLOWANCE)


@pytest.mark.long
def test_a_huge_deposit_raises_no_allowance_and_bears_its_part_of_the_loss(rig):
    rig.deposit(99 * ALL)
    rig.wait(DAY_S)
    stop_theft(rig, rig.commit((THIEF, USD, 2_001), (THIEF, USD, 2_000)))
    rig.vault.refund(2, SENDER, USD, 99 * ALL)
    assert exits(rig) == [499_990, 299_994, 199_996]
    assert (rig.owned(THIEF), rig.owned(rig.vault.address)) == (2_000, 0)


@pytest.mark.long
@catches("allowances.state", "min(self._limit(token), units)", "self._limit(token)")
def test_the_allowance_falls_with_the_block_in_which_a_whale_leaves(rig):
    rest = {BOB: 300_000, CAROL: 200_000}
    true = rig.commit((ALICE, USD, 500_000), holdings=rest, terms=terms(ALLOWANCE // 2))
    forged = rig.commit((THIEF, USD, 2_000), (THIEF, USD, 1_000))
    rig.claim_all(forged)
    rig.alarm(forged)
    rig.wait(WINDOW_S)
    rig.claim(true)
    rig.confirm(forged)
    rig.wait(WINDOW_S)
    assert exits(rig, rest) == [299_400, 199_600]
    assert (rig.owned(ALICE), rig.owned(THIEF)) == (500_000, 1_000)


@pytest.mark.long
@catches("allowances._usage", "disputes.is_over(usage >> BOUNDARY & packed.MASK_32)", "True")
@catches("allowances._usage", "recent << USED", "0")
@catches("allowances._usage", "newest << BOUNDARY", "0")
@catches("allowances._refreshed", "disputes.is_over(usage >> BOUNDARY & packed.MASK_32)", "True")
@catches("allowances.usage_after", "units << USED", "0")
@catches("allowances.usage_after", "units << RECENT", "0")
@catches("allowances.state", "self._usages[token] % 2**LIMIT", "0")
@catches("claims.claim_all", "allowances.spend")
def test_small_parts_in_many_blocks_add_up_to_less_than_the_allowance(rig):
    rig.alarm(rig.commit())
    left = ALLOWANCE
    for _ in range(12):
        parts = [(THIEF, USD, left // 10 + 1)]
        for _ in range(5):
            parts.append((THIEF, USD, left // 10))
            left -= left // 10
        rig.claim_all(rig.commit(*parts, terms=terms(ALLOWANCE)))
        assert rig.owned(THIEF) == ALLOWANCE - left
        rig.wait(2 * WINDOW_S)
    rig.confirm(2)
    assert 0.99 * ALLOWANCE < rig.vault.overpaid(USD) == rig.owned(THIEF) < ALLOWANCE


@pytest.mark.long
@catches("allowances._can_pay", "disputes.is_over(occupant)", "True")
@catches("allowances._can_pay", "occupant == number", "False")
@catches("allowances.usage_after", "self._can_pay(number, token)", "True")
@catches("allowances.allowance", "self._can_pay(number, token)", "True")
@catches("allowances.overpaid", "disputes.is_dropped(paid >> 64)", "True")
@catches("allowances.spend", "max(self._paid[token][number % RING], number << 64)", "number << 64")
def test_a_theft_around_the_ring_of_payments_hides_nothing(rig):
    for _ in range(2):
        rig.claim(rig.commit((ALICE, USD, 1_000)))
    rig.wait(WINDOW_S)
    forged = rig.commit((THIEF, USD, 1), (THIEF, USD, 2))
    rig.claim_all(forged)
    rig.skip_to(forged + 1_023)
    for units in (10, 100, 1_000):
        rig.claim_all(rig.commit((THIEF, USD, units)))
    assert rig.vault.allowance(forged + 1_024, USD)[2] == 0
    rig.confirm(forged)
    assert rig.vault.overpaid(USD) == rig.owned(THIEF) == 1_013
