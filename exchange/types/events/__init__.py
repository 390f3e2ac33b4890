"""What happened, in order: the exchange's only output besides its state root.

Events are canonical records; each begins with an integer tag. `source` is the id of the
transaction that caused it; rewards name what they were paid from instead.
"""

from outcry.exchange.types.actions import (
    Action,
    Bracket,
    CancelClient,
    Conditional,
    Iceberg,
    Offer,
    ParentAction,
    Place,
    PlaceUntil,
    Replace,
    Reveal,
)
from outcry.exchange.types.events.account_event import AccountEvent as AccountEvent
from outcry.exchange.types.events.accounts import AccountClosed as AccountClosed
from outcry.exchange.types.events.accounts import Transferred as Transferred
from outcry.exchange.types.events.fees import FeeShared as FeeShared
from outcry.exchange.types.events.fees import Referred as Referred
from outcry.exchange.types.events.fees import TierChanged as TierChanged
from outcry.exchange.types.events.leases import Leased as Leased
from outcry.exchange.types.events.leases import LeaseEnded as LeaseEnded
from outcry.exchange.types.events.markets import Halted as Halted
from outcry.exchange.types.events.markets import Reopened as Reopened
from outcry.exchange.types.events.money import Deposited as Deposited
from outcry.exchange.types.events.money import Forfeited as Forfeited
from outcry.exchange.types.events.money import RollupCut as RollupCut
from outcry.exchange.types.events.money import Withdrawn as Withdrawn
from outcry.exchange.types.events.names import Named as Named
from outcry.exchange.types.events.notes import Carried as Carried
from outcry.exchange.types.events.notes import Shielded as Shielded
from outcry.exchange.types.events.notes import Unshielded as Unshielded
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
from outcry.exchange.types.events.perpetuals import BackstopPlaced as BackstopPlaced
from outcry.exchange.types.events.perpetuals import CollateralSold as CollateralSold
from outcry.exchange.types.events.perpetuals import DebtCancelled as DebtCancelled
from outcry.exchange.types.events.perpetuals import Funded as Funded
from outcry.exchange.types.events.perpetuals import FundingSettled as FundingSettled
from outcry.exchange.types.events.perpetuals import InsurancePaid as InsurancePaid
from outcry.exchange.types.events.perpetuals import Isolated as Isolated
from outcry.exchange.types.events.perpetuals import LeverageSet as LeverageSet
from outcry.exchange.types.events.perpetuals import Liquidating as Liquidating
from outcry.exchange.types.events.perpetuals import LossShared as LossShared
from outcry.exchange.types.events.perpetuals import MarginMoved as MarginMoved
from outcry.exchange.types.events.perpetuals import PositionChanged as PositionChanged
from outcry.exchange.types.events.perpetuals import PriceStateChanged as PriceStateChanged
from outcry.exchange.types.events.requests import ActionRejected as ActionRejected
from outcry.exchange.types.events.requests import Authorized as Authorized
from outcry.exchange.types.events.requests import Fenced as Fenced
from outcry.exchange.types.events.requests import Rejected as Rejected
from outcry.exchange.types.events.rooms import RoomClosed as RoomClosed
from outcry.exchange.types.events.rooms import RoomSet as RoomSet
from outcry.exchange.types.events.staking import EpochClosed as EpochClosed
from outcry.exchange.types.events.staking import Jailed as Jailed
from outcry.exchange.types.events.staking import Joined as Joined
from outcry.exchange.types.events.staking import KeysRotated as KeysRotated
from outcry.exchange.types.events.staking import LeaveAnnounced as LeaveAnnounced
from outcry.exchange.types.events.staking import Released as Released
from outcry.exchange.types.events.staking import Rewarded as Rewarded
from outcry.exchange.types.events.staking import Slashed as Slashed
from outcry.exchange.types.events.staking import StakeChanged as StakeChanged
from outcry.exchange.types.events.staking import Unjailed as Unjailed
from outcry.exchange.types.perpetuals import Backstop, Isolate

Event = (
    Rejected
    | ActionRejected
    | Authorized
    | Deposited
    | Placed
    | Filled
    | Closed
    | Withdrawn
    | RollupCut
    | Joined
    | StakeChanged
    | LeaveAnnounced
    | Unjailed
    | KeysRotated
    | Slashed
    | Jailed
    | Released
    | Rewarded
    | EpochClosed
    | Committed
    | Revealed
    | Forfeited
    | Resized
    | Replaced
    | Timed
    | Displayed
    | SwitchSet
    | SwitchWorked
    | Fenced
    | Armed
    | Triggered
    | Disarmed
    | Halted
    | Reopened
    | Offered
    | OfferTaken
    | OfferEnded
    | ParentStarted
    | ChildPlaced
    | ParentEnded
    | Unplaced
    | Transferred
    | AccountClosed
    | TierChanged
    | FeeShared
    | Referred
    | Leased
    | LeaseEnded
    | Named
    | RoomSet
    | RoomClosed
    | MarginMoved
    | LeverageSet
    | Isolated
    | PositionChanged
    | FundingSettled
    | Funded
    | PriceStateChanged
    | BackstopPlaced
    | Liquidating
    | CollateralSold
    | DebtCancelled
    | InsurancePaid
    | LossShared
    | Shielded
    | Carried
    | Unshielded
    | AccountEvent
)


def rejected(
    source: bytes, position: int, account: bytes, action: Action, code: str
) -> ActionRejected:
    """The refusal of `action`, with the client id of the order that it is about."""
    holders = Reveal | Replace | PlaceUntil | Conditional | Offer | ParentAction
    holders |= Isolate | Backstop
    if isinstance(action, Bracket | Iceberg):
        placed = action.entry if isinstance(action, Bracket) else action.order
        return rejected(source, position, account, placed, code)
    order = action.order if isinstance(action, holders) else action
    client_id = order.client_id if isinstance(order, Place | CancelClient) else ""
    if isinstance(order, str):
        client_id = order
    return ActionRejected(source, position, account, code, client_id)
