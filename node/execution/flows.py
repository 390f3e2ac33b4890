"""Flows into and out of accounts other than by trading, which count as neither profit nor loss.

Deposits, withdrawals and transfers are flows, and so are stakes and what they earn, because stakes
are not part of what an account can trade with. Fees and lost bonds are none: they are what trading
costs, and what somebody gets back of fees makes it cheaper.

Margin is no part of the balances either, so what goes there and comes back is a flow. So is what
the insurance pays for others, and both sides of its purchases of collateral.

The same holds for what goes into private notes and comes out of them, and what a relayer or a
liquidator earns there, and both sides of a purchase of seized collateral. Each event says so in
`postings`.
"""

from collections.abc import Iterable
from functools import cache

from outcry.exchange import Event
from outcry.exchange.types.events.base import PostingContext
from outcry.primitives.codec import AMOUNT_MAX
from outcry.storage import MARGIN_TOKEN, FlowRow


@cache
def has_postings(kind: type[Event]) -> bool:
    """Whether events of this kind can be flows."""
    return kind.postings is not Event.postings


def flow_rows(
    events: Iterable[Event], stake_token: int, insurance: bytes, day_ms: int, height: int
) -> list[FlowRow]:
    """The flows of one block, by account and token; see `FlowRow`."""
    context = PostingContext(stake_token, MARGIN_TOKEN, insurance)
    sums: dict[tuple[bytes, int], tuple[int, int]] = {}
    for event in events:
        if has_postings(type(event)):
            for account, token, units in event.postings(context):
                net, peak = sums.get((account, token), (0, 0))
                sums[account, token] = net + units, max(peak, net + units)
    return [
        FlowRow(day_ms, *key, max(-AMOUNT_MAX, min(net, AMOUNT_MAX)), min(peak, AMOUNT_MAX), height)
        for key, (net, peak) in sums.items()
    ]
