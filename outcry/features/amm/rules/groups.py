"""Groups that trade, pay and change liquidity, and flash loans within them.

There is no rollback: it would have to undo queues, icebergs, triggers and timetables. Instead an
action that trades or changes liquidity has its market to itself, so its plan is still true in its
turn, and the trial only follows balances. Borrowed money can therefore arbitrage between markets,
but cannot move one pool there and back.
"""

from collections import Counter
from collections.abc import Iterable
from typing import Final

from outcry.exchange.context import ExchangeContext
from outcry.exchange.feature import Feature
from outcry.exchange.matching.book import ANY_PRICE_KEY
from outcry.exchange.matching.fillability import check_lifetime, cost_to_fill, too_large
from outcry.exchange.money import accounts
from outcry.exchange.money.accounts import Account
from outcry.exchange.orders.action_context import ActionContext
from outcry.exchange.orders.together import Trial
from outcry.exchange.types.actions import Action, Lifetime, Pay, Place, Side, Transfer
from outcry.exchange.types.faults import NotTogether, UnknownRecipient
from outcry.features.amm.rules.conversions import Conversions, Leg, payee, payment
from outcry.features.amm.rules.feature import Amm
from outcry.features.amm.types.actions import (
    AddLiquidity,
    Collect,
    Convert,
    ConvertAndPay,
    FlashLoan,
    RemoveLiquidity,
)
from outcry.features.amm.types.errors import FlashLoanRefused
from outcry.features.amm.types.events import FlashLoanRepaid, FlashLoanTaken
from outcry.primitives.codec import AMOUNT_MAX
from outcry.primitives.liquidity.arithmetic import BASE, QUOTE

_COVERED: Final = (FlashLoan, Convert, AddLiquidity, RemoveLiquidity, Collect, Transfer, Pay)


class Groups(Feature):
    """The `GroupRules` of an exchange. A flash loan has no lender and no fee."""

    actions = (FlashLoan,)

    def __init__(self, context: ExchangeContext) -> None:
        super().__init__(context)
        self._amm = context.the(Amm)
        self._loans: Counter[int] = Counter()  # by token, of the group that is being carried out
        context.groups = self

    def covers(self, action: Action) -> bool:
        return isinstance(action, _COVERED) or (
            type(action) is Place and action.lifetime is Lifetime.FOK
        )

    def rehearse(self, trial: Trial, action: Action) -> None:
        if isinstance(action, FlashLoan):
            self._borrow(trial, action)
        elif isinstance(action, Place):
            self._fill(trial, action)
        elif isinstance(action, Convert):
            self._convert(trial, action)
        elif isinstance(action, AddLiquidity):
            self._add(trial, action)
        elif isinstance(action, RemoveLiquidity | Collect):
            self._pay_out(trial, action)
        else:
            assert isinstance(action, Transfer | Pay)
            self._transfer(trial, action)

    def begin(self, trial: Trial) -> None:
        loans = _loans(trial.passed)
        for token, units in loans.items():
            trial.debit(token, units, "repaying the flash loan")
        self._loans = loans

    def act(self, request: ActionContext) -> None:
        """Lend.

        From: an envelope of the account with scope TRADE, which has passed its trial.
        Effects: `FlashLoanTaken`.
        Errors: `FlashLoanRefused`.
        """
        account, action = request.account, request.action
        assert isinstance(action, FlashLoan)
        if not self._loans:
            raise FlashLoanRefused("a flash loan needs a group; add Together to the envelope")
        self.context.money.give(account, action.token, action.units)
        self.context.engine.emit(
            FlashLoanTaken(request.source, account.address, action.token, action.units)
        )

    def end(self, account: Account, source: bytes) -> None:
        for token, units in self._loans.items():
            self.context.money.take(account, token, units)
            self.context.engine.emit(FlashLoanRepaid(source, account.address, token, units))
        self._loans.clear()

    # ---- the trial ----------------------------------------------------------------------------

    def _borrow(self, trial: Trial, action: FlashLoan) -> None:
        token = action.token
        self.context.check_token(token)
        most = AMOUNT_MAX - self.context.supply[token] - _loans(trial.passed)[token]
        if action.units > most:
            raise FlashLoanRefused(
                f"the loan is too large; borrow at most {most} units of token {token}"
            )
        trial.credit(token, action.units)

    def _fill(self, trial: Trial, order: Place) -> None:
        engine, account = self.context.engine, trial.account
        book = engine.open_for(order.market)
        if book.is_calling or book.order_entry is not None:
            raise NotTogether(f"{book.symbol} is perpetual, or waits for an auction")
        trial.claim(order.market)
        trial.check_name(order)
        if order.size > book.size_max or order.price * order.size > book.notional_max:
            raise too_large(book, order)
        against, key = (
            (book.asks, -order.price) if order.side is Side.BUY else (book.bids, order.price)
        )
        limit_key = key or ANY_PRICE_KEY
        if against.pool_within(limit_key) is not None:
            engine.meter.check()
        check_lifetime(account, order, against, limit_key, 0)
        cost = cost_to_fill(account, against, limit_key, order.size, order.self_trade)
        assert cost is not None, "the order has passed its check"
        leg = Leg.of(book, order, cost, engine.taker_ppm(book, account))
        if order.side is Side.BUY:
            trial.check_free(book.quote, order.price * order.size * book.tick_units)
        _follow(trial, leg)

    def _convert(self, trial: Trial, action: Convert) -> None:
        legs = self.context.the(Conversions).plan(trial.account, action)
        for leg in legs:
            trial.claim(leg.order.market)
            _follow(trial, leg)
        if isinstance(action, ConvertAndPay):
            trial.debit(legs[-1].got_token, payment(action, legs[-1]))

    def _add(self, trial: Trial, action: AddLiquidity) -> None:
        pool, kinds = self._amm.pool(action.market), Counter(map(type, trial.passed))
        trial.claim(action.market)
        more = kinds[AddLiquidity] - kinds[RemoveLiquidity]
        deposit = self._amm.positions.plan(trial.account, pool, action, more)
        for token in (BASE, QUOTE):
            trial.debit(pool.tokens[token], deposit.cost(token), "the position")

    def _pay_out(self, trial: Trial, action: RemoveLiquidity | Collect) -> None:
        positions = self._amm.positions
        position = positions.find(trial.account, action.position)
        tokens = position.pool.tokens
        trial.claim(position.pool.book.market)
        if isinstance(action, Collect):
            positions.check_collectable(position)
        else:
            for token, units in enumerate(position.principal()):
                trial.credit(tokens[token], units)
        if not positions.is_young(position):
            position.pool.meter.look(2 * len(tokens))
            for token, units in zip(tokens, position.earned(), strict=True):
                trial.credit(token, units)

    def _transfer(self, trial: Trial, action: Transfer | Pay) -> None:
        context, account = self.context, trial.account
        context.check_token(action.token)
        trial.debit(action.token, action.units, "the transfer")
        if isinstance(action, Pay):
            payee(context, account, action.to)
            return
        is_new = action.to and action.to not in account.owner.subaccounts
        may_be_full = len(context.accounts) + len(trial.passed) >= accounts.ACCOUNTS_ITEMS_MAX
        if action.to == account.number or (is_new and may_be_full):
            raise UnknownRecipient("an account cannot pay itself, or one that cannot be opened")


def _follow(trial: Trial, leg: Leg) -> None:
    trial.debit(leg.given_token, leg.given)
    trial.credit(leg.got_token, leg.got)


def _loans(actions: Iterable[Action]) -> Counter[int]:
    """The units that these actions borrow, by token."""
    loans: Counter[int] = Counter()
    for action in actions:
        if isinstance(action, FlashLoan):
            loans[action.token] += action.units
    return loans
