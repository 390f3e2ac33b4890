"""Operators' resolutions that open a fund, or appoint the treasury."""

from functools import partial

from outcry.exchange.governance.resolutions import Resolutions
from outcry.exchange.orders.action_context import ActionContext
from outcry.exchange.types.tokens import FIRST_FUND_ID
from outcry.features.amm.rules import Amm
from outcry.features.funds.rules.feature import FundFeature, Funds
from outcry.features.funds.rules.queues import FundQueues
from outcry.features.funds.rules.treasury import Treasury
from outcry.features.funds.types.actions import AppointTreasury, OpenFund
from outcry.features.funds.types.errors import FundRefused, NotTreasury
from outcry.features.funds.types.terms import fund_address, standard_range
from outcry.features.notes.rules.feature import Notes
from outcry.primitives.codec import Bytes20, Record
from outcry.primitives.notes.entries import FundOpening
from outcry.primitives.sections import Form


class FundMotionsRecord(Record):
    """The stored votes of `FundMotions`, each with its operator."""

    funds: list[tuple[Bytes20, OpenFund]]
    treasury: list[tuple[Bytes20, AppointTreasury]]


class FundMotions(FundFeature):
    """The feature for votes on funds and on the treasury."""

    actions = (OpenFund, AppointTreasury)
    needs = ("resolutions", "epochs", "notes")
    form = Form("fund_motions", 1, FundMotionsRecord)

    def act(self, request: ActionContext) -> None:
        """Count a vote. Errors: `NoVote`, and those of the checks."""
        vote, motion, source = self.context.the(Resolutions).vote, request.action, request.source
        if isinstance(motion, OpenFund):
            vote(request, motion, self._check_fund, partial(self._open, source))
        elif isinstance(motion, AppointTreasury):
            vote(request, motion, self._check_treasury, partial(self._appoint, source))

    def _check_fund(self, motion: OpenFund) -> None:
        """Check that a fund could open now.

        Errors: `UnknownMarket`, `NoLiquidityPool`, `PoolClosed`, `UnknownToken`, `FundRefused`.
        """
        context, funds = self.context, self.context.the(Funds).by_id
        book = context.the(Amm).pool(motion.market).book
        context.the(Notes).network_fee(max(book.base, book.quote))
        if motion.fund != FIRST_FUND_ID + len(funds):
            raise FundRefused(f"there are {len(funds)} funds, so {motion.fund} is not the next id")
        if motion.market in context.restricted:
            raise FundRefused(f"{book.symbol} requires a claim, which a note cannot show")
        if not context.accounts.can_open(fund_address(motion.factory, motion.fund)):
            raise FundRefused("no account is left for a fund; move to a new network first")

    def _open(self, source: bytes, motion: OpenFund) -> None:
        context, pool = self.context, self.context.the(Amm).pool(motion.market)
        market = motion.market, pool.book.base, pool.book.quote
        bounds = standard_range(motion.exponent, pool.curve.spacing)
        opening = FundOpening(context.time_ms, motion.fund, *market, *bounds, motion.factory)
        context.the(Funds).open(opening, source)

    def _check_treasury(self, motion: AppointTreasury) -> None:
        account = self.context.accounts.get(motion.account)
        if account is None or account.owner is not account:
            raise NotTreasury(f"0x{motion.account.hex()} is not a main account")

    def _appoint(self, source: bytes, motion: AppointTreasury) -> None:
        context = self.context
        context.the(Treasury).appoint(motion.account, source)
        context.the(FundQueues).end_all(context.accounts.known(motion.account), "cancelled", source)

    def record(self) -> FundMotionsRecord:
        votes_for = self.context.the(Resolutions).votes_for
        return FundMotionsRecord(votes_for(OpenFund), votes_for(AppointTreasury))

    def restore(self, record: FundMotionsRecord) -> None:
        self.context.the(Resolutions).restore_votes([*record.funds, *record.treasury])
