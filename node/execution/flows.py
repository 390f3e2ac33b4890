"""What comes into accounts and leaves them other than by trading: nobody's profit or loss.

Deposits, withdrawals and transfers are flows, and so are stakes and what they earn, because stakes
are not part of what an account can trade with. Fees and lost bonds are none: they are what trading
costs, and what somebody gets back of fees makes it cheaper.

Margin is no part of the balances either, so what goes there and comes back is a flow. So is what
the insurance pays for others, and both sides of its purchases of collateral.

Likewise what goes into private notes and comes out of them, and what a carrier or a finder
earns there, and both sides of a purchase of seized pledges.
"""

from collections.abc import Iterable
from typing import Final, get_args

from outcry.exchange import Event
from outcry.exchange.types.events import Deposited, Transferred, Withdrawn
from outcry.features.loans.types.actions import FinderRewarded, PledgesBought
from outcry.features.notes.types.events import Carried, Shielded, Unshielded
from outcry.features.perpetuals.types.events import CollateralSold, InsurancePaid, MarginMoved
from outcry.features.staking.types.events import Rewarded, StakeChanged
from outcry.primitives.codec import AMOUNT_MAX
from outcry.storage import MARGIN_TOKEN, FlowRow

Flow = (
    Deposited
    | Withdrawn
    | Transferred
    | Rewarded
    | StakeChanged
    | MarginMoved
    | InsurancePaid
    | CollateralSold
    | Shielded
    | Carried
    | Unshielded
    | PledgesBought
    | FinderRewarded
)
FLOWS: Final[frozenset[type]] = frozenset(get_args(Flow))
_STAKES: Final = {"bonded": -1, "released": 1}  # what else happens to a stake moves nothing here


def flow_rows(
    events: Iterable[Event], stake_token: int, insurance: bytes, day_ms: int, height: int
) -> list[FlowRow]:
    """The flows of one block, by account and token; see `FlowRow`."""
    sums: dict[tuple[bytes, int], tuple[int, int]] = {}
    for event in events:
        if type(event) in FLOWS:
            for account, token, units in _moves(event, stake_token, insurance):  # type: ignore[arg-type]
                net, peak = sums.get((account, token), (0, 0))
                sums[account, token] = net + units, max(peak, net + units)
    return [
        FlowRow(day_ms, *key, max(-AMOUNT_MAX, min(net, AMOUNT_MAX)), min(peak, AMOUNT_MAX), height)
        for key, (net, peak) in sums.items()
    ]


def _moves(event: Flow, stake_token: int, insurance: bytes) -> list[tuple[bytes, int, int]]:
    """(account, token, units) of each that gets something or, below zero, gives it."""
    if isinstance(event, StakeChanged):
        return [(event.operator, stake_token, event.units * _STAKES.get(event.change, 0))]
    if isinstance(event, Rewarded):
        return [(event.operator, event.token, event.units)]
    if isinstance(event, Transferred):
        account, recipient = event.account, event.recipient
        return [(account, event.token, -event.units), (recipient, event.token, event.units)]
    if isinstance(event, InsurancePaid):
        return [(event.account, MARGIN_TOKEN, -event.units)]
    if isinstance(event, CollateralSold):
        return [(insurance, event.token, event.units), (insurance, MARGIN_TOKEN, -event.proceeds)]
    if isinstance(event, PledgesBought):
        buyer = event.account
        return [(buyer, event.token, event.units), (buyer, event.paid_in, -event.paid)]
    sign = -1 if isinstance(event, Withdrawn | MarginMoved | Shielded) else 1
    return [(event.account, event.token, event.units * sign)]
