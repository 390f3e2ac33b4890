"""Purchases of shares from notes, and redemptions into notes.

For the pool's daily limit a purchase is a withdrawal, and a redemption a shielding. If that made no
room, one provider could buy and redeem in turns until nobody can withdraw. That limit therefore
protects only notes from a forger of proofs, and each fund has a limit of its own.

Each proof of a purchase is bound to the fund, the shares and the other's nullifiers. No payment can
name shares. A redemption's proof could give its remaining shares to another wallet, which harms
nobody.
"""

from collections import OrderedDict
from typing import Final

from msgspec.structs import asdict

from outcry.exchange.context import ExchangeContext
from outcry.exchange.due import NEVER
from outcry.exchange.orders.action_context import ActionContext
from outcry.features.amm.rules import Amm
from outcry.features.funds.rules.feature import FundFeature, Funds
from outcry.features.funds.rules.fund import Fund, check_standard
from outcry.features.funds.types.actions import BuyShares, RedeemShares
from outcry.features.funds.types.errors import FundTradeMalformed, RootTooYoung
from outcry.features.funds.types.terms import ROOT_AGE_MS_MIN
from outcry.features.notes.rules.feature import Notes, check_fee, check_form
from outcry.features.notes.rules.proofs import Check
from outcry.features.notes.rules.verifying import Case
from outcry.features.notes.types.actions import Spend
from outcry.features.notes.types.errors import PoolFeeWrong, PoolShort
from outcry.primitives.codec import Bytes32, Record, Unsigned
from outcry.primitives.notes.entries import NO_NOTES, NO_RECIPIENT, FundTrade
from outcry.primitives.sections import Form

PURCHASE_LEAVES: Final = 9
REDEMPTION_LEAVES: Final = 5


class FundTradesRecord(Record):
    """The stored state of `FundTrades`.

    newest  the root of the notes when a block ended last
    young   the roots of the last minute, each with the time from which it is old enough
    """

    newest: Bytes32
    young: list[tuple[Bytes32, Unsigned]]


class FundTrades(FundFeature):
    """The feature that trades shares against notes."""

    actions = (BuyShares, RedeemShares)
    exits = (RedeemShares,)
    needs = ("notes", "amm")
    form = Form("fund_trades", 1, FundTradesRecord)

    def __init__(self, context: ExchangeContext) -> None:
        super().__init__(context)
        self._notes, self._funds = context.the(Notes), context.the(Funds)
        self._newest = bytes(32)
        self._young: OrderedDict[bytes, int] = OrderedDict()
        self._notes.verifier.learn(BuyShares, self._check_purchase)
        self._notes.verifier.learn(RedeemShares, self._check_redemption)
        context.the(Amm).guard.fund_exit = RedeemShares.__name__

    def act(self, request: ActionContext) -> None:
        """Buy or redeem shares as proofs say.

        From: an envelope of the relayer with scope TRANSFER; the provider is nobody here.
        Effects: `SharesTraded`; `Carried` and an entry for each proof.
        Errors: those of the checks, and then nothing changed; `ProofWrong`, behind `Forfeited`.
        """
        notes, action, relayer = self._notes, request.action, request.account.address
        notes.verifier.verify(request, notes.check(action, relayer, self.context.height))
        if isinstance(action, BuyShares):
            self._buy(request, action, self._funds.find(action.fund))
        elif isinstance(action, RedeemShares):
            self._redeem(request, action, self._funds.find(action.token))

    def _buy(self, request: ActionContext, purchase: BuyShares, fund: Fund) -> None:
        costs = zip(purchase.spends, fund.assets().cost(purchase.shares), strict=True)
        change = [(spend.token, spend.out - spend.fee - due) for spend, due in costs]
        fund.issue(purchase.shares, 1, request.source)
        base, quote = purchase.spends
        first = self._log(request, fund, base, base.token, [])
        second = self._log(request, fund, quote, quote.token, [*change, (fund.id, purchase.shares)])
        self._notes.pay_fee(request, base.token, base.fee, first)
        self._notes.pay_fee(request, quote.token, quote.fee, second)

    def _redeem(self, request: ActionContext, redemption: RedeemShares, fund: Fund) -> None:
        fee_token = redemption.fee_token
        proceeds = dict(zip(fund.tokens, fund.redeem(redemption.out, request.source), strict=True))
        proceeds[fee_token] -= redemption.fee
        entry = self._log(request, fund, redemption, fee_token, list(proceeds.items()))
        self._notes.pay_fee(request, fee_token, redemption.fee, entry)

    def _log(
        self,
        request: ActionContext,
        fund: Fund,
        spend: Spend,
        fee_token: int,
        proceeds: list[tuple[int, int]],
    ) -> int:
        spending = asdict(spend.entry(self.context.time_ms, request.account.address))
        entry = FundTrade(**spending, fund=fund.id, fee_token=fee_token, proceeds=proceeds)
        return self._notes.log.append(entry)

    # ---- checks -------------------------------------------------------------------------------

    def _check_purchase(self, purchase: BuyShares, relayer: bytes, height: int) -> Case:
        """Check all of a purchase but its proofs.

        A proof that spends nothing could claim any origin, so each offers at least a unit.
        """
        notes, fund, (base, quote) = self._notes, self._funds.find(purchase.fund), purchase.spends
        if (base.token, quote.token) != fund.tokens or base.blank != quote.blank:
            raise FundTradeMalformed("the proofs must spend the fund's tokens, and have one blank")
        for spend in purchase.spends:
            self._check_spend(spend, spend.token, height)
            if spend.out <= spend.fee:
                raise FundTradeMalformed("each proof must make more than its fee public")
            notes.check_unspent(spend.root, purchase.nullifiers)
            notes.check_hidden(spend.token, spend.out)
        notes.check_room(PURCHASE_LEAVES)
        cost = fund.check_purchase(purchase.shares)
        fund.check_offer(cost, (base.out - base.fee, quote.out - quote.fee))
        for spend, due in zip(purchase.spends, cost, strict=True):
            notes.check_leaving(spend.token, due + spend.fee, spend.fee)
        key = notes.open_terms().keys.transaction
        claims = zip(purchase.spends, purchase.claims(self.context.network, relayer), strict=True)
        checks = [Check.of(key, spend.proof, claim) for spend, claim in claims]
        return Case(purchase.nullifiers, checks, notes.verifier.rate)

    def _check_redemption(self, redemption: RedeemShares, relayer: bytes, height: int) -> Case:
        """Check all of a redemption but its proof."""
        notes, fund = self._notes, self._funds.find(redemption.token)
        shares, token, fee = redemption.out, redemption.fee_token, redemption.fee
        if token not in fund.tokens:
            raise FundTradeMalformed("the fee must be in one of the fund's tokens")
        self._check_spend(redemption, token, height)
        check_standard(shares)
        notes.check_unspent(redemption.root, redemption.nullifiers)
        if shares > fund.shares:
            raise PoolShort(f"notes hold only {fund.shares} shares; {PoolShort.advice}")
        fund.check_limit(shares)
        proceeds = fund.assets().proceeds(shares)[fund.tokens.index(token)]
        if fee > proceeds:
            raise PoolFeeWrong(
                f"the shares bring {proceeds} units of token {token}, less than the fee; redeem "
                "more, or pay the fee in the other token"
            )
        notes.check_room(REDEMPTION_LEAVES)
        if redemption.root in self._young:
            raise RootTooYoung("the proof is for notes of less than a minute ago")
        return notes.case_of(redemption, relayer)

    def _check_spend(self, spend: Spend, fee_token: int, height: int) -> None:
        check_form(spend, height)
        if spend.recipient != NO_RECIPIENT or spend.box == NO_NOTES:
            raise FundTradeMalformed("a trade of shares has no recipient, and always makes notes")
        check_fee(spend.fee, self._notes.network_fee(fee_token), fee_token)

    # ---- blocks, and what is kept -------------------------------------------------------------

    def due_ms(self) -> int:
        """Relayers judge a root by the last block, so there is one when a root is old enough."""
        return next(iter(self._young.values()), NEVER)

    def begin_block(self) -> None:
        while self.due_ms() <= self.context.time_ms:
            self._young.popitem(last=False)

    def end_block(self) -> None:
        if self._funds.by_id and self._notes.log.root != self._newest:
            self._newest = self._notes.log.root
            self._young[self._newest] = self.context.time_ms + ROOT_AGE_MS_MIN

    def record(self) -> FundTradesRecord:
        return FundTradesRecord(self._newest, list(self._young.items()))

    def restore(self, record: FundTradesRecord) -> None:
        self._newest, self._young = record.newest, OrderedDict(record.young)
