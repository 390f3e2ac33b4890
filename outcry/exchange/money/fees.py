"""Fee distribution: a part back to traders, the rest to those who run the network.

    fees.refer(ActionContext(account, Refer(address), source, position))
    fees.end_block()                            # after the last trade

All fees of a block are collected by an account that belongs to nobody, the *fee collector*, and
leave it at the end of the block:

1. To traders. A maker may get a part of what takers of its orders paid, and a
   referrer a part of what referred accounts pay, who get a part back themselves. Each sum is the
   floor of all that was earned, less what was paid: so many small fees bring what one large one
   brings. What they have earned beyond whole units stays in the fee collector. Together these parts
   are half of a fee at most: an owner who trades between two accounts loses the other half.
2. Of what is left so far, the floor of their share goes to the validators; it waits in a pool until
   an epoch ends. The development fund gets its share in the same way, as a part of what the
   validators leave, so that both can be paid from any single unit.
3. All the rest belongs to the company, whose account the genesis calls the fee account; lost bonds,
   too, which are no fees, and of which nobody else gets a share.
"""

from collections.abc import Sequence
from dataclasses import dataclass

from outcry.exchange.context import ExchangeContext
from outcry.exchange.feature import Feature
from outcry.exchange.money.accounts import Account
from outcry.exchange.money.system_accounts import pool_address
from outcry.exchange.money.volumes import Volumes
from outcry.exchange.orders.action_context import ActionContext
from outcry.exchange.types.actions import Refer, Side
from outcry.exchange.types.events import FeeShared, Filled, Referred
from outcry.exchange.types.faults import NoReferrals, ReferralFixed, StateCorrupt, UnknownReferrer
from outcry.exchange.types.genesis import PPM, FeeRules
from outcry.exchange.views import StandingView
from outcry.exchange.work.allowances import Allowances
from outcry.primitives.codec import AMOUNT_MAX, Bytes20, Record, Unsigned
from outcry.primitives.sections import Form

REBATE, REFERRAL, REFERRED = "rebate", "referral", "referred"

Earner = tuple[Account, int, str]  # who gets a part of the fees in which token, and why


class FeesRecord(Record):
    """The stored state of `Fees`. Accounts are given by their index, sums by token.

    referrers  who brought whom: the owner's address, the referrer
    earned     by account, token and reason: millionths of a unit that are not paid yet
    """

    referrers: list[tuple[Bytes20, Unsigned]]
    earned: list[tuple[Unsigned, Unsigned, str, Unsigned]]
    traders: list[int]
    to_pool: list[int]
    to_fund: list[int]


@dataclass(frozen=True, slots=True)
class FeeStatistics:
    """What became of all fees since genesis, in units by token.

    `collected` is the sum of the others, and of less than a unit for each trader in `waiting`.
    """

    collected: tuple[int, ...]
    traders: tuple[int, ...]
    validators: tuple[int, ...]
    fund: tuple[int, ...]
    company: tuple[int, ...]
    waiting: tuple[int, ...]


class Fees(Feature):
    """The feature that distributes fees, with its referrals and running totals."""

    actions = (Refer,)
    form = Form("fees", 1, FeesRecord)

    def __init__(self, context: ExchangeContext) -> None:
        super().__init__(context)
        genesis = context.genesis
        self.rules = rules = genesis.fees
        self.validators_ppm = 0 if genesis.staking is None else genesis.staking.fee_share_ppm
        self._rebates = [0, *(tier.rebate_ppm for tier in rules.tiers)]
        pool = pool_address(context.network)
        self._pool = None if genesis.staking is None else context.accounts.known(pool)
        self._fund = context.accounts.open(rules.fund) if rules.fund_ppm else None
        self._referrers: dict[bytes, Account] = {}
        self._earned: dict[Earner, int] = {}  # millionths of a unit that are not paid yet
        tokens = len(genesis.tokens)
        self._owed = [0] * tokens  # their sum
        self._traders = [0] * tokens
        self._to_pool = [0] * tokens
        self._to_fund = [0] * tokens
        self.settled: dict[int, tuple[int, int, int]] = {}
        """By token, the net fees until the shares last changed, and the two `_shares` of them."""
        context.touched.update(
            item for item in (context.fee_collector, self._fund) if item is not None
        )

    @property
    def volumes(self) -> Volumes:
        """What owners have traded."""
        return self.context.the(Volumes)

    @property
    def fund_ppm(self) -> int:
        """The development fund's share, as far as the validators leave it."""
        return min(self.rules.fund_ppm, PPM - self.validators_ppm)

    def set_shares(self, validators_ppm: int, rules: FeeRules) -> None:
        """Divide later fees by other shares."""
        tokens = range(len(self._owed))
        self.settled = {token: (self._net(token), *self._shares(token)) for token in tokens}
        self.validators_ppm, self.rules = validators_ppm, rules

    def average_validators_ppm(self, token: int) -> int:
        """The validators' share of all fees so far, which may have had several values."""
        if token not in self.settled:
            return self.validators_ppm
        return PPM * self._shares(token)[0] // max(1, self._net(token))

    def add_token(self) -> None:
        self.context.widen(self._owed, self._traders, self._to_pool, self._to_fund)

    def collect(self, token: int, units: int) -> None:
        """Put a fee into the fee collector that no trade has brought; its units are in no
        wallet."""
        self.context.money.give(self.context.fee_collector, token, units)
        self.context.engine.collected[token] += units
        self.context.the(Allowances).billing.credit_fee(token, units)

    # ---- who brought whom ---------------------------------------------------------------------

    def standing(self, account: Account) -> StandingView:
        """The tier of an account, and what it follows from."""
        referrer = self._referrers.get(account.owner.address)
        volume = min(self.volumes.of(account), AMOUNT_MAX)
        return StandingView(
            account.owner.tier, volume, None if referrer is None else referrer.address
        )

    def act(self, request: ActionContext) -> None:
        """Record an owner's referrer, for as long as the owner has accounts.

        From: an envelope of a main account with the scopes TRANSFER and WITHDRAW.
        Checks: the network has referrals, it is said once, before the block of the first trade
            ends, and names another account that exists.
        Effects: `Referred`.
        Errors: `NoReferrals`, `ReferralFixed`, `UnknownReferrer`; then nothing changed.
        """
        account, action = request.account, request.action
        assert isinstance(action, Refer)
        if not self.rules.referral_ppm and not self.rules.referred_ppm:
            raise NoReferrals("this network pays nothing for referrals; trade without a referrer")
        owner = account.owner
        if owner is not account:
            raise ReferralFixed("only a main account can name its referrer; send this from there")
        if owner in self.volumes or owner.address in self._referrers:
            raise ReferralFixed(
                "the owner has traded or named a referrer before; leave it as it is"
            )
        referrer = self.context.accounts.get(action.account)
        if referrer is None or referrer.owner is owner:
            raise UnknownReferrer(
                f"0x{action.account.hex()} has no account, or is your own; {UnknownReferrer.advice}"
            )
        self._referrers[owner.address] = referrer
        self.context.engine.emit(Referred(request.source, account.address, action.account))

    # ---- the end of a block -------------------------------------------------------------------

    def end_block(self) -> None:
        """Count volumes, and empty the fee collector.

        Effects: `TierChanged`, and `FeeShared` for each trader who gets whole units.
        """
        if self.rules.tiers or self.rules.referral_ppm or self.rules.referred_ppm:
            if fills := self.context.engine.fills():
                self._pay_traders(self._earnings(fills))
            self.volumes.count(fills, self.context.time_ms)
        for token, wallet in self.context.fee_collector.wallets.used():
            if wallet.free:
                self._split(token)

    def _earnings(self, fills: Sequence[Filled]) -> dict[Earner, int]:
        """What traders earn by some trades, in millionths of a unit."""
        found: dict[Earner, int] = {}
        books, rebates, referrers = self.context.engine.books, self._rebates, self._referrers
        for fill in fills:
            book, maker, taker = books[fill.market], fill.maker_account, fill.taker_account
            got, gave = book.base, book.quote  # what the taker and the maker pay in
            if fill.side is Side.SELL:
                got, gave = gave, got
            if rebates[-1] and not book.auction_ms:  # nobody takes in an auction
                account = self.context.accounts.known(maker)
                if part := rebates[account.owner.tier]:
                    _add(found, (account, got, REBATE), fill.taker_fee * part)
            if referrers:
                self._refer_back(found, taker, got, fill.taker_fee)
                self._refer_back(found, maker, gave, fill.maker_fee)
        return found

    def _refer_back(self, found: dict[Earner, int], payer: bytes, token: int, fee: int) -> None:
        """Add what a fee earns both whom a referral binds, if there is one."""
        account = self.context.accounts.known(payer)
        referrer = self._referrers.get(account.owner.address)
        if referrer is None:
            return
        _add(found, (referrer, token, REFERRAL), fee * self.rules.referral_ppm)
        _add(found, (account, token, REFERRED), fee * self.rules.referred_ppm)

    def _pay_traders(self, found: dict[Earner, int]) -> None:
        for earner, millionths in found.items():
            account, token, reason = earner
            before = self._earned.get(earner, 0)
            units, left = divmod(before + millionths, PPM)
            self._earned[earner] = left
            self._owed[token] += left - before
            if units:
                self._traders[token] += units
                self._move(account, token, units)
                self.context.engine.emit(FeeShared(account.address, token, units, reason))

    def _split(self, token: int) -> None:
        """Divide what the fee collector holds of a token between those who run the network."""
        kept = -(-self._owed[token] // PPM)
        to_pool, to_fund = self._shares(token)
        if self._pool is not None:
            self._move(self._pool, token, to_pool - self._to_pool[token])
        if self._fund is not None:
            self._move(self._fund, token, to_fund - self._to_fund[token])
        self._to_pool[token], self._to_fund[token] = to_pool, to_fund
        self._move(
            self.context.accounts.fees, token, self.context.fee_collector.wallets[token].free - kept
        )

    def _shares(self, token: int) -> tuple[int, int]:
        """What validators and the fund are due of all fees so far."""
        settled, pool_had, fund_had = self.settled.get(token, (0, 0, 0))
        net = self._net(token) - settled
        to_pool = net * self.validators_ppm // PPM
        if self._fund is None:
            return pool_had + to_pool, 0
        to_fund = (net - to_pool) * self.fund_ppm // (PPM - self.validators_ppm)
        return pool_had + to_pool, fund_had + to_fund

    def _net(self, token: int) -> int:
        """All fees so far, less what traders have earned of them."""
        kept = -(-self._owed[token] // PPM)
        return self.context.engine.collected[token] - self._traders[token] - kept

    def _move(self, account: Account, token: int, units: int) -> None:
        if units:
            self.context.money.pay(self.context.fee_collector, account, token, units)

    # ---- what must hold, and questions --------------------------------------------------------

    def audit(self) -> None:
        """Check that every recipient got its share of fees and the collector holds the rest.

        Errors: `StateCorrupt`.
        """
        owed = [0] * len(self._owed)
        for (_, token, _), millionths in self._earned.items():
            owed[token] += millionths
        for token, wallet in enumerate(self.context.fee_collector.wallets):
            paid = self._to_pool[token], self._to_fund[token]
            if owed[token] != self._owed[token] or wallet.free != -(-owed[token] // PPM):
                raise StateCorrupt(f"the fee collector holds {wallet.free} units of token {token}")
            if paid != self._shares(token):
                raise StateCorrupt(f"{paid} units of token {token} went to validators and fund")

    def counters(self) -> tuple[list[int], ...]:
        """What the state root binds of the fees besides the accounts: sums over all time, less any
        multiple of 2^63. They may exceed every amount, as the same units are paid again and again.
        """
        sums = self.context.engine.collected, self._traders, self._to_pool, self._to_fund
        return tuple([units & AMOUNT_MAX for units in found] for found in sums)

    def record(self) -> FeesRecord:
        referrers = sorted((owner, item.index) for owner, item in self._referrers.items())
        earned = [
            (account.index, token, reason, left)
            for (account, token, reason), left in self._earned.items()
        ]
        sums = self._traders, self._to_pool, self._to_fund
        return FeesRecord(referrers, sorted(earned), *map(list, sums))

    def restore(self, record: FeesRecord) -> None:
        accounts = self.context.accounts.by_index
        self._referrers = {owner: accounts[index] for owner, index in record.referrers}
        self._traders, self._to_pool = list(record.traders), list(record.to_pool)
        self._to_fund = list(record.to_fund)
        for index, token, reason, left in record.earned:
            self._earned[accounts[index], token, reason] = left
            self._owed[token] += left

    def statistics(self) -> FeeStatistics:
        """Sums after the last block."""
        waiting = [-(-owed // PPM) for owed in self._owed]
        others = zip(self._traders, self._to_pool, self._to_fund, waiting, strict=True)
        collected = self.context.engine.collected
        return FeeStatistics(
            tuple(collected),
            tuple(self._traders),
            tuple(self._to_pool),
            tuple(self._to_fund),
            tuple(units - sum(parts) for units, parts in zip(collected, others, strict=True)),
            tuple(waiting),
        )


def _add(found: dict[Earner, int], earner: Earner, millionths: int) -> None:
    if millionths:
        found[earner] = found.get(earner, 0) + millionths
