"""How operators adopt a successor of a closed proven state."""

from typing import Final

from outcry.exchange.context import ExchangeContext
from outcry.exchange.types.resolutions import MotionRefused
from outcry.features.proven.rules.ledger import ProvenLedger
from outcry.features.proven.rules.motions import check_succession
from outcry.features.proven.types.terms import ProvenTerms
from outcry.primitives.codec import Record, Unsigned

EARLIER_STATES_ITEMS_MAX: Final = 64  # a motion for a further successor is refused


class EarlierState(Record):
    """A closed state's last `terms`, and the block of the exchange that adopted its successor."""

    terms: ProvenTerms
    height: Unsigned
    time_ms: Unsigned


class Succession:
    """The `earlier` states of proven markets, the oldest first. No balance passes between them."""

    def __init__(self, context: ExchangeContext) -> None:
        self._context = context
        self.earlier: list[EarlierState] = []

    def check(self, ledger: ProvenLedger, terms: ProvenTerms) -> None:
        """Check that terms can follow those of the ledger. Errors: `MotionRefused`."""
        if terms.location == ledger.terms.location:
            if ledger.has_ended:
                raise MotionRefused("this state has ended; deploy a successor, and vote for that")
            if ledger.owners:
                check_succession(ledger.terms, terms)
        elif _was_used(ledger):
            self._check_closed(ledger)
            _check_successor(ledger.terms, terms)
        for state in self.earlier:
            _check_successor(state.terms, terms)

    def hand_over(self, old: ProvenLedger, new: ProvenLedger) -> None:
        """Let the ledger of another state take the place of the old one."""
        context = self._context
        new.continue_numbering(old)
        if _was_used(old):
            self.earlier.append(EarlierState(old.terms, context.height, context.time_ms))

    def _check_closed(self, ledger: ProvenLedger) -> None:
        if ledger.condition != "closed":
            raise MotionRefused(
                "the validators' state is not closed; name the same state, or wait until "
                "outcry proven status shows it closed"
            )
        if ledger.backlog.blocks:
            raise MotionRefused(
                "the closed state has pending blocks; vote again when all are final or void"
            )
        if len(self.earlier) >= EARLIER_STATES_ITEMS_MAX:
            raise MotionRefused("this network has had too many proven states; move to a new one")


def _was_used(ledger: ProvenLedger) -> bool:
    """Whether its contract may hold money. Otherwise operators can correct a wrong location."""
    return bool(ledger.owners) or ledger.has_ended


def _check_successor(old: ProvenTerms, new: ProvenTerms) -> None:
    """Check that old signatures stay void, and past trades keep their meaning.

    Tokens may get other numbers, because anybody can list them in the new state in any order.
    """
    before, after = old.location, new.location
    shares_contract = before.contract == after.contract or before.blocks == after.blocks
    if shares_contract and before.state == after.state:
        raise MotionRefused("that state is closed for good; register another: outcry proven deploy")
    if {one.token for one in old.tokens} - {one.token for one in new.tokens}:
        raise MotionRefused("a successor keeps all tokens; list those of the earlier terms")
    if _markets(old) - _markets(new):
        raise MotionRefused("a market keeps its symbol, tokens, lot and tick; list it as before")


def _markets(terms: ProvenTerms) -> set[tuple[str, int, int, int, int]]:
    """The identities of the markets, with the exchange's ids of their tokens."""
    ids = [one.token for one in terms.tokens]
    return {
        (one.symbol, ids[one.base], ids[one.quote], one.lot_units, one.tick_units)
        for one in terms.markets
    }
