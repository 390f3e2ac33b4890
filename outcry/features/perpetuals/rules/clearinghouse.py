"""The clearing house: all margins and contracts, and the only ways in which they change.

    clearing.fill(margin, contract, lots, price, fee)   # one side of a trade
    clearing.pay_in(margin, units)                      # from the account's wallet
    clearing.count_held(held)                           # after each block

Margin is in no wallet. Cash less costs of all accounts, with the pots, is what was paid in less
what was paid out: `held`. Sizes add up to 0, so that is also the sum of all values, at any mark.
"""

from collections import OrderedDict
from collections.abc import Iterable
from operator import attrgetter
from typing import Final

from outcry.exchange.context import ExchangeContext
from outcry.exchange.money.accounts import Account
from outcry.exchange.types.faults import StateCorrupt
from outcry.exchange.types.genesis import PPM
from outcry.features.perpetuals.rules.gains import Gains
from outcry.features.perpetuals.rules.margin import SCALE, Contract, Margin, settled_pot
from outcry.features.perpetuals.types.events import FundingSettled, PositionChanged
from outcry.primitives.codec import AMOUNT_MAX

MARGIN_WORK: Final = 10  # for valuing a margin
POSITION_WORK: Final = 4  # for each of its positions
ORDERS_PER_UNIT: Final = 12  # of work, for adding up the open orders of an account
INSURANCE_SHARE_PPM: Final = 100_000  # of each fee, rounded down; the fee collector gets the rest


def in_order(margins: Iterable[Margin]) -> list[Margin]:
    """By the indexes of their accounts: whatever is done to several is done in this order."""
    return sorted(margins, key=attrgetter("index"))


def clamped(units: int) -> int:
    """A sum as an event can say it. Only prices that are a million times too high go beyond."""
    return max(-AMOUNT_MAX, min(units, AMOUNT_MAX))


class Clearinghouse:
    """The clearing house, which holds all margins and contracts.

    `contracts` are by the number of their market, ascending; `token` is that of all margin.

    `changed` collects the margins that are different from when their alarms were set.
    All margins with open orders are among the `reviewed`, the one whose turn is next first.
    """

    def __init__(self, context: ExchangeContext, token: int, insurance: Account) -> None:
        self.context = context
        self.token = token
        self.insurance = insurance
        self.contracts: dict[int, Contract] = {}
        self.margins: dict[Account, Margin] = {}
        self.changed: set[Margin] = set()
        self.held = 0
        self.reviewed: OrderedDict[Margin, None] = OrderedDict()
        self.gains = Gains()
        self._uncounted: set[Margin] = set()
        self._pots = 0  # as they were counted last
        self._posted: dict[Contract, int] = {}  # likewise
        self._unmatched: dict[Contract, int] = {}  # lots that were bought and not sold

    def of(self, account: Account) -> Margin:
        """The margin of an account; an empty one is as good as none."""
        margin = self.margins.get(account)
        if margin is None:
            margin = self.margins[account] = Margin(account)
        return margin

    @property
    def insured(self) -> int:
        """What the insurance has."""
        return self.insurance.wallets[self.token].free

    def has_orders(self, margin: Margin) -> bool:
        """Whether its account has any in the book of a perpetual market."""
        return any(map(margin.account.orders.get, self.contracts))

    def count_valuation(self, *margins: Margin) -> None:
        """Count the work of valuing a margin, or those of a trade by the larger one."""
        positions = max(len(margin.positions) for margin in margins)
        self.context.engine.meter.add(MARGIN_WORK + POSITION_WORK * positions)

    def count_orders(self, margin: Margin, passes: int = 1) -> None:
        """Count the work of going through its account's orders in all perpetual markets."""
        items = sum(1 + len(margin.account.orders.get(market, ())) for market in self.contracts)
        self.context.engine.meter.add(passes * items // ORDERS_PER_UNIT)

    def touch(self, margin: Margin) -> None:
        """Something about a margin, or the orders of its account, has changed."""
        self.changed.add(margin)
        self._uncounted.add(margin)
        self.context.touched.add(margin.account)

    # ---- money --------------------------------------------------------------------------------

    def credit(self, margin: Margin, units: int) -> None:
        """Change a margin's cash; the caller sees to it that somebody else's makes up for it."""
        margin.cash += units
        self.touch(margin)

    def take_from(self, account: Account, units: int) -> None:
        """Take free units out of a wallet, which margins were or will be credited with; below 0
        give them."""
        self.context.money.change(account, self.token, -units, 0)
        self.held += units

    def pay_in(self, margin: Margin, units: int) -> None:
        """Move free units of its account into a margin, or below 0 back."""
        self.take_from(margin.account, units)
        self.credit(margin, units)

    def post(self, margin: Margin, contract: Contract, lots: int, wallet_of: Account) -> None:
        """Move lots of collateral from a wallet into a margin, or below 0 the other way."""
        collateral = contract.terms.collateral
        assert collateral is not None, "only its own asset is posted with a contract"
        self.context.money.change(wallet_of, collateral.token, -lots * collateral.lot_units, 0)
        contract.posted += lots
        margin.posted[contract] = margin.posted.get(contract, 0) + lots
        if not margin.posted[contract]:
            del margin.posted[contract]
        self.touch(margin)

    def _charge(self, margin: Margin, fee: int) -> None:
        share = fee * INSURANCE_SHARE_PPM // PPM
        self.credit(margin, -fee)
        self.take_from(self.insurance, -share)
        self.take_from(self.context.fee_collector, share - fee)
        self.context.engine.collected[self.token] += fee - share

    # ---- positions ----------------------------------------------------------------------------

    def settle(self, margin: Margin, contract: Contract) -> None:
        """Let a position pay or receive its funding; that changes the value of nothing.

        Effects: `FundingSettled`, unless it is 0.
        """
        due = margin.settle(contract)
        if due:
            contract.pot += due
            self._uncounted.add(margin)
            address = margin.account.address
            self.context.engine.emit(FundingSettled(address, contract.number, clamped(-due)))

    def fill(
        self, margin: Margin, contract: Contract, lots: int, price: int, fee: int, cause: str
    ) -> None:
        """Let an account buy lots, below 0 sell them. Every position changes here, and only here.

        Effects: `FundingSettled`, `PositionChanged`; `Closed` for the reduce-only orders of a
            position that ends. Those outside the book hear of it.
        """
        if contract.book.watched:
            self.context.engine.stir()
        self.settle(margin, contract)
        size = margin.size(contract)
        if size * (size + lots) < 0:
            self._move(margin, contract, -size, price, 0, cause)
            lots += size
        self._move(margin, contract, lots, price, fee, cause)

    def _move(
        self, margin: Margin, contract: Contract, lots: int, price: int, fee: int, cause: str
    ) -> None:
        """`fill` for lots that do not turn the position round."""
        before, old = margin.positions.get(contract), margin.size(contract)
        realised = margin.trade(contract, lots, price)
        self.gains.count_trade(margin, contract, lots, price)
        position = margin.positions.get(contract)
        contract.open_lots += max(0, old + lots) - max(0, old)
        self._unmatched[contract] = self._unmatched.get(contract, 0) + lots
        self.touch(margin)
        if fee:
            self._charge(margin, fee)
        held = old + lots, 0 if position is None else clamped(position.cost), clamped(realised)
        self.context.engine.emit(
            PositionChanged(margin.account.address, contract.number, lots, price, *held, fee, cause)
        )
        if position is not None:
            contract.holders[margin] = position
        elif before is not None:
            self._forget(margin, contract, before.overpaid)

    def _forget(self, margin: Margin, contract: Contract, overpaid: int) -> None:
        """A position has ended. What its funding was rounded by goes to the insurance."""
        del contract.holders[margin]
        units, contract.dust = divmod(contract.dust + overpaid, SCALE)
        if units:
            contract.pot -= units
            self.take_from(self.insurance, -units)
        for order in margin.account.open_orders(contract.number):
            if order.number in margin.reducing:
                self.context.engine.remove(order, "position")

    def close_all(self, contract: Contract) -> None:
        """End all positions in a market at its mark, which changes the value of none."""
        for margin in in_order(contract.holders):
            self.fill(margin, contract, -margin.size(contract), contract.mark, 0, "end")

    def pots(self) -> int:
        """What would be in all of them if everybody's funding was settled."""
        return sum(map(settled_pot, self.contracts.values()))

    # ---- what must hold -----------------------------------------------------------------------

    def count_held(self, held: list[int]) -> None:
        """See `Feature.count_held`; looks at the margins that have changed.

        Errors: `StateCorrupt`.
        """
        if not self._uncounted:
            return
        for margin in self._uncounted:
            _check_solvent(margin)
            before, margin.counted = margin.counted, _paid_in(margin)
            held[self.token] += margin.counted - before
        self._uncounted.clear()
        before, self._pots = self._pots, sum(item.pot for item in self.contracts.values())
        held[self.token] += self._pots - before
        for contract in self.contracts.values():
            if self._unmatched.pop(contract, 0):
                raise StateCorrupt(f"longs and shorts of {contract.book.symbol} are not as many")
            if (collateral := contract.terms.collateral) is not None:
                before, self._posted[contract] = self._posted.get(contract, 0), contract.posted
                held[collateral.token] += (contract.posted - before) * collateral.lot_units

    def recount(self) -> None:
        """Make the sums anew from margins that were restored, and counted before they were kept."""
        for margin in self.margins.values():
            margin.counted = _paid_in(margin)
            for contract, position in margin.positions.items():
                contract.holders[margin] = position
                contract.open_lots += max(0, position.size)
            for contract, lots in margin.posted.items():
                contract.posted += lots
        self._pots = sum(contract.pot for contract in self.contracts.values())
        self._posted = {contract: contract.posted for contract in self.contracts.values()}
        self.held = self._pots + sum(margin.counted for margin in self.margins.values())
        self.changed.update(self.margins.values())

    def audit(self) -> None:
        """Count everything again from nothing. Errors: `StateCorrupt`."""
        margins = self.margins.values()
        for margin in margins:
            _check_solvent(margin)
            if self.has_orders(margin) and margin not in self.reviewed:
                raise StateCorrupt(f"the orders of account {margin.index} are never reviewed")
        if sum(margin.value() for margin in margins) + self.pots() != self.held:
            raise StateCorrupt(f"margins and pots are not worth the {self.held} units paid in")
        for contract in self.contracts.values():
            held = {item: item.positions[contract] for item in margins if item.size(contract)}
            sizes = [position.size for position in held.values()]
            counted = held, sum(sizes), sum(map(abs, sizes)) // 2
            posted = sum(margin.posted.get(contract, 0) for margin in margins)
            if counted != (contract.holders, 0, contract.open_lots) or posted != contract.posted:
                raise StateCorrupt(f"the positions in {contract.book.symbol} do not add up")
            owed = sum(
                item.size * (contract.funding - item.paid) - item.overpaid for item in held.values()
            )
            if contract.pot * SCALE + owed != contract.dust:
                raise StateCorrupt(
                    f"{contract.book.symbol} pays and collects different amounts of funding"
                )


def _paid_in(margin: Margin) -> int:
    return margin.cash - sum(position.cost for position in margin.positions.values())


def _check_solvent(margin: Margin) -> None:
    """Raise `StateCorrupt` if a margin account has a negative value."""
    if margin.value() < 0:
        raise StateCorrupt(f"the margin of account {margin.index} is worth less than nothing")
