"""The errors that refuse an envelope or one of its actions, or stop an exchange.

RemoteFault
  EnvelopeFault   the envelope as a whole is refused; see `exchange.types.faults.envelopes`
  ActionFault     one of its actions is; see the files beside this one, by subject
  EntryMismatch
LocalFault        see `exchange.types.faults.local`

All are listed with their codes in docs/errors.md.
"""

from outcry.exchange.types.faults.accounts import AccountBound as AccountBound
from outcry.exchange.types.faults.accounts import KeyRestricted as KeyRestricted
from outcry.exchange.types.faults.accounts import NoStaking as NoStaking
from outcry.exchange.types.faults.accounts import UnknownRecipient as UnknownRecipient
from outcry.exchange.types.faults.commitments import BondTooSmall as BondTooSmall
from outcry.exchange.types.faults.commitments import NoCommitments as NoCommitments
from outcry.exchange.types.faults.commitments import RepeatedCommitment as RepeatedCommitment
from outcry.exchange.types.faults.commitments import TooManyWaiting as TooManyWaiting
from outcry.exchange.types.faults.commitments import UnknownCommitment as UnknownCommitment
from outcry.exchange.types.faults.envelopes import BadKeys as BadKeys
from outcry.exchange.types.faults.envelopes import BadSignature as BadSignature
from outcry.exchange.types.faults.envelopes import CounterTooHigh as CounterTooHigh
from outcry.exchange.types.faults.envelopes import EnvelopeFault as EnvelopeFault
from outcry.exchange.types.faults.envelopes import Expired as Expired
from outcry.exchange.types.faults.envelopes import InvalidWithdrawal as InvalidWithdrawal
from outcry.exchange.types.faults.envelopes import KeyNotAuthorized as KeyNotAuthorized
from outcry.exchange.types.faults.envelopes import LifetimeTooLong as LifetimeTooLong
from outcry.exchange.types.faults.envelopes import MalformedEnvelope as MalformedEnvelope
from outcry.exchange.types.faults.envelopes import NonceUsed as NonceUsed
from outcry.exchange.types.faults.envelopes import OversizedEnvelope as OversizedEnvelope
from outcry.exchange.types.faults.envelopes import SealedWrongly as SealedWrongly
from outcry.exchange.types.faults.envelopes import StaleAuthorization as StaleAuthorization
from outcry.exchange.types.faults.envelopes import UnknownAccount as UnknownAccount
from outcry.exchange.types.faults.envelopes import VoidBondMissing as VoidBondMissing
from outcry.exchange.types.faults.envelopes import WithdrawalExpired as WithdrawalExpired
from outcry.exchange.types.faults.envelopes import WithdrawalRepeated as WithdrawalRepeated
from outcry.exchange.types.faults.envelopes import WrongNetwork as WrongNetwork
from outcry.exchange.types.faults.fees import NoReferrals as NoReferrals
from outcry.exchange.types.faults.fees import ReferralFixed as ReferralFixed
from outcry.exchange.types.faults.fees import UnknownReferrer as UnknownReferrer
from outcry.exchange.types.faults.halts import BeyondBand as BeyondBand
from outcry.exchange.types.faults.halts import MarketHalted as MarketHalted
from outcry.exchange.types.faults.local import BlockOutOfOrder as BlockOutOfOrder
from outcry.exchange.types.faults.local import EpochInvalid as EpochInvalid
from outcry.exchange.types.faults.local import InvalidGenesis as InvalidGenesis
from outcry.exchange.types.faults.local import SnapshotUnreadable as SnapshotUnreadable
from outcry.exchange.types.faults.local import StateCorrupt as StateCorrupt
from outcry.exchange.types.faults.money import EntryMismatch as EntryMismatch
from outcry.exchange.types.faults.money import FeeTooHigh as FeeTooHigh
from outcry.exchange.types.faults.money import FullRollupRefused as FullRollupRefused
from outcry.exchange.types.faults.money import TooManyWithdrawals as TooManyWithdrawals
from outcry.exchange.types.faults.money import UnknownToken as UnknownToken
from outcry.exchange.types.faults.offers import OfferTooSmall as OfferTooSmall
from outcry.exchange.types.faults.offers import UnknownOffer as UnknownOffer
from outcry.exchange.types.faults.orders import ActionFault as ActionFault
from outcry.exchange.types.faults.orders import AuctionMarket as AuctionMarket
from outcry.exchange.types.faults.orders import DuplicateClientId as DuplicateClientId
from outcry.exchange.types.faults.orders import InsufficientFunds as InsufficientFunds
from outcry.exchange.types.faults.orders import InvalidOrder as InvalidOrder
from outcry.exchange.types.faults.orders import NoLiquidity as NoLiquidity
from outcry.exchange.types.faults.orders import NotFillable as NotFillable
from outcry.exchange.types.faults.orders import NotTogether as NotTogether
from outcry.exchange.types.faults.orders import PartsTooSmall as PartsTooSmall
from outcry.exchange.types.faults.orders import ReducesNothing as ReducesNothing
from outcry.exchange.types.faults.orders import SwitchTooShort as SwitchTooShort
from outcry.exchange.types.faults.orders import TimeOver as TimeOver
from outcry.exchange.types.faults.orders import TooManyConditionals as TooManyConditionals
from outcry.exchange.types.faults.orders import TooManyOrders as TooManyOrders
from outcry.exchange.types.faults.orders import TriggerReached as TriggerReached
from outcry.exchange.types.faults.orders import UnknownMarket as UnknownMarket
from outcry.exchange.types.faults.orders import UnknownOrder as UnknownOrder
from outcry.exchange.types.faults.orders import WouldMatch as WouldMatch
from outcry.exchange.types.faults.orders import WrongExit as WrongExit
from outcry.exchange.types.faults.pools import TooManySteps as TooManySteps
from outcry.exchange.types.faults.work import EnvelopesWait as EnvelopesWait
from outcry.exchange.types.faults.work import Overdrawn as Overdrawn
