"""Names that earlier releases exported, and that programs may still use.

The SDK calls these itself, because a released subclass may override them, or have the name of a
namespace for something else. `outcry` and `outcry.client` export the features' classes that are
imported here. Add none: a new feature exports its classes from its own `client`.
"""

from __future__ import annotations

import warnings
from typing import TYPE_CHECKING, Final, cast

from outcry.primitives import lazy_exports

if TYPE_CHECKING:
    from collections.abc import Awaitable

    from outcry.client.amounts import Amount
    from outcry.client.envelopes.submission import Submission
    from outcry.client.trader import Trader
    from outcry.features.leases.client.viewer import LeasesView as LeasesView
    from outcry.features.leases.types import EndLease as EndLease
    from outcry.features.leases.types import Lease as Lease
    from outcry.features.leases.types import LeaseView as LeaseView
    from outcry.features.loans.client.borrower import LoanPosition as LoanPosition
    from outcry.features.loans.client.lender import LentBalance as LentBalance
    from outcry.features.loans.types.responses import BidView as BidView
    from outcry.features.loans.types.responses import LoansView as LoansView
    from outcry.features.loans.types.responses import RoundView as RoundView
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
    from outcry.features.notes.client.shielded_wallet import Purse as Purse
    from outcry.features.notes.client.shielded_wallet import Sent as Sent
    from outcry.features.notes.client.shielded_wallet import ShieldedWallet as ShieldedWallet
    from outcry.features.notes.lib.association import AssociationSet as AssociationSet
    from outcry.features.notes.lib.habits import Assessment as Assessment
    from outcry.features.notes.lib.records import Movement as Movement
    from outcry.features.notes.types.responses import PoolView as PoolView
    from outcry.features.perpetuals.types.actions import AddMargin as AddMargin
    from outcry.features.perpetuals.types.actions import Backstop as Backstop
    from outcry.features.perpetuals.types.actions import Isolate as Isolate
    from outcry.features.perpetuals.types.actions import RemoveMargin as RemoveMargin
    from outcry.features.perpetuals.types.actions import SetLeverage as SetLeverage
    from outcry.features.perpetuals.types.responses import BackstopView as BackstopView
    from outcry.features.perpetuals.types.responses import CollateralView as CollateralView
    from outcry.features.perpetuals.types.responses import InstalmentView as InstalmentView
    from outcry.features.perpetuals.types.responses import InsuranceView as InsuranceView
    from outcry.features.perpetuals.types.responses import LiquidationView as LiquidationView
    from outcry.features.perpetuals.types.responses import MarginEntryView as MarginEntryView
    from outcry.features.perpetuals.types.responses import MarginTierView as MarginTierView
    from outcry.features.perpetuals.types.responses import MarginView as MarginView
    from outcry.features.perpetuals.types.responses import OracleMarketView as OracleMarketView
    from outcry.features.perpetuals.types.responses import OracleView as OracleView
    from outcry.features.perpetuals.types.responses import PerpetualView as PerpetualView
    from outcry.features.perpetuals.types.responses import PositionView as PositionView
    from outcry.features.perpetuals.types.responses import PostedView as PostedView
    from outcry.features.perpetuals.types.responses import PreviewView as PreviewView
    from outcry.features.perpetuals.types.responses import PriceReportView as PriceReportView
    from outcry.features.perpetuals.types.responses import SourceView as SourceView
    from outcry.features.rooms.types import CloseRoom as CloseRoom
    from outcry.features.rooms.types import SetRoom as SetRoom
    from outcry.features.staking.client.viewer import ValidatorsView as ValidatorsView
    from outcry.features.staking.types.actions import Join as Join
    from outcry.features.staking.types.actions import Leave as Leave
    from outcry.features.staking.types.actions import RotateKeys as RotateKeys
    from outcry.features.staking.types.actions import TopUp as TopUp
    from outcry.features.staking.types.actions import Unjail as Unjail
    from outcry.features.staking.types.responses import ContradictionView as ContradictionView
    from outcry.features.staking.types.responses import CostView as CostView
    from outcry.features.staking.types.responses import DutyView as DutyView
    from outcry.features.staking.types.responses import ScoreView as ScoreView
    from outcry.features.staking.types.responses import ValidatorView as ValidatorView

NAMESPACES: Final = {"staking": "validators", "amm": "liquidity"}
"""The namespaces that are not named as their features; `viewer.staking` are the genesis' rules."""

VIEWER_METHODS: Final = {
    "perpetual_symbols": "perpetuals.symbols",
    "terms": "perpetuals.terms",
    "perpetual": "perpetuals.market",
    "funding": "perpetuals.funding",
    "liquidations": "perpetuals.liquidations",
    "insurance": "perpetuals.insurance",
    "oracle": "perpetuals.oracle",
    "account_margins": "perpetuals.account_margins",
    "account_margin_history": "perpetuals.account_margin_history",
    "pool": "notes.pool",
    "pool_log": "notes.log",
    "purse": "notes.wallet",
    "check_payment": "notes.check_payment",
    "check_origin": "notes.check_origin",
    "loan_rounds": "loans.rounds",
    "loan_bids": "loans.bids",
    "validator": "validators.get",
    "score": "validators.score",
    "evidence": "validators.evidence",
    "resolutions": "validators.resolutions",
    "check_joining": "validators.check_joining",
    "leases_of": "leases.of",
    "account_of": "names.account_of",
}
"""The methods of a viewer that are in a namespace, and their paths there."""

TRADER_METHODS: Final = {
    "add_margin": "perpetuals.add_margin",
    "remove_margin": "perpetuals.remove_margin",
    "margin": "perpetuals.margin",
    "margin_history": "perpetuals.margin_history",
    "positions": "perpetuals.positions",
    "position": "perpetuals.position",
    "holder_of": "perpetuals.holder_of",
    "isolated": "perpetuals.isolated",
    "set_leverage": "perpetuals.set_leverage",
    "close_position": "perpetuals.close_position",
    "protect": "perpetuals.protect",
    "isolate": "perpetuals.isolate",
    "backstop": "perpetuals.backstop",
    "preview": "perpetuals.preview",
    "shield": "notes.shield",
    "bid_for_pledges": "loans.bid",
    "end_bid": "loans.end_bid",
    "liquidate_exposed": "loans.liquidate_exposed",
    "open_market": "listings.open_market",
    "close_market": "listings.close_market",
    "join": "validators.join",
    "top_up": "validators.top_up",
    "check_stake": "validators.check_stake",
    "leave": "validators.leave",
    "unjail": "validators.unjail",
    "rotate_keys": "validators.rotate_keys",
    "authorize_staking": "validators.authorize_staking",
    "lease_file": "leases.lease_file",
    "end_lease": "leases.end_lease",
    "take_name": "names.take",
    "set_room": "rooms.set_room",
    "close_room": "rooms.close_room",
}
"""The same for a trader."""


class TraderAliases:
    """`Trader` methods that are kept for compatibility and are not simple aliases."""

    async def close(
        self, market: str = "account", size: Amount | None = None, price: Amount | None = None
    ) -> Submission:
        """Call `perpetuals.close_position` if you pass a market, or `close_account` otherwise.

        Calling this without arguments issues a warning, because it closes the account rather than
        the connection. The connection closes when the `with` block exits.
        """
        return await self._close_position_or_account(market, size, price)

    def _close_position_or_account(
        self, market: str = "account", size: Amount | None = None, price: Amount | None = None
    ) -> Awaitable[Submission]:
        """`close` as a plain function, so that it warns in the caller's thread in all styles."""
        trader = cast("Trader", super())  # a subclass's own `close_position` may call `close`
        if (market, size, price) != ("account", None, None):
            return trader.close_position(market, size, price)
        warnings.warn(
            "trader.close() closes the account, not the connection; if you mean that, call "
            "trader.close_account()",
            stacklevel=3,
        )
        return trader.close_account()


def as_written(room: str) -> lazy_exports.ModuleHooks:
    """The former name of `lazy_exports.as_imported`, which 0.2.0 exported by accident."""
    return lazy_exports.as_imported(room)
