"""The events of the core: what happened to accounts, money and orders in a block.

Events are canonical records; each begins with an integer tag. `source` is the id of the
transaction that caused it; rewards name what they were paid from instead.
"""

from outcry.exchange.types.actions import Action, AtMarket, Bracket, CancelClient, Place
from outcry.exchange.types.events.account_event import AccountEvent as AccountEvent
from outcry.exchange.types.events.accounts import AccountClosed as AccountClosed
from outcry.exchange.types.events.accounts import Transferred as Transferred
from outcry.exchange.types.events.base import NO_SOURCE as NO_SOURCE
from outcry.exchange.types.events.base import Event as Event
from outcry.exchange.types.events.fees import FeeShared as FeeShared
from outcry.exchange.types.events.fees import Referred as Referred
from outcry.exchange.types.events.fees import TierChanged as TierChanged
from outcry.exchange.types.events.markets import Halted as Halted
from outcry.exchange.types.events.markets import Reopened as Reopened
from outcry.exchange.types.events.money import Deposited as Deposited
from outcry.exchange.types.events.money import Forfeited as Forfeited
from outcry.exchange.types.events.money import RollupCut as RollupCut
from outcry.exchange.types.events.money import Withdrawn as Withdrawn
from outcry.exchange.types.events.offers import Offered as Offered
from outcry.exchange.types.events.offers import OfferEnded as OfferEnded
from outcry.exchange.types.events.offers import OfferTaken as OfferTaken
from outcry.exchange.types.events.orders import Armed as Armed
from outcry.exchange.types.events.orders import ChildPlaced as ChildPlaced
from outcry.exchange.types.events.orders import Closed as Closed
from outcry.exchange.types.events.orders import Committed as Committed
from outcry.exchange.types.events.orders import Disarmed as Disarmed
from outcry.exchange.types.events.orders import Displayed as Displayed
from outcry.exchange.types.events.orders import Filled as Filled
from outcry.exchange.types.events.orders import ParentEnded as ParentEnded
from outcry.exchange.types.events.orders import ParentStarted as ParentStarted
from outcry.exchange.types.events.orders import Placed as Placed
from outcry.exchange.types.events.orders import Replaced as Replaced
from outcry.exchange.types.events.orders import Resized as Resized
from outcry.exchange.types.events.orders import Revealed as Revealed
from outcry.exchange.types.events.orders import SwitchSet as SwitchSet
from outcry.exchange.types.events.orders import SwitchWorked as SwitchWorked
from outcry.exchange.types.events.orders import Timed as Timed
from outcry.exchange.types.events.orders import Triggered as Triggered
from outcry.exchange.types.events.orders import Unplaced as Unplaced
from outcry.exchange.types.events.requests import ActionRejected as ActionRejected
from outcry.exchange.types.events.requests import Authorized as Authorized
from outcry.exchange.types.events.requests import Fenced as Fenced
from outcry.exchange.types.events.requests import Rejected as Rejected


def rejected(
    source: bytes, position: int, account: bytes, action: Action, code: str
) -> ActionRejected:
    """The refusal of `action`, with the client id of the order that it is about."""
    if isinstance(action, Bracket):
        return rejected(source, position, account, action.entry, code)
    order = action if isinstance(action, AtMarket) else getattr(action, "order", action)
    if isinstance(order, Action) and order is not action:
        return rejected(source, position, account, order, code)
    client_id = order.client_id if isinstance(order, Place | CancelClient) else ""
    if isinstance(order, str):
        client_id = order
    return ActionRejected(source, position, account, code, client_id)
