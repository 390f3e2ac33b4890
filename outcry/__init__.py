"""Outcry for traders: everything that a program needs, in one import.

    import trio
    from outcry import Trader, Wallet

    async def main():
        wallet = Wallet.load("outcry-wallet.json", passphrase)
        async with Trader.connect("http://127.0.0.1:8001", wallet) as trader:
            order = await trader.buy("BTC-USD", "0.25", "30000")
            await trader.confirm(order)

    trio.run(main)

docs/examples has more.
"""

from typing import TYPE_CHECKING

from outcry.primitives.compiled import prefer_compiled
from outcry.primitives.lazy_exports import face_of

prefer_compiled()

if TYPE_CHECKING:  # a node, or `outcry --help`, does without the traders' part
    from outcry.client import SCORE_PARTS as SCORE_PARTS
    from outcry.client import Accept as Accept
    from outcry.client import AccountDayView as AccountDayView
    from outcry.client import AccountUnproven as AccountUnproven
    from outcry.client import AccountView as AccountView
    from outcry.client import Action as Action
    from outcry.client import AddMargin as AddMargin
    from outcry.client import AllOrNone as AllOrNone
    from outcry.client import Amount as Amount
    from outcry.client import AmountOffGrid as AmountOffGrid
    from outcry.client import Assessment as Assessment
    from outcry.client import AssociationSet as AssociationSet
    from outcry.client import AuctionView as AuctionView
    from outcry.client import Backstop as Backstop
    from outcry.client import BackstopView as BackstopView
    from outcry.client import BalanceView as BalanceView
    from outcry.client import BookDiverged as BookDiverged
    from outcry.client import BookView as BookView
    from outcry.client import Bracket as Bracket
    from outcry.client import Cancel as Cancel
    from outcry.client import CancelAfter as CancelAfter
    from outcry.client import CancelAll as CancelAll
    from outcry.client import CancelClient as CancelClient
    from outcry.client import CandleView as CandleView
    from outcry.client import CarrierTooDear as CarrierTooDear
    from outcry.client import Chain as Chain
    from outcry.client import ChainRefused as ChainRefused
    from outcry.client import ChainStatistics as ChainStatistics
    from outcry.client import ChainUnreachable as ChainUnreachable
    from outcry.client import ChatView as ChatView
    from outcry.client import ClaimView as ClaimView
    from outcry.client import ClientFault as ClientFault
    from outcry.client import CloseAccount as CloseAccount
    from outcry.client import CloseRoom as CloseRoom
    from outcry.client import CollateralView as CollateralView
    from outcry.client import CollectedView as CollectedView
    from outcry.client import Conditional as Conditional
    from outcry.client import ContradictionView as ContradictionView
    from outcry.client import CostView as CostView
    from outcry.client import DeviceInUse as DeviceInUse
    from outcry.client import DutyView as DutyView
    from outcry.client import EndLease as EndLease
    from outcry.client import EnvelopeView as EnvelopeView
    from outcry.client import FeesView as FeesView
    from outcry.client import Fence as Fence
    from outcry.client import FilesView as FilesView
    from outcry.client import FileUnproven as FileUnproven
    from outcry.client import FileView as FileView
    from outcry.client import FillView as FillView
    from outcry.client import ForgedMessage as ForgedMessage
    from outcry.client import Grid as Grid
    from outcry.client import HoldingView as HoldingView
    from outcry.client import Iceberg as Iceberg
    from outcry.client import InstalmentView as InstalmentView
    from outcry.client import InsuranceView as InsuranceView
    from outcry.client import InvalidKey as InvalidKey
    from outcry.client import InvalidPhrase as InvalidPhrase
    from outcry.client import Isolate as Isolate
    from outcry.client import Join as Join
    from outcry.client import KeysUnproven as KeysUnproven
    from outcry.client import Lease as Lease
    from outcry.client import LeasesView as LeasesView
    from outcry.client import LeaseView as LeaseView
    from outcry.client import Leave as Leave
    from outcry.client import Lifetime as Lifetime
    from outcry.client import LiquidationView as LiquidationView
    from outcry.client import LogUnproven as LogUnproven
    from outcry.client import MarginEntryView as MarginEntryView
    from outcry.client import MarginTierView as MarginTierView
    from outcry.client import MarginView as MarginView
    from outcry.client import MarketView as MarketView
    from outcry.client import MeasureView as MeasureView
    from outcry.client import Mined as Mined
    from outcry.client import Movement as Movement
    from outcry.client import NetworkMismatch as NetworkMismatch
    from outcry.client import NoCarrier as NoCarrier
    from outcry.client import NoChain as NoChain
    from outcry.client import NodeMisbehaved as NodeMisbehaved
    from outcry.client import NodeUnreachable as NodeUnreachable
    from outcry.client import NoPool as NoPool
    from outcry.client import NoProvingKeys as NoProvingKeys
    from outcry.client import NoSuchEntry as NoSuchEntry
    from outcry.client import NoSuchGroup as NoSuchGroup
    from outcry.client import NotCredited as NotCredited
    from outcry.client import NotesTooSmall as NotesTooSmall
    from outcry.client import NotExecuted as NotExecuted
    from outcry.client import Offer as Offer
    from outcry.client import OfferView as OfferView
    from outcry.client import OnlyViewing as OnlyViewing
    from outcry.client import OracleMarketView as OracleMarketView
    from outcry.client import OracleView as OracleView
    from outcry.client import OrderRejected as OrderRejected
    from outcry.client import OrderView as OrderView
    from outcry.client import OutcomeUnknown as OutcomeUnknown
    from outcry.client import ParentOrderView as ParentOrderView
    from outcry.client import Participate as Participate
    from outcry.client import Pay as Pay
    from outcry.client import PerpetualView as PerpetualView
    from outcry.client import Place as Place
    from outcry.client import PlaceUntil as PlaceUntil
    from outcry.client import PoolView as PoolView
    from outcry.client import PositionView as PositionView
    from outcry.client import PostedView as PostedView
    from outcry.client import PreviewView as PreviewView
    from outcry.client import PriceReportView as PriceReportView
    from outcry.client import PrivateBalance as PrivateBalance
    from outcry.client import PrivateTradeView as PrivateTradeView
    from outcry.client import Purse as Purse
    from outcry.client import RateView as RateView
    from outcry.client import ReceiptInvalid as ReceiptInvalid
    from outcry.client import Reduce as Reduce
    from outcry.client import Refer as Refer
    from outcry.client import RefusedByNode as RefusedByNode
    from outcry.client import RemoveMargin as RemoveMargin
    from outcry.client import Replace as Replace
    from outcry.client import RestingNameView as RestingNameView
    from outcry.client import Reverted as Reverted
    from outcry.client import RiskView as RiskView
    from outcry.client import RoomView as RoomView
    from outcry.client import RotateKeys as RotateKeys
    from outcry.client import Scope as Scope
    from outcry.client import ScoreView as ScoreView
    from outcry.client import SelfTrade as SelfTrade
    from outcry.client import Sent as Sent
    from outcry.client import SetLeverage as SetLeverage
    from outcry.client import SetRoom as SetRoom
    from outcry.client import ShieldedForOther as ShieldedForOther
    from outcry.client import ShownOrigin as ShownOrigin
    from outcry.client import ShownPayment as ShownPayment
    from outcry.client import Side as Side
    from outcry.client import SourceView as SourceView
    from outcry.client import StandingView as StandingView
    from outcry.client import StatisticsView as StatisticsView
    from outcry.client import Status as Status
    from outcry.client import Stream as Stream
    from outcry.client import StreamBroken as StreamBroken
    from outcry.client import StreamStatistics as StreamStatistics
    from outcry.client import Submission as Submission
    from outcry.client import TakeName as TakeName
    from outcry.client import Together as Together
    from outcry.client import TopUp as TopUp
    from outcry.client import Trader as Trader
    from outcry.client import TraderStatistics as TraderStatistics
    from outcry.client import TradeView as TradeView
    from outcry.client import Transfer as Transfer
    from outcry.client import Trigger as Trigger
    from outcry.client import Twap as Twap
    from outcry.client import Unanswered as Unanswered
    from outcry.client import Unjail as Unjail
    from outcry.client import UnknownSymbol as UnknownSymbol
    from outcry.client import Unmined as Unmined
    from outcry.client import Unsettled as Unsettled
    from outcry.client import Update as Update
    from outcry.client import ValidatorKeys as ValidatorKeys
    from outcry.client import ValidatorsView as ValidatorsView
    from outcry.client import ValidatorView as ValidatorView
    from outcry.client import Viewer as Viewer
    from outcry.client import WaitingOrderView as WaitingOrderView
    from outcry.client import Wallet as Wallet
    from outcry.client import WalletExists as WalletExists
    from outcry.client import WalletInvalid as WalletInvalid
    from outcry.client import Withdraw as Withdraw
    from outcry.client import WrongChain as WrongChain
    from outcry.client import parse_address as parse_address
    from outcry.client import phrase_of as phrase_of
    from outcry.client import plain as plain
    from outcry.client import prove_keys as prove_keys
    from outcry.client import text as text
    from outcry.client import units as units
    from outcry.client import wallet_of as wallet_of
else:
    __getattr__, __dir__ = face_of(__name__, "client")
