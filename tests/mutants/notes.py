"""Mistakes in the rules of private notes.

note-story       a test of `tests.exchange.notes` that tells what the guard is for
note-invariants  one of the invariants in `tests.exchange.notes.history`, in random days
"""

from collections.abc import Callable
from dataclasses import dataclass
from functools import partial

from outcry.exchange.money.daily_limits import Day
from outcry.exchange.money.rollups import Rollups
from outcry.exchange.money.void_bonds import VoidBonds
from outcry.exchange.types.faults import StateCorrupt
from outcry.features.notes.rules import Notes
from outcry.features.notes.rules.feature import check_form, check_scalars
from outcry.features.notes.rules.limits import Rate
from outcry.features.notes.rules.proofs import Check
from outcry.features.notes.rules.publishing import Publisher
from outcry.features.notes.rules.verifying import Verifier
from outcry.features.notes.types.actions import Spend
from outcry.primitives.notes.entries import nullifiers_of
from tests.exchange.notes import test_keeping as keeping
from tests.exchange.notes import test_limits as limits
from tests.exchange.notes import test_payments as payments
from tests.exchange.notes import test_proofs as proofs
from tests.exchange.notes.history import play
from tests.exchange.pool_world import PoolWorld
from tests.mutants.engines import BySeed, Finding
from tests.mutants.perpetuals import rewritten
from tests.mutants.registry import Mutant


class _Calm:
    kind = "notes"

    def calm(self) -> Finding | None:
        """The pool is open, and stays empty."""
        PoolWorld().cut()
        return None

    def _found(self, check: str, work: Callable[[], object]) -> Finding | None:
        try:
            work()
        except (AssertionError, StateCorrupt, ValueError) as error:
            return Finding(check, f"{type(error).__name__}: {error}".partition("\n")[0][:200])
        return None


@dataclass(frozen=True)
class Story(_Calm, BySeed):
    """One test."""

    test: Callable[[], None]
    seed: int = 0

    @property
    def place(self) -> str:
        return self.test.__module__.rpartition(".")[2]

    def run(self) -> Finding | None:
        return self._found("note-story", self.test)


@dataclass(frozen=True)
class Days(_Calm, BySeed):
    """The random history of a seed."""

    seed: int = 0

    def run(self) -> Finding | None:
        return self._found("note-invariants", lambda: play(self.seed))


STORIES = [  # name, the mistake, the test, and what is changed
    ("nullifier-plus-order", "A nullifier is new again with the order of the field added.",
     payments.test_no_hash_has_a_second_spelling,
     (check_scalars, "not all(map(is_scalar, words))", "False")),
    ("one-note-as-both", "One note is both of a payment.",
     payments.test_the_nullifiers_of_one_payment_differ,
     (Notes.check_unspent, "len(set(nullifiers)) < len(nullifiers) or ", "")),
    ("position-spent-twice", "Only the nullifiers of notes are looked up.",
     payments.test_each_nullifier_is_taken_once,
     (Notes.check_unspent, "in nullifiers)", "in nullifiers[:2])")),
    ("position-burnt", "A payment that makes nothing ends a position, with its debt.",
     payments.test_a_payment_that_makes_nothing_cannot_end_a_position,
     (nullifiers_of, "nullifiers[:2]", "nullifiers")),
    ("any-tree", "A proof may speak of a tree that its maker has filled.",
     payments.test_a_tree_of_ones_own_is_refused,
     (Notes.check_unspent, "root not in self._roots", "False")),
    ("newest-root-only", "A proof that comes through the vault is too late.",
     payments.test_a_root_holds_for_ever,
     (Notes.check_unspent, "not in self._roots", "!= self.log.root")),
    ("proof-for-ever", "A proof can be brought after its owner has given it up.",
     payments.test_a_proof_holds_up_to_its_last_height,
     (check_form, "spend.last_valid < height", "False")),
    ("fee-beyond-out", "A fee may be more than the notes have lost.",
     payments.test_the_fee_covers_that_of_the_network_and_is_part_of_what_becomes_public,
     (Notes._check_spend, "spend.fee <= spend.out", "spend.fee")),
    ("full-tree-locks", "A full tree lets nothing out.",
     payments.test_a_full_tree_takes_no_notes_and_lets_whole_ones_out,
     (Notes._check_spend, "spend.box != NO_NOTES", "True")),
    ("carrier-unbound", "Anybody can take a proof and its fee from its carrier.",
     proofs.test_a_proof_is_bound_to_all_that_is_public_and_to_its_carrier,
     (Spend.claim, "network, carrier, *bound", "network, b'', *bound")),
    ("recipient-unbound", "A carrier can name another recipient.",
     proofs.test_a_proof_is_bound_to_all_that_is_public_and_to_its_carrier,
     (Spend.claim, "= self.recipient,", "= b'',")),
    ("no-verdict-is-consent", "A proof holds unless a worker has said otherwise.",
     proofs.test_a_block_does_the_same_with_verdicts_and_without,
     (Check.holds, "verdicts.get(self.name)", "verdicts.get(self.name, True)")),
    ("wrong-proofs-free", "A wrong proof costs nothing.",
     proofs.test_a_wrong_proof_costs_its_carrier_a_bond_and_nothing_else_happens,
     (Verifier.verify, "context.the(VoidBonds).charge", "")),
    ("proofs-on-credit", "Who has no bond left has proofs checked.",
     proofs.test_no_proof_is_checked_for_who_cannot_pay_for_a_wrong_one,
     (VoidBonds.has_bond, "not self._units", "True")),
    ("pool-overdrawn", "The network's fee is taken from an empty pool.",
     limits.test_a_forged_proof_takes_no_more_than_the_pool_holds,
     (Notes.check_hidden, "units > self.log.hidden[token]", "False")),
    ("limit-without-carriers", "A forger takes the pool out as a carrier's fee.",
     limits.test_payments_go_on_at_the_limit_but_no_carrier_takes_more_than_the_network,
     (Notes.check_leaving, "exempt(fee, self.network_fee(token))", "fee")),
    ("midnight-decides", "A shielding over midnight takes all room of the day.",
     limits.test_who_shields_over_midnight_cannot_keep_the_others_in,
     (Day.next, "number == self.number + 1", "False")),
    ("rate-saved-for-ever", "A quiet day buys a block with a day's proofs.",
     limits.test_a_rate_saves_up_two_seconds_and_loses_nothing_to_short_blocks,
     (Rate.room, "min(time_ms - self.used_ms, SAVED_MS_MAX)", "(time_ms - self.used_ms)")),
    ("flood-ends-exchange", "The log grows however far the vault is behind with its rollup blocks.",
     limits.test_the_log_grows_no_faster_than_the_chain_takes_it,
     (Publisher._lacking, "if number > settled", "if False")),
    ("log-published-again", "Each rollup block publishes the whole log.",
     keeping.test_each_entry_is_published_once_and_the_annex_every_time,
     (Publisher.publish, "[self.published :]", "[:]")),
    ("annex-only-with-news", "A rollup block without new entries has no annex.",
     keeping.test_each_entry_is_published_once_and_the_annex_every_time,
     (Rollups._publish_commitment, "self.commitment is None", "not entries")),
    ("day-begins-with-restart", "A snapshot forgets what has left today.",
     keeping.test_a_snapshot_has_the_whole_log_and_all_that_refuses,
     (Notes._restore_rest, "= record.day", "= self._day")),
]  # fmt: skip

ACCOUNTING = [  # name, the mistake, and what is changed
    ("quarter-rounded-up", "The daily limit is rounded in favour of who takes out.",
     (Day.next, "units // parts", "-(-units // parts)")),
    ("fees-use-up-the-day", "The usual fees count for the daily limit.",
     (Notes.pay_fee, "exempt(fee, network_fee)", "0")),
    ("fee-paid-twice", "The carrier also gets the network's part of the fee.",
     (Notes.pay_fee, "fee - network_fee", "fee")),
    ("shielding-fee-from-nowhere", "Nobody pays the fee for shielding.",
     (Notes._shield, "take(account, token, units + fee)", "take(account, token, units)")),
    ("annex-without-nullifiers", "The vault is told that no note was spent.",
     (Publisher.publish, "log.hash_nullifiers()", "type(log.nullifiers)().root")),
]  # fmt: skip

MUTANTS = [
    *(
        Mutant(name, mistake, "own", partial(rewritten, change), Story(test), "note-story")
        for name, mistake, test, change in STORIES
    ),
    *(
        Mutant(name, mistake, "own", partial(rewritten, change), Days(), "note-invariants")
        for name, mistake, change in ACCOUNTING
    ),
]
