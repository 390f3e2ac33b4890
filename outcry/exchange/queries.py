"""Read-only queries of an exchange between two blocks.

exchange.book(0), exchange.account(address), exchange.statistics()
"""

from bisect import bisect_left
from collections import Counter
from collections.abc import Mapping
from dataclasses import replace
from typing import Generic

from outcry.exchange.context import ExchangeContext, F
from outcry.exchange.feature import Feature
from outcry.exchange.governance.epoch_length import EpochLength
from outcry.exchange.matching.engine import Engine
from outcry.exchange.money.accounts import Account, Accounts
from outcry.exchange.money.conservation import Conservation
from outcry.exchange.money.fees import Fees
from outcry.exchange.money.inbox import Inbox
from outcry.exchange.money.light_rollups import LightRollups
from outcry.exchange.money.outflow import OutflowLimits
from outcry.exchange.money.rollups import Rollups
from outcry.exchange.money.withdrawals import WithdrawalQueue
from outcry.exchange.orders.commitments import Commitments
from outcry.exchange.orders.expiry import Expiries
from outcry.exchange.orders.offers import Offers, PrivateOffer
from outcry.exchange.orders.switches import Switches
from outcry.exchange.pauses import Pauses
from outcry.exchange.types.faults import StateCorrupt
from outcry.exchange.types.genesis import Market
from outcry.exchange.types.registration import Registration
from outcry.exchange.types.reports import OwedReports
from outcry.exchange.views import (
    CHECKSUM_LEVELS,
    AccountView,
    BookView,
    ExchangeStatistics,
    OfferView,
    OrderView,
    RoomView,
    account_view,
    book_view,
    offer_view,
    order_view,
    room_view,
)
from outcry.features.leases.rules import Leases
from outcry.features.loans.rules import Loans
from outcry.features.names.rules import Names
from outcry.features.notes.rules import Notes
from outcry.features.perpetuals.rules.feature import Perpetuals
from outcry.features.rooms.rules import Rooms
from outcry.features.staking.rules.admission import ValidatorAdmission
from outcry.features.staking.rules.elections import Elections
from outcry.features.staking.rules.stakes import Staking
from outcry.features.staking.rules.trees import ValidatorTrees
from outcry.primitives.merkle import MerkleTree

OFFERS_SHOWN_ITEMS_MAX = 200  # of those made to an account; older ones are on the next page


class _FeatureAttribute(Generic[F]):
    """An attribute that gives an exchange's feature of one kind, or None."""

    def __init__(self, kind: type[F]) -> None:
        self._kind = kind

    def __get__(self, exchange: "Queries | None", _owner: type) -> F | None:
        return None if exchange is None else exchange.context.get(self._kind)


class Queries:
    """The reading side of an exchange; `Exchange` has the state that it reads."""

    context: ExchangeContext
    accounts: Accounts
    engine: Engine
    commitments: Commitments
    fees: Fees
    inbox: Inbox
    pauses: Pauses
    rollups: Rollups
    withdrawals: WithdrawalQueue
    features: tuple[Feature, ...]
    _money: Conservation
    _tree: MerkleTree

    # Shorthands. Any feature is found by `exchange.context.get`.
    leases = _FeatureAttribute(Leases)
    loans = _FeatureAttribute(Loans)
    notes = _FeatureAttribute(Notes)
    perpetuals = _FeatureAttribute(Perpetuals)
    staking = _FeatureAttribute(Staking)

    @property
    def height(self) -> int:
        """That of the last block, 0 before the first."""
        return self.context.height

    @property
    def time_ms(self) -> int:
        """That of the last block."""
        return self.context.time_ms

    @property
    def markets(self) -> list[Market]:
        """All that there ever were, by number; `is_open` says which of them take orders."""
        return self.context.markets

    def is_open(self, market: int) -> bool:
        """Whether a market takes orders."""
        return not self.engine.books[market].is_closed

    def book(self, market: int, depth: int = CHECKSUM_LEVELS, step: int = 1) -> BookView:
        """The best `depth` levels of a market, merged into steps of `step` ticks.

        Errors: `UnknownMarket`.
        """
        closed = market in self.commitments.closed
        return book_view(self.engine.book(market), depth, closed, step)

    def account(self, address: bytes) -> AccountView | None:
        """The account owned by `address`, None before its first deposit."""
        account = self.accounts.get(address)
        if account is None:
            return None
        return self._view(account)

    def accounts_of(self, owner: bytes) -> list[AccountView]:
        """All accounts of an owner, by number; none before the main one has got a deposit."""
        main = self.accounts.get(owner)
        if main is None:
            return []
        others = [account for _, account in sorted(main.subaccounts.items())]
        return [self._view(account) for account in (main, *others)]

    def _view(self, account: Account) -> AccountView:
        cancel_at_ms, fees = self.context.the(Switches).at_ms(account), self.fees.standing(account)
        resting = self.context.the(Names).resting(account.owner)
        return account_view(account, cancel_at_ms, fees, resting)

    def has_standing(self, address: bytes) -> bool:
        """Whether the owner of an account has ever traded, or has a stake."""
        account = self.accounts.get(address)
        if account is None:
            return False
        return account in self.fees.volumes or bool(account.owner.bonded)

    def name_of(self, address: bytes) -> str:
        """What the owner of an account is called; empty for who has no name, or no account."""
        account = self.accounts.get(address)
        return "" if account is None else account.owner.name

    def owner_called(self, name: str) -> bytes | None:
        """The main account of the owner with this name; None if there is none."""
        owner = self.context.the(Names).owner(name)
        return None if owner is None else owner.address

    def rooms(self) -> list[RoomView]:
        """All community rooms, the oldest first."""
        rooms = self.context.the(Rooms)
        return [room_view(room, rooms.bond) for room in rooms.all()]

    def open_orders(self, address: bytes, market: int | None = None) -> list[OrderView]:
        """The open orders of an account in one market or in all, in the order of placement.

        Errors: `UnknownAccount`.
        """
        expiries = self.context.the(Expiries)
        return [
            order_view(order, expiries.until_ms(order.market, order.number))
            for order in self.accounts.known(address).open_orders(market)
        ]

    def offers(self, address: bytes, before: int | None = None) -> list[OfferView]:
        """The private offers that an account makes, then the newest of those made to it, of which
        there are `OFFERS_SHOWN_ITEMS_MAX` at most; each of both from the oldest to the newest.
        With `before`, only those made to it with a lower number."""
        account = self.accounts.get(address)
        outside = [] if account is None or before is not None else account.waiting_orders()
        made = [item for item in outside if isinstance(item, PrivateOffer)]
        received = self.context.the(Offers).received(address)
        if before is not None:
            del received[bisect_left(received, before, key=lambda item: item.number) :]
        return [offer_view(item) for item in [*made, *received[-OFFERS_SHOWN_ITEMS_MAX:]]]

    def account_proof(self, address: bytes) -> tuple[int, bytes, list[list[bytes]]]:
        """(index, leaf, path) for `primitives.merkle.verify` against the first of `root_parts`.

        Errors: `UnknownAccount`.
        """
        account = self.accounts.known(address)
        return account.index, self._tree.leaf(account.index), self._tree.proof(account.index)

    def account_content(self, address: bytes) -> bytes:
        """What the leaf of an account is the digest of; see `Account.content`.

        Errors: `UnknownAccount`.
        """
        return self.accounts.content(self.accounts.known(address))

    @property
    def changed_epoch_ms(self) -> int:
        """The length that a proposal has given to later epochs; 0 if it is that of the genesis."""
        length = self.context.get(EpochLength)
        return 0 if length is None else length.changed_ms

    @property
    def validator_trees(self) -> Mapping[bytes, bytes]:
        """The packed validators of the recent trees that rollup blocks have stated, by root."""
        trees = self.context.get(ValidatorTrees)
        return {} if trees is None else trees.kept

    def owed_reports(self) -> OwedReports:
        """The reports that voters have owed to all features in this epoch."""
        owed = [feature.owed_reports() for feature in self.context.features.values()]
        hits = sum((Counter(one.hits) for one in owed), Counter[bytes]())
        return OwedReports(sum(one.chances for one in owed), hits)

    def roster(self) -> list[Registration]:
        """Who can be elected, or still is, by ascending operator; empty without staking."""
        elections = self.context.get(Elections)
        found = [] if elections is None else elections.roster()
        return [replace(one, awaits_admission=self.awaits_admission(one.operator)) for one in found]

    def awaits_admission(self, operator: bytes) -> bool:
        """Whether an operator has a validator that cannot be elected until it is admitted."""
        admission = self.context.get(ValidatorAdmission)
        return admission is not None and admission.is_awaited_by(operator)

    def included_height(self, height: int) -> int:
        """The height up to which the rollup block that was cut at `height` includes all trades."""
        return self.context.the(LightRollups).included_height(height)

    def statistics(self) -> ExchangeStatistics:
        """Counts after the last block."""
        return ExchangeStatistics(
            self.height,
            len(self.accounts),
            sum(account.open_count for account in self.accounts.by_index),
            sum(book.trades for book in self.engine.books),
            len(self.withdrawals),
            len(self.commitments),
            self._deadlines,
            self.rollups.number,
            self.inbox.statistics(),
            None if self.staking is None else self.staking.statistics(),
            sum(book.watched for book in self.engine.books),
            None if self.leases is None else self.leases.statistics(),
            len(self.context.the(Rooms)),
            len(self.pauses.in_force),
            self.context.the(OutflowLimits).count,
        )

    @property
    def _deadlines(self) -> int:
        """How many times are remembered at which something ends; some have lost their meaning."""
        context = self.context
        return (
            len(context.the(Expiries)) + len(context.the(Switches)) + context.the(Offers).deadlines
        )

    def audit(self) -> None:
        """Count everything again from nothing, reservations and the account tree included.

        Errors: `StateCorrupt`.
        """
        self._money.audit(self.features)
        for account in self.accounts.by_index:
            if self._tree.leaf(account.index) != self.accounts.leaf(account):
                raise StateCorrupt(f"the leaf of account {account.index} is out of date")
        for feature in self.features:
            if feature not in self.pauses.features:
                feature.audit()
