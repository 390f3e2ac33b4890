"""What owners have allowed, read from the input of blocks alone.

    mandates.read(block, result)
    mandates.use(event.source, event.account, event.units, ("withdraw", token, recipient))

A *mandate* is what one transaction or inbox entry allows: so many units or lots for each purpose.
It lasts, because orders trade later, and each use reduces it.
"""

from collections import Counter
from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from fractions import Fraction
from functools import cache

from outcry.exchange import Admitted, BlockInput, BlockResult, Entry, EntryKind, Void
from outcry.exchange.admission import scope_needed, unsigned
from outcry.exchange.envelope import Authorization, Envelope, SealedEnvelope, SignedWithdrawal
from outcry.exchange.money.system_accounts import burn_address, pool_address
from outcry.exchange.types import actions as core
from outcry.exchange.types.events import ActionRejected, Authorized, Rejected
from outcry.exchange.types.faults import (
    EnvelopesWait,
    Expired,
    Overdrawn,
    SealedWrongly,
    TooManySteps,
)
from outcry.exchange.types.genesis import ExchangeGenesis, Token, margin_token
from outcry.exchange.types.subaccounts import SUBACCOUNTS_PER_OWNER_MAX, subaccount_address
from outcry.features.amm.types import actions as amm
from outcry.features.crosschain.types.actions import OpenLock, StepLock
from outcry.features.crosschain.types.terms import LockTerms
from outcry.features.funds.types import actions as funds
from outcry.features.leases.types import Lease
from outcry.features.loans.types import actions as loans
from outcry.features.marketplace.types import actions as shop
from outcry.features.marketplace.types.featured import BidForPlacement
from outcry.features.marketplace.types.terms import escrow_address
from outcry.features.notes.types import actions as notes
from outcry.features.outcomes.types.actions import PlaceOutcome
from outcry.features.perpetuals.types import actions as perpetuals
from outcry.features.pricing.types.actions import BuyDownloads
from outcry.features.pricing.types.events import ServicePaid
from outcry.features.staking.types.actions import Join, TopUp
from outcry.features.staking.types.delegation import Delegate, Unbond
from outcry.features.tokens.types.actions import ProposeToken
from outcry.primitives.faults import RemoteFault
from tests.all_features.findings import Violation, require

ANY = None  # in place of the side or the price of a trade, or the token of a payment
ALL = 1 << 128  # in place of an amount
TOO_MUCH_WORK = Overdrawn.code, EnvelopesWait.code, TooManySteps.code

Purpose = tuple[object, ...]
Allowances = Iterable[tuple[Purpose, int]]


@dataclass(slots=True)
class Mandate:
    """What is `left` for each purpose, out of these `accounts`."""

    accounts: Sequence[bytes]
    left: Counter[Purpose]


class Mandates:
    """All mandates of a history, by the id of their transaction or entry."""

    def __init__(
        self, genesis: ExchangeGenesis, network: bytes, tokens: Mapping[int, Token]
    ) -> None:
        self._genesis, self._network, self._tokens = genesis, network, tokens
        self._all: dict[bytes, Mandate] = {}
        self._owners: dict[bytes, bytes] = {}
        self._keys: dict[tuple[bytes, bytes], Authorization] = {}
        self._sealed: dict[bytes, bytes] = {}  # the accounts of sealed envelopes
        self.entries: dict[int, Entry] = {}
        self.locks: dict[bytes, LockTerms] = {}  # that traders have consented to
        self.stakes: Counter[bytes] = Counter()  # by operator, because their events name no source

    def owner_of(self, address: bytes) -> bytes:
        """The main account of an account."""
        return self._owners.get(address, address)

    def use(self, source: bytes, account: bytes, amount: int, *purposes: Purpose) -> None:
        """Take an amount from what `source` allows for these purposes. Errors: `Violation`."""
        require(amount >= 0, f"the amount {amount} is negative")
        mandate = self._all.get(source)
        if mandate is None or account not in mandate.accounts:
            raise Violation(f"account {account.hex()} has not sent {source.hex()[:16]}")
        for purpose in purposes:
            part = min(amount, mandate.left[purpose])
            mandate.left[purpose] -= part
            amount -= part
        if amount:
            raise Violation(f"account {account.hex()} has allowed {amount} less for {purposes[0]}")

    def read(self, block: BlockInput, result: BlockResult) -> None:
        """Note what the inbox entries and the transactions of a block allow."""
        for _, seen in block.observations[:1]:
            for entry in seen.entries:
                if entry.index not in self.entries:
                    self._read_entry(entry)
        refused = {event.source for event in result.events if type(event) is Rejected}
        carried = {item.id for item in result.carried}
        for item in block.transactions:
            if isinstance(item, Void) and item.code == SealedWrongly.code:
                self._grant(item.id, [item.admitted.transaction.account], self._bond("void"))
            elif isinstance(item, Admitted) and item.id not in refused:
                self._read_transaction(item, block.time_ms)
            if isinstance(item, Admitted) and isinstance(item.transaction, SealedEnvelope):
                self._sealed[item.id] = item.transaction.account
        for event in result.events:
            if type(event) in (Rejected, ActionRejected) and event.code in TOO_MUCH_WORK:
                self._allow_void_bond(event.source)
            if type(event) is Rejected and event.code == Expired.code and event.source in carried:
                self._allow_void_bond(event.source)
            if type(event) is Authorized and event.scope:
                self.use(event.source, event.account, 1, ("key", event.key, event.scope))

    def _allow_void_bond(self, source: bytes) -> None:
        """Rule: a sealed envelope costs a bond if it is refused for work or expires waiting."""
        if (account := self._sealed.pop(source, None)) is not None:
            mandate = self._all.setdefault(source, Mandate([account], Counter()))
            mandate.left.update(dict(self._bond("void")))

    def _read_transaction(self, item: Admitted, time_ms: int) -> None:
        """Record what a transaction authorizes.

        Errors: `Violation` if it is signed by a key that lacks the owner's authorization.
        """
        match signed := item.transaction:
            case Authorization():
                self._know(signed.account)
                self._keys[signed.account, signed.key] = signed
                self._grant(item.id, [signed.account], [(("key", signed.key, signed.scope), 1)])
            case SignedWithdrawal():
                number = {token.symbol: at for at, token in self._tokens.items()}[signed.token]
                units = int(Fraction(signed.amount) * 10 ** self._tokens[number].decimals)
                purpose = "withdraw", number, signed.receiver
                self._grant(item.id, [signed.account], [(purpose, units)])
            case Envelope() | SealedEnvelope():
                key = self._keys.get((self.owner_of(signed.account), signed.key))
                require(
                    key is not None
                    and not scope_needed(item.actions) & ~key.scope
                    and time_ms <= key.expires_ms,
                    f"{item.id.hex()[:16]} was executed, and its key is not authorized for it",
                )
                self._read_actions(item.id, signed.account, item.actions)

    def _read_entry(self, entry: Entry) -> None:
        self.entries[entry.index] = entry
        source, owner = entry.accumulator, entry.account
        if entry.kind is EntryKind.WITHDRAW:
            self._grant(source, [owner], [(("withdraw", entry.token, owner), entry.units or ALL)])
        elif entry.kind is EntryKind.CLOSE:
            self._read_actions(source, owner, [core.CloseAccount()])
        elif entry.kind is EntryKind.ACT:
            with suppress(RemoteFault):
                item = unsigned(source, self._network, owner, entry.actions)
                self._read_actions(source, owner, item.actions)

    def _read_actions(self, source: bytes, sender: bytes, actions: Sequence[core.Action]) -> None:
        """Only closing and isolating reach from a main account into its subaccounts."""
        reaches = any(isinstance(one, core.CloseAccount | perpetuals.Isolate) for one in actions)
        accounts = self._know(sender) if reaches and self.owner_of(sender) == sender else [sender]
        allowed = [item for action in actions for item in self._allowed_by(action, sender)]
        allowed += [_allowed_fee(action) for action in actions if hasattr(action, "fee_max")]
        allowed += [
            (("review",), 1)
            for one in actions
            if isinstance(one, shop.SealReview | shop.AnswerReview)
        ]
        self._grant(source, accounts, allowed)
        self.stakes[sender] += self._all[source].left["stake",]

    def is_review_fee(self, paid: ServicePaid, fee: int) -> bool:
        """Whether a payment is that `fee`, for a review or an answer in its transaction."""
        return paid.units == fee and self._all[paid.source].left["review",] > 0

    def _grant(self, source: bytes, accounts: Sequence[bytes], allowed: Allowances) -> None:
        mandate = self._all[source] = Mandate(accounts, Counter())
        for purpose, amount in allowed:
            mandate.left[purpose] += amount

    def _know(self, owner: bytes) -> Sequence[bytes]:
        accounts = _accounts_of(self._network, owner)
        self._owners.update(dict.fromkeys(accounts, owner))
        return accounts

    def _bond(self, reason: str) -> Allowances:
        tokens = enumerate(self._genesis.tokens)
        return [((reason, number), token.void_bond_units) for number, token in tokens]

    def _allowed_by(self, action: core.Action, sender: bytes) -> Iterator[tuple[Purpose, int]]:
        """The table of what actions allow. One that is not in it can lower no balance."""
        genesis = self._genesis
        match action:
            case core.Place():
                yield ("trade", action.market, action.side, action.price), action.size
            case core.Conditional(order=order) if action.trail:
                yield ("trade", order.market, order.side, ANY), order.size
            case core.Replace():
                yield ("trade", action.market, ANY, action.price), action.size
            case core.Bracket():
                for part in (action.entry, *action.exits):
                    yield from self._allowed_by(part, sender)
            case perpetuals.Isolate():
                yield ("transfer", margin_token(genesis)), action.units
                yield ("margin", margin_token(genesis)), action.units
                for part in (action.order, *getattr(action, "exits", ())):
                    yield from self._allowed_by(part, sender)
            case perpetuals.Leveraged():
                yield ("margin", margin_token(genesis)), action.units
                yield from self._allowed_by(action.order, sender)
            case core.Action(order=core.Action() as order):
                yield from self._allowed_by(order, sender)
            case core.Accept():
                yield ("accept", action.offer), action.size
            case core.Commit() if action.market < len(genesis.markets):
                yield ("commitment", genesis.markets[action.market].quote), action.bonds[0]
                yield ("commitment", genesis.markets[action.market].base), action.bonds[1]
            case core.Withdraw():
                yield ("withdraw", action.token, action.recipient), action.units
            case core.Transfer():
                yield ("transfer", action.token), action.units
            case core.Pay():
                yield ("pay", action.token, action.to), action.units
            case core.RequestFullRollup():
                payee = pool_address(self._network) if genesis.staking else genesis.fee_account
                yield ("pay", action.token, payee), action.fee_max
            case core.CloseAccount():
                yield ("close positions",), ALL
                yield ("unbond",), ALL
                yield ("transfer", ANY), ALL  # also a token that is admitted while this waits
                yield ("withdraw", ANY, self.owner_of(sender)), ALL
            case ProposeToken() if staking := genesis.staking:
                yield ("pay", staking.token, burn_address(self._network)), staking.stake_min // 10
            case shop.ShopAction():
                yield from _allowed_in_shop(action, escrow_address(self._network))
            case OpenLock(request=request) if request.consent.startswith(request.terms.trader):
                self.locks[lock := request.terms.lock_id(self._network)] = request.terms
                yield ("lock", lock), 1
            case StepLock():
                yield (action.step, action.lock), 1
            case Lease():
                rent = action.size * action.epochs * genesis.storage.units_per_gib
                yield ("lease", action.cid), -(-rent // 2**30)
            case perpetuals.AddMargin():
                yield ("margin", action.token), action.units
            case notes.Shield():
                yield ("shield", action.token), action.units
            case notes.Spend() | loans.Liquidate() | funds.BuyShares():
                yield from self._bond("proof")
            case loans.Bid():
                yield ("bid", action.token, action.discount_ppm), action.units
            case PlaceOutcome(outcome, side, answer, price, size):
                yield ("outcome", outcome, side, answer, price), size
            case _:
                yield from _allowed_in_pools(action)
                yield from _allowed_in_staking(action)


def _allowed_fee(action: core.Action) -> tuple[Purpose, int]:
    """What an action with a `fee_max` may pay for a service."""
    if isinstance(action, BuyDownloads):
        return ("pay", ANY, action.recipient), action.fee_max
    return ("featured" if isinstance(action, BidForPlacement) else "service",), action.fee_max


def _allowed_in_staking(action: core.Action) -> Iterator[tuple[Purpose, int]]:
    match action:
        case Join(stake=units) | TopUp(units=units):
            yield ("stake",), units
        case Delegate():
            yield ("delegate", action.operator), action.units
        case Unbond():
            yield ("unbond", action.operator), action.units or ALL


def _allowed_in_pools(action: core.Action) -> Iterator[tuple[Purpose, int]]:
    """The amounts of a conversion are checked in `atomicity`."""
    match action:
        case amm.AddLiquidity() | amm.IncreaseLiquidity():
            yield ("provide", action.market, "base"), action.base
            yield ("provide", action.market, "quote"), action.quote
        case amm.RemoveLiquidity():
            yield ("remove", action.position), 1
        case amm.FundReward():
            yield ("reward_funding", action.market, action.token), action.units
        case amm.SetCover():
            yield ("cover_funding", action.market, "quote"), action.units
        case funds.JoinQueue():
            yield ("ticket", action.fund, action.shares, "base"), action.base
            yield ("ticket", action.fund, action.shares, "quote"), action.quote
        case funds.Allocate():
            yield ("allocate", "stake"), action.stake_units
            yield ("allocate", "dollars"), action.dollar_units
        case amm.Convert():
            yield from ((("trade", market, ANY, 0), ALL) for market in action.markets)
            if isinstance(action, amm.ConvertAndPay):
                yield ("pay", ANY, action.to), action.get if action.is_exact_output else ALL


def _allowed_in_shop(action: shop.ShopAction, escrow: bytes) -> Iterator[tuple[Purpose, int]]:
    """The deposit of an appeal is checked in `shop_ledger`."""
    if isinstance(action, shop.PurchaseStep):
        yield (action.verb, action.purchase), 1
    if isinstance(action, shop.AppealRuling):
        yield ("pay", ANY, escrow), ALL
    if isinstance(action, shop.BuyItem):
        yield ("pay", action.token, escrow), action.total_max
        for market in action.route.markets if action.route else ():
            yield ("trade", market, ANY, 0), ALL


@cache
def _accounts_of(network: bytes, owner: bytes) -> tuple[bytes, ...]:
    numbers = range(SUBACCOUNTS_PER_OWNER_MAX + 1)
    return tuple(subaccount_address(network, owner, number) for number in numbers)
