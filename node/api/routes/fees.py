"""The route about fees: who pays less, who gets them, and what became of them so far."""

from bisect import bisect_right

import msgspec

from outcry.answers.accounts import StandingView
from outcry.answers.markets import CollectedView, FeesView, TierView
from outcry.answers.queries import Nothing
from outcry.exchange import AccountView as Account
from outcry.node.api.node_interface import NodeInterface
from outcry.node.api.route import Call, Route
from outcry.node.api.texts import hexed


def standing_view(node: NodeInterface, account: Account) -> StandingView:
    found, tiers = account.fees, node.genesis.exchange.fees.tiers
    following = tiers[bisect_right([tier.volume for tier in tiers], found.volume) :]
    return StandingView(
        found.tier,
        found.volume,
        following[0].volume if following else None,
        None if found.referrer is None else hexed(found.referrer),
    )


async def read_fees(call: Call[Nothing, Nothing]) -> FeesView:
    exchange = call.node.exchange
    genesis, found = exchange.genesis, exchange.fees.statistics()
    rules = exchange.fees.rules
    collected = [
        CollectedView(
            token=number,
            symbol=token.symbol,
            collected=found.collected[number],
            traders=found.traders[number],
            validators=found.validators[number],
            fund=found.fund[number],
            company=found.company[number],
            waiting=found.waiting[number],
        )
        for number, token in exchange.context.tokens.items()
    ]
    return FeesView(
        height=exchange.height,
        volume_token=rules.volume_token,
        tiers=[TierView(*msgspec.structs.astuple(tier)) for tier in rules.tiers],
        referral_ppm=rules.referral_ppm,
        referred_ppm=rules.referred_ppm,
        validators_ppm=exchange.fees.validators_ppm,
        fund_ppm=exchange.fees.fund_ppm,
        fund=hexed(rules.fund) if genesis.fees.fund_ppm else None,
        company=hexed(genesis.fee_account),
        collected=collected[: len(genesis.tokens)],
        later_collected=collected[len(genesis.tokens) :],
    )


FEE_ROUTES = [
    Route("GET", "/v1/fees", "The rules of fees, and all fees so far", read_fees, FeesView)
]
