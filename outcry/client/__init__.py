"""The trader's SDK: keys, orders, money and chat through any node of an Outcry network.

    wallet = Wallet.load("outcry-wallet.json", passphrase)
    async with Trader.connect("http://127.0.0.1:8001", wallet, evm="http://127.0.0.1:8545") as t:
        await t.wait_credited(await t.deposit("USD", "1000"))
        await t.confirm(await t.authorize())
        await t.confirm(await t.buy("BTC-USD", "0.25", "30000"))

Asynchronous, on trio. Amounts are decimal text in whole tokens; what does not fit a market's
grid is refused before anything is signed. The errors are in `client.faults` and
`client.local_faults`.
"""

from typing import TYPE_CHECKING

from outcry.primitives import lazy_exports

if TYPE_CHECKING:  # a command that only asks a node does without most of it
    from outcry.answers.accounts import AccountDayView as AccountDayView
    from outcry.answers.accounts import AllowanceView as AllowanceView
    from outcry.answers.accounts import BalanceView as BalanceView
    from outcry.answers.accounts import HoldingView as HoldingView
    from outcry.answers.accounts import MeasureView as MeasureView
    from outcry.answers.accounts import RestingNameView as RestingNameView
    from outcry.answers.accounts import RiskView as RiskView
    from outcry.answers.accounts import StandingView as StandingView
    from outcry.answers.activity import AccountFillView as AccountFillView
    from outcry.answers.chat import RoomView as RoomView
    from outcry.answers.files import FileView as FileView
    from outcry.answers.holdings import HoldingRow as HoldingRow
    from outcry.answers.holdings import OwnerHoldings as OwnerHoldings
    from outcry.answers.holdings import PnlView as PnlView
    from outcry.answers.holdings import ReferencePrice as ReferencePrice
    from outcry.answers.holdings import ReferencePriceList as ReferencePriceList
    from outcry.answers.ledger import LedgerEntry as LedgerEntry
    from outcry.answers.markets import AuctionView as AuctionView
    from outcry.answers.markets import BookView as BookView
    from outcry.answers.markets import CandleView as CandleView
    from outcry.answers.markets import CollectedView as CollectedView
    from outcry.answers.markets import StatisticsView as StatisticsView
    from outcry.answers.markets import TradeView as TradeView
    from outcry.answers.orders import OfferView as OfferView
    from outcry.answers.orders import ParentOrderView as ParentOrderView
    from outcry.answers.orders import PrivateTradeView as PrivateTradeView
    from outcry.answers.orders import WaitingOrderView as WaitingOrderView
    from outcry.answers.settlement import ClaimView as ClaimView
    from outcry.answers.settlement import OutflowLimitView as OutflowLimitView
    from outcry.answers.settlement import VaultWindowView as VaultWindowView
    from outcry.answers.settlement import WithdrawalWait as WithdrawalWait
    from outcry.client.amounts import Amount as Amount
    from outcry.client.amounts import Grid as Grid
    from outcry.client.amounts import plain as plain
    from outcry.client.amounts import text as text
    from outcry.client.amounts import units as units
    from outcry.client.envelopes.delivery import Submission as Submission
    from outcry.client.evm.chain import Chain as Chain
    from outcry.client.evm.chain import ChainStatistics as ChainStatistics
    from outcry.client.evm.chain import Mined as Mined
    from outcry.client.faults import AccountUnproven as AccountUnproven
    from outcry.client.faults import AmountOffGrid as AmountOffGrid
    from outcry.client.faults import BookDiverged as BookDiverged
    from outcry.client.faults import ChainRefused as ChainRefused
    from outcry.client.faults import ChainUnreachable as ChainUnreachable
    from outcry.client.faults import ClientFault as ClientFault
    from outcry.client.faults import FileUnproven as FileUnproven
    from outcry.client.faults import ForgedMessage as ForgedMessage
    from outcry.client.faults import HistoryIncomplete as HistoryIncomplete
    from outcry.client.faults import InvalidKey as InvalidKey
    from outcry.client.faults import InvalidPhrase as InvalidPhrase
    from outcry.client.faults import KeysUnproven as KeysUnproven
    from outcry.client.faults import LimitNeeded as LimitNeeded
    from outcry.client.faults import NetworkMismatch as NetworkMismatch
    from outcry.client.faults import NetworkOutdated as NetworkOutdated
    from outcry.client.faults import NoChain as NoChain
    from outcry.client.faults import NodeMisbehaved as NodeMisbehaved
    from outcry.client.faults import NodeUnreachable as NodeUnreachable
    from outcry.client.faults import NoLedger as NoLedger
    from outcry.client.faults import NoSuchGroup as NoSuchGroup
    from outcry.client.faults import NotCredited as NotCredited
    from outcry.client.faults import NotExecuted as NotExecuted
    from outcry.client.faults import NotSent as NotSent
    from outcry.client.faults import OrderRejected as OrderRejected
    from outcry.client.faults import OutcomeUnknown as OutcomeUnknown
    from outcry.client.faults import PaidToNobody as PaidToNobody
    from outcry.client.faults import PaymentInDoubt as PaymentInDoubt
    from outcry.client.faults import ReceiptInvalid as ReceiptInvalid
    from outcry.client.faults import RefusedByNode as RefusedByNode
    from outcry.client.faults import Replaced as Replaced
    from outcry.client.faults import Reverted as Reverted
    from outcry.client.faults import StreamBroken as StreamBroken
    from outcry.client.faults import Unanswered as Unanswered
    from outcry.client.faults import UnknownSymbol as UnknownSymbol
    from outcry.client.faults import Unmined as Unmined
    from outcry.client.faults import WrongChain as WrongChain
    from outcry.client.ledger.reading import OwnerLedger as OwnerLedger
    from outcry.client.local_faults import DeviceInUse as DeviceInUse
    from outcry.client.local_faults import WalletExists as WalletExists
    from outcry.client.local_faults import WalletInvalid as WalletInvalid
    from outcry.client.markets.rates import RateView as RateView
    from outcry.client.orders.results import OrderResult as OrderResult
    from outcry.client.orders.results import PlacedOrder as PlacedOrder
    from outcry.client.phrase import phrase_of as phrase_of
    from outcry.client.phrase import wallet_of as wallet_of
    from outcry.client.pinning.faults import NameChanged as NameChanged
    from outcry.client.pinning.faults import NameUnproven as NameUnproven
    from outcry.client.pinning.faults import NetworkUnnamed as NetworkUnnamed
    from outcry.client.pinning.faults import OtherNetwork as OtherNetwork
    from outcry.client.pinning.faults import VaultUnproven as VaultUnproven
    from outcry.client.queries.term_sheets import TermSheet as TermSheet
    from outcry.client.stream import Stream as Stream
    from outcry.client.stream import StreamStatistics as StreamStatistics
    from outcry.client.stream import Update as Update
    from outcry.client.talk import ChatView as ChatView
    from outcry.client.talk import room_name as room_name
    from outcry.client.terms.faults import TermsContradicted as TermsContradicted
    from outcry.client.terms.faults import TermsUnconfirmed as TermsUnconfirmed
    from outcry.client.trader import Trader as Trader
    from outcry.client.trader import TraderStatistics as TraderStatistics
    from outcry.client.viewer import Viewer as Viewer
    from outcry.client.views import SCORE_PARTS as SCORE_PARTS
    from outcry.client.views import AccountView as AccountView
    from outcry.client.views import EnvelopeView as EnvelopeView
    from outcry.client.views import FeesView as FeesView
    from outcry.client.views import FilesView as FilesView
    from outcry.client.views import FillView as FillView
    from outcry.client.views import MarketView as MarketView
    from outcry.client.views import OrderView as OrderView
    from outcry.client.views import Status as Status
    from outcry.client.wallet import Wallet as Wallet
    from outcry.client.wallet import parse_address as parse_address
    from outcry.exchange.envelope import Scope as Scope
    from outcry.exchange.types.actions import Accept as Accept
    from outcry.exchange.types.actions import Action as Action
    from outcry.exchange.types.actions import AllOrNone as AllOrNone
    from outcry.exchange.types.actions import Bracket as Bracket
    from outcry.exchange.types.actions import Cancel as Cancel
    from outcry.exchange.types.actions import CancelAfter as CancelAfter
    from outcry.exchange.types.actions import CancelAll as CancelAll
    from outcry.exchange.types.actions import CancelClient as CancelClient
    from outcry.exchange.types.actions import CloseAccount as CloseAccount
    from outcry.exchange.types.actions import Conditional as Conditional
    from outcry.exchange.types.actions import Fence as Fence
    from outcry.exchange.types.actions import Iceberg as Iceberg
    from outcry.exchange.types.actions import Lifetime as Lifetime
    from outcry.exchange.types.actions import Offer as Offer
    from outcry.exchange.types.actions import Participate as Participate
    from outcry.exchange.types.actions import Pay as Pay
    from outcry.exchange.types.actions import Place as Place
    from outcry.exchange.types.actions import PlaceUntil as PlaceUntil
    from outcry.exchange.types.actions import Reduce as Reduce
    from outcry.exchange.types.actions import Refer as Refer
    from outcry.exchange.types.actions import Replace as Replace
    from outcry.exchange.types.actions import SelfTrade as SelfTrade
    from outcry.exchange.types.actions import Side as Side
    from outcry.exchange.types.actions import Together as Together
    from outcry.exchange.types.actions import Transfer as Transfer
    from outcry.exchange.types.actions import Trigger as Trigger
    from outcry.exchange.types.actions import Twap as Twap
    from outcry.exchange.types.actions import Withdraw as Withdraw
    from outcry.exchange.types.registration import ValidatorKeys as ValidatorKeys
    from outcry.exchange.types.registration import prove_keys as prove_keys
    from outcry.features.leases.types import EndLease as EndLease
    from outcry.features.leases.types import Lease as Lease
    from outcry.features.loans.client.borrower import LoanPosition as LoanPosition
    from outcry.features.loans.client.lender import LentBalance as LentBalance
    from outcry.features.names.types import TakeName as TakeName
    from outcry.features.notes.client.checks import ShownOrigin as ShownOrigin
    from outcry.features.notes.client.checks import ShownPayment as ShownPayment
    from outcry.features.notes.client.faults import AmountUnfit as AmountUnfit
    from outcry.features.notes.client.faults import CarrierTooDear as CarrierTooDear
    from outcry.features.notes.client.faults import LogUnproven as LogUnproven
    from outcry.features.notes.client.faults import NoCarrier as NoCarrier
    from outcry.features.notes.client.faults import NoPool as NoPool
    from outcry.features.notes.client.faults import NoProvingKeys as NoProvingKeys
    from outcry.features.notes.client.faults import NoSuchEntry as NoSuchEntry
    from outcry.features.notes.client.faults import NoSuchPosition as NoSuchPosition
    from outcry.features.notes.client.faults import NotCovered as NotCovered
    from outcry.features.notes.client.faults import NotesTooSmall as NotesTooSmall
    from outcry.features.notes.client.faults import NotOpened as NotOpened
    from outcry.features.notes.client.faults import OnlyViewing as OnlyViewing
    from outcry.features.notes.client.faults import Overtaken as Overtaken
    from outcry.features.notes.client.faults import ShieldedForOther as ShieldedForOther
    from outcry.features.notes.client.faults import Unsettled as Unsettled
    from outcry.features.notes.client.goals import Dealt as Dealt
    from outcry.features.notes.client.shielded_wallet import PrivateBalance as PrivateBalance
    from outcry.features.notes.client.shielded_wallet import Sent as Sent
    from outcry.features.notes.client.shielded_wallet import ShieldedWallet as ShieldedWallet
    from outcry.features.notes.lib.association import AssociationSet as AssociationSet
    from outcry.features.notes.lib.habits import Assessment as Assessment
    from outcry.features.notes.lib.records import Movement as Movement
    from outcry.features.perpetuals.types.actions import AddMargin as AddMargin
    from outcry.features.perpetuals.types.actions import Backstop as Backstop
    from outcry.features.perpetuals.types.actions import Isolate as Isolate
    from outcry.features.perpetuals.types.actions import RemoveMargin as RemoveMargin
    from outcry.features.perpetuals.types.actions import SetLeverage as SetLeverage
    from outcry.features.perpetuals.types.responses import MarginView as MarginView
    from outcry.features.perpetuals.types.responses import PositionView as PositionView
    from outcry.features.rooms.types import CloseRoom as CloseRoom
    from outcry.features.rooms.types import SetRoom as SetRoom
    from outcry.features.staking.client.viewer import ValidatorsView as ValidatorsView
    from outcry.features.staking.types.actions import Join as Join
    from outcry.features.staking.types.actions import Leave as Leave
    from outcry.features.staking.types.actions import RotateKeys as RotateKeys
    from outcry.features.staking.types.actions import TopUp as TopUp
    from outcry.features.staking.types.actions import Unjail as Unjail
    from outcry.features.staking.types.responses import ValidatorView as ValidatorView
else:
    __getattr__, __dir__ = lazy_exports.as_imported(__name__)
