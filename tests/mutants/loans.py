"""Mistakes in the rules of loans.

loan-story       a test of `tests.exchange.loans` that tells what the guard is for
loan-invariants  one of the invariants in `tests.exchange.loans.history`, in random days

Those that the statements could have are in `tests.privacy.statements`, and the vault's in
`tests.settlement.planted_pool`.
"""

from dataclasses import dataclass
from functools import partial

from outcry.features.loans.lib.keeper import Keeper
from outcry.features.loans.lib.sealing import open_position
from outcry.features.loans.rules.deals import Deals
from outcry.features.loans.rules.lenders import Lenders
from outcry.features.loans.rules.quotes import Quotes
from outcry.features.loans.rules.rounds import Rounds
from outcry.features.loans.rules.sale import Sale
from outcry.features.loans.rules.watch import Watch, WatchKey
from outcry.features.loans.types.actions import Deal, HandKey
from outcry.features.notes.rules import Notes
from outcry.features.notes.rules.verifying import Verifier
from outcry.primitives.notes.claims import round_context
from outcry.primitives.notes.entries import hidden_by, nullifiers_of
from tests.exchange.loan_world import LoanWorld
from tests.exchange.loans import attacks
from tests.exchange.loans import test_lenders as lenders
from tests.exchange.loans import test_missing_price as missing
from tests.exchange.loans import test_positions as positions
from tests.exchange.loans import test_rounds as rounds
from tests.exchange.loans import test_sale as sale
from tests.exchange.loans import test_watch as watch
from tests.exchange.loans.history import play
from tests.mutants import notes
from tests.mutants.engines import Finding
from tests.mutants.perpetuals import rewritten
from tests.mutants.registry import Mutant


class _Calm:
    kind = "loans"

    def calm(self) -> Finding | None:
        """The network has loans, and nobody lends."""
        LoanWorld().tick()
        return None


@dataclass(frozen=True)
class Story(_Calm, notes.Story):
    """One test, with these arguments."""

    arguments: tuple = ()

    def run(self) -> Finding | None:
        return self._found("loan-story", partial(self.test, *self.arguments))


@dataclass(frozen=True)
class Days(_Calm, notes.Days):
    """The random history of a seed."""

    def run(self) -> Finding | None:
        return self._found("loan-invariants", lambda: play(self.seed))


def attack(which):
    return Story(rounds.assert_refused, arguments=(which,))


STORIES = [  # name, the mistake, the test, and what is changed
    ("loan-a-unit-more", "Borrowers get a unit too much.",
     Story(positions.test_a_loan_is_never_more_than_its_debt_and_never_much_less),
     (Deals._check_loan, "change.lent <= due", "change.lent <= due + 1")),
    ("loan-without-limit", "A borrower chooses the limit.",
     Story(positions.test_a_proof_counts_on_no_better_limit_or_price_than_the_true_ones),
     (Deals._check_cover, "change.limit < limit or ", "")),
    ("loan-at-own-prices", "A borrower chooses the prices.",
     Story(positions.test_a_proof_survives_a_small_fall_and_no_large_one),
     (Deals._check_cover, " or is_overpriced", "")),
    ("loan-at-stale-prices", "Loans go on while the oracle is silent.",
     Story(positions.test_without_a_good_price_owners_add_and_repay_and_take_out_only_without_debt),
     (Deals._check_cover, "quotes.backing", "[True, True]")),
    ("crumbs-dodge-rounds", "A weak position stays ahead of each round by adding a unit.",
     Story(positions.test_a_weak_position_cannot_dodge_a_round_by_a_small_change),
     (Deals._check_cover, "change.limit < limit", "change.limit < limit * (not change.is_relief)")),
    ("ether-as-bitcoin", "A cheap token is pledged in the slot of a dear one.",
     Story(positions.test_a_token_is_pledged_in_its_own_slot_only),
     (Deals._check_change, "change.slot != self._terms.slot_of(deal.token)", "False")),
    ("deed-unbound", "A carrier puts its own position in place of the owner's.",
     Story(positions.test_a_proof_is_bound_to_its_deed),
     (Deal.claim, "operation_context(payment.context, operation)", "payment.context")),
    ("changed-position-forgotten", "The notes and the position of a deed can be used again.",
     Story(positions.test_a_position_changes_once),
     (Deals._check, "notes.check_unspent(deal.root, deal.nullifiers)", "")),
    ("run-during-sale", "Lenders leave between a round and its loss.",
     Story(lenders.test_nobody_lends_or_redeems_while_a_sale_runs_or_debts_have_no_price),
     (Deals._is_value_in_doubt, "self._sale.is_on or ", "")),
    ("run-before-round", "Lenders leave with the first good price after a crash.",
     Story(lenders.test_no_lender_leaves_between_a_crash_and_its_round_or_between_two_sales),
     (Deals.note_doubt, " + CALM_MS", "")),
    ("loans-make-room", "A forger gets around the daily limit by lending and borrowing.",
     Story(lenders.test_lending_and_borrowing_make_no_room_in_the_daily_limit),
     (Notes._held, "self.publisher.held()", "self.log.hidden")),
    ("covered-position-taken", "Only the first proof of a round is checked, or none.",
     attack(attacks.a_healthy_position),
     (Verifier.verify, "in case.checks", "in case.checks[1:]")),
    ("position-need-not-exist", "A round may speak of a tree that its finder has filled.",
     attack(attacks.a_position_in_a_tree_of_ones_own),
     (Rounds._check, "check_unspent(round_.root,", "check_unspent(notes.log.root,")),
    ("round-at-own-prices", "A finder chooses the prices.",
     attack(attacks.a_healthy_position_at_a_price_of_ones_own),
     (Quotes.check_recent, "quote not in self.recent", "False")),
    ("proofs-of-others-count", "Anybody can send a finder's proofs, and have the reward.",
     attack(attacks.the_proofs_of_another_finder),
     (round_context, "network, liquidator))", "network))")),
    ("sums-not-opened", "A round's sums need not be those of its proofs.",
     attack(attacks.sums_that_leave_out_a_unit),
     (Rounds._check_sums, "round_.sums != from_word(round_.takings[-1].sums)", "False")),
    ("liquidated-again", "A round's positions are not marked as used.",
     Story(rounds.test_the_first_in_the_sequence_has_a_position_and_the_other_repeats_the_rest),
     (nullifiers_of, "isinstance(entry, Round)", "False")),
    ("round-at-last-price", "A round counts a pledge without a good price at its last one.",
     Story(missing.test_no_round_counts_the_token_below_its_ceiling),
     (Quotes.note, "ceilings.get(slot, price)", "price")),
    ("ceiling-pays-owner", "An owner keeps what a ceiling has overstated.",
     Story(missing.test_no_owner_keeps_pledges_that_a_ceiling_overstates_at_the_lenders_cost),
     (Rounds._check, "self._check_unpriced(round_)", "")),
    ("finders-before-lenders", "Finders are paid although the lenders lose.",
     Story(sale.test_a_loss_is_the_reserves_first_and_then_that_of_all_lenders, arguments=(0, 0)),
     (Sale._settle, "self.proceeds - claim", "self.proceeds")),
    ("reserve-bears-nothing", "A loss passes the reserve by.",
     Story(sale.test_a_loss_is_the_reserves_first_and_then_that_of_all_lenders,
           arguments=(200, 200)),
     (Lenders.settle, "min(self.reserve, up(missing * supply, value))", "0")),
    ("opened-by-a-majority", "Half of the power opens a position.",
     Story(watch.test_a_position_is_opened_once_more_than_two_thirds_can_read_it),
     (Watch.is_quorum, "is_quorum(power,", "is_quorum(power * 4 / 3,")),
    ("opened-with-a-pledge", "Validators vouch for a position that begins with money.",
     Story(watch.test_nobody_vouches_for_a_position_that_is_unreadable_or_not_empty,
           arguments=("pledge",)),
     (open_position, " or first_leaf(from_word(secret)) != opening.leaf", "")),
    ("key-stays-with-leavers", "Who has left reads new positions.",
     Story(watch.test_who_joins_reads_older_positions_and_who_has_left_no_new_ones),
     (WatchKey.knowers, "in self.boxes", "in ()")),
    ("key-follows-any", "Vouchers for a watch key count after another one has come between.",
     Story(watch.test_late_vouchers_adopt_no_key_that_was_to_follow_another),
     (HandKey.name, "before + ", "")),
    ("older-keys-lost", "A new watch key need not open the one before.",
     Story(watch.test_nobody_vouches_for_a_key_that_does_not_open_the_one_before),
     (Keeper._is_sound, "open_key(proposed.older, secret, watch.key.public)", "secret")),
]  # fmt: skip

ACCOUNTING = [  # name, the mistake, and what is changed
    ("redemption-fee-twice", "Lenders pay the fee of a redemption, too.",
     (Deals._do, "proceeds + deal.fee", "proceeds + 2 * deal.fee")),
    ("seized-stays-hidden", "What a round takes stays in the notes.",
     (hidden_by, "(token, -units) for", "(token, 0) for")),
    ("debt-written-off-late", "A liquidated debt is still counted.",
     (Lenders.call_in, "self.owed -= debt", "pass")),
    ("shares-rounded-up", "Who redeems is rounded up, at the cost of those who stay.",
     (Lenders.units_for, "max(1, self.supply)", "max(1, self.supply) + 1")),
]  # fmt: skip

MUTANTS = [
    *(
        Mutant(name, mistake, "own", partial(rewritten, change), story, "loan-story")
        for name, mistake, story, change in STORIES
    ),
    *(
        Mutant(name, mistake, "own", partial(rewritten, change), Days(), "loan-invariants")
        for name, mistake, change in ACCOUNTING
    ),
]
