"""The generators of the actions of funds, their queues and the treasury."""

from msgspec.structs import replace

from outcry.exchange.types.actions import Action, Pay
from outcry.exchange.types.tokens import FIRST_FUND_ID
from outcry.features.amm.rules.deposits import size_of
from outcry.features.amm.types import actions as amm
from outcry.features.amm.types.terms import DEPOSIT_SIZES_MIN
from outcry.features.funds.rules import FundQueues, Funds, Treasury
from outcry.features.funds.rules.fund import Fund
from outcry.features.funds.types import actions
from outcry.features.notes.types.actions import Shield, Spend
from outcry.primitives.bn254.field import to_word
from outcry.primitives.codec import AMOUNT_MAX
from outcry.primitives.notes.cover import largest_standard
from outcry.primitives.notes.entries import SHIELD_BOX_BYTES
from outcry.primitives.notes.tree import Frontier
from tests.all_features.actions import ACTIONS, generates, spending
from tests.all_features.scenario import OWNERS, USD, XOM
from tests.all_features.values import Draw, within

BOX = bytes(SHIELD_BOX_BYTES)
FIRST_ROOT = to_word(Frontier().root)


def _funds(draw: Draw) -> list[Fund]:
    feature = draw.exchange.context.get(Funds)
    return [] if feature is None else list(feature.by_id.values())


def for_a_fund(kind: type[Action], weight: float):
    """Enter a generator that gets a fund. If its pool is empty, liquidity comes first."""

    def enter(generate):
        @generates(kind, "funds", weight)
        def prepared(draw: Draw) -> Action:
            fund = draw.one(*funds[:1] * 9, *funds) if (funds := _funds(draw)) else None
            draw.market = 0 if fund is None else fund.opening.market
            pool = draw.exchange.engine.books[draw.market].pool
            if fund is None or not (fund.shares or (pool and pool.positions)):
                return ACTIONS[amm.AddLiquidity].generate(draw)
            return _gift(draw, fund) if draw.chance(0.05) else generate(draw, fund)

    return enter


def _gift(draw: Draw, fund: Fund) -> Action:
    payment = Pay(token := draw.token(), draw.units(token), fund.account.address)
    return draw.one(payment, ACTIONS[amm.FundReward].generate(draw))


def _shares(draw: Draw, fund: Fund) -> int:
    """Usually the same number, which is a little more than the least deposit."""
    cost = zip(fund.tokens, fund.assets().cost(10**18), strict=True)
    least = 10**18 * DEPOSIT_SIZES_MIN // max(1, size_of(draw.exchange.context, *cost))
    return within(10 ** len(str(2 * least)) * draw.one(*[1] * 8, 3, 500), AMOUNT_MAX)


def _offer(draw: Draw, fund: Fund, shares: int) -> list[int]:
    percent = draw.one(99, 100, 101, 150, 150, 150)
    return [within(units * percent // 100, AMOUNT_MAX) for units in fund.assets().cost(shares)]


@generates(actions.OpenFund, "funds", 0.5, "validators")
def _open(draw: Draw) -> Action:
    book = draw.exchange.engine.books[draw.one(0, draw.any_market())]
    near = (draw.spot * book.tick_units).bit_length() - book.lot_units.bit_length()
    exponent = draw.one(None, min(60, near + draw.one(-4, -1, -1, 2)))
    return actions.OpenFund(FIRST_FUND_ID + len(_funds(draw)), book.market, exponent, b"f" * 20)


@generates(actions.AppointTreasury, "funds", 0.3, "validators")
def _appoint(draw: Draw) -> Action:
    return actions.AppointTreasury(draw.one(OWNERS[0], OWNERS[0], draw.address()))


@for_a_fund(actions.BuyShares, 2)
def _buy(draw: Draw, fund: Fund) -> Action:
    shares, blank, spends = _shares(draw, fund), draw.scalar(), []
    for token, units in zip(fund.tokens, _offer(draw, fund, shares), strict=True):
        if draw.exchange.notes.log.hidden[token] < units + 15:
            return Shield(token, within(5 * units + 100, AMOUNT_MAX), draw.scalar(), BOX)
        spends.append(replace(Spend(*spending(draw, token, units)), blank=blank))
    return actions.BuyShares(fund.id, shares, *spends)


@for_a_fund(actions.RedeemShares, 2)
def _redeem(draw: Draw, fund: Fund) -> Action:
    redemption = actions.RedeemShares(*spending(draw, fund.id, 0), draw.one(*fund.tokens))
    shares = largest_standard(fund.shares // draw.one(1, 1, 3, 100), 1)
    return replace(redemption, out=shares, root=draw.one(FIRST_ROOT, FIRST_ROOT, redemption.root))


@for_a_fund(actions.JoinQueue, 3)
def _join(draw: Draw, fund: Fund) -> Action:
    shares, level = _shares(draw, fund), draw.one(10, 10, 10, 50, 100)
    offer = _offer(draw, fund, shares)
    return actions.JoinQueue(fund.id, shares, level, *offer, draw.scalar(), BOX)


@for_a_fund(actions.CancelTicket, 0.7)
def _cancel(draw: Draw, _fund: Fund) -> Action:
    if (ticket := draw.exchange.context.the(FundQueues).tickets.oldest()) is None:
        return actions.CancelTicket(1)
    draw.account = draw.one(draw.exchange.accounts.known(ticket.account), draw.account)
    return actions.CancelTicket(ticket.number)


@for_a_fund(actions.Allocate, 1)
def _allocate(draw: Draw, fund: Fund) -> Action:
    if (address := draw.exchange.context.the(Treasury).address) in OWNERS and draw.chance(0.9):
        draw.account = draw.exchange.accounts.known(address)
    amounts = draw.one(0, 25, 10**4, draw.units(XOM)), draw.one(0, draw.units(USD))
    ticket = draw.exchange.context.the(FundQueues).tickets.oldest()
    queue = ticket.queue if ticket and draw.chance(0.7) else (fund.id, _shares(draw, fund))
    return actions.Allocate(*queue, *amounts)
