"""The liquidation of weak positions, of which only sums become public.

Each proof shows that one position is in the tree, is weak, and loses what the formula says; and it
adds that to hidden running sums, of which the round opens the last. So nobody chooses what is
taken, and a position that two liquidators bring goes to the first in the sequence.

Neither a flood of payments nor a full tree keeps a round out: validators have a rate of their own,
and there is at most one liquidation for each loan.

A ceiling overstates collateral, so a position that holds some loses less than is due. Lest its
owner gain at the lenders' cost, the penalty must cover that, or the position must lose everything.

Validators take turns as the liquidator, with the largest debts first; if one does nothing for 3
seconds, the next takes over. A round that an owner's change has overtaken is refused at no cost,
and proposed again for its other positions, without new ones. A wrong proof costs a bond.
"""

from typing import Final

from outcry.exchange.orders.action_context import ActionContext
from outcry.features.loans.rules.lenders import Lenders
from outcry.features.loans.rules.quotes import Quotes
from outcry.features.loans.rules.sale import Sale
from outcry.features.loans.rules.terms import LoanTerms
from outcry.features.loans.rules.watch import Watch
from outcry.features.loans.types.actions import Liquidate
from outcry.features.loans.types.errors import PricesMoved, RoundMalformed
from outcry.features.loans.types.events import RoundHeld
from outcry.features.notes.rules import Check
from outcry.features.notes.rules.feature import Notes, check_scalars
from outcry.features.notes.rules.limits import Rate
from outcry.features.notes.rules.verifying import Case
from outcry.primitives.bn254.field import from_word
from outcry.primitives.notes import cover
from outcry.primitives.notes.entries import Round

POSITION_WORK: Final = 40  # for the claim, the nullifier and the leaf of one position
VALIDATOR_SECOND_ITEMS_MAX: Final = 50  # proofs in the rounds of one validator; more: E130


class Rounds:
    """The rules and the state of liquidation rounds.

    `entries` are the places of all rounds in the pool's log; `rates` are those of validators.
    """

    def __init__(
        self,
        notes: Notes,
        terms: LoanTerms,
        lenders: Lenders,
        quotes: Quotes,
        watch: Watch,
        sale: Sale,
    ) -> None:
        self._notes = notes
        self._terms = terms
        self._lenders = lenders
        self._quotes = quotes
        self._watch = watch
        self._sale = sale
        self.entries: list[int] = []
        self.rates: dict[bytes, Rate] = {}
        notes.verifier.learn(Liquidate, self._check)

    def hold(self, request: ActionContext, round_: Liquidate) -> None:
        """Take from weak positions what is due, and put it on sale.

        From: an envelope of any account with scope TRANSFER, the liquidator.
        Checks: those of `_check` and of `Verifier.check`, then all proofs.
        Effects: `RoundHeld`; an entry, with a nullifier and a leaf for each position.
        Errors: those of the checks, and then nothing changed; `ProofWrong`, behind `Forfeited`.
        """
        notes, context, liquidator = self._notes, self._notes.context, request.account.address
        context.engine.meter.add(POSITION_WORK * len(round_.takings))
        case = notes.verifier.check(round_, liquidator, context.height)
        if case.rate is not notes.verifier.rate:
            self.rates[liquidator] = case.rate
        notes.verifier.verify(request, case)
        # The borrowers' penalties pay for it: no allowance may hold up liquidations in a crash.
        context.engine.meter.prepaid += round_.weight + POSITION_WORK * len(round_.takings)
        positions = [(one.nullifier, one.leaf) for one in round_.takings]
        sums = self._terms.collateral, round_.taken, round_.debt, round_.health_percent
        entry = notes.log.append(Round(context.time_ms, liquidator, round_.quote, positions, *sums))
        self.entries.append(entry)
        self._sale.add(liquidator, round_.taken, self._lenders.call_in(round_.debt))
        context.engine.emit(RoundHeld(request.source, liquidator, len(positions), entry))

    def _check(self, round_: Liquidate, liquidator: bytes, _height: int) -> Case:
        """Validate a liquidation round, and return the proofs to verify.

        Errors: `PoolClosed`, `NotAScalar`, `NoteSpent`, `RootUnknown`, `PricesMoved`,
        `RoundMalformed`, `PoolShort`.
        """
        notes, takings = self._notes, round_.takings
        key = notes.open_terms().keys.liquidation
        words = (word for one in takings for word in (one.nullifier, one.leaf, one.sums))
        check_scalars(round_.root, round_.blinding, *words)
        nullifiers = [one.nullifier for one in takings]
        notes.check_unspent(round_.root, nullifiers)
        self._quotes.check_recent(round_.quote)
        self._check_sums(round_)
        self._check_unpriced(round_)
        claims = zip(takings, round_.claims(notes.context.network, liquidator), strict=True)
        checks = [Check.of(key, one.proof, claim) for one, claim in claims]
        return Case(nullifiers, checks, self._rate_of(liquidator))

    def _check_sums(self, round_: Liquidate) -> None:
        """That they are the proofs'; and what true proofs imply, so that a forger gains less."""
        quote, collateral = round_.quote, self._terms.collateral
        if round_.sums != from_word(round_.takings[-1].sums):
            raise RoundMalformed(f"these are not the sums of the proofs; {RoundMalformed.advice}")
        limit = round_.debt * cover.liquidation_limit(quote.index)
        is_possible = cover.worth(round_.taken, quote.prices) < limit
        if (
            not is_possible
            or round_.debt > self._lenders.owed
            or any(round_.taken[len(collateral) :])
        ):
            raise RoundMalformed(f"no weak positions have such sums; {RoundMalformed.advice}")
        for token, units in zip(collateral, round_.taken, strict=False):
            self._notes.check_hidden(token, units)

    def _check_unpriced(self, round_: Liquidate) -> None:
        """Raise `PricesMoved` if a round seizes too much collateral that has no reliable price.

        Seizing everything is allowed, but only the totals of a single position can show that.
        """
        sums = round_.taken, round_.debt, round_.quote
        is_all = len(round_.takings) == 1 and cover.takes_all(*sums)
        if not is_all and not cover.is_minor(*sums, self._quotes.unpriced(round_.quote)):
            raise PricesMoved(
                "this round takes too much collateral without a good price; leave out the "
                "positions that hold it"
            )

    def _rate_of(self, liquidator: bytes) -> Rate:
        if liquidator not in self._watch.members():
            return self._notes.verifier.rate
        return self.rates.get(liquidator) or Rate(per_second=VALIDATOR_SECOND_ITEMS_MAX)
