"""A second set of books for perpetual futures, kept from events by the formulas of the manual.

Each event is held against the invariants as it is entered. An invariant that does not hold raises
`Broken`.
"""

from collections import Counter, defaultdict
from dataclasses import dataclass, field
from fractions import Fraction
from math import ceil

from tests.exchange.perpetual_world import (
    BTC,
    BTC_TOKEN,
    ETH,
    ETH_TOKEN,
    INSURANCE,
    USD,
    USD_TOKEN,
    XOM,
    XOM_PERP,
)

LARGE = [(0, 1), (50_000, 2), (250_000, 5), (10**6, 10), (5 * 10**6, 20), (20 * 10**6, 50)]
SMALL = [(0, 10), (50_000, 20), (250_000, 50), (10**6, 100)]
TIERS = {BTC: LARGE, ETH: LARGE, XOM_PERP: SMALL}  # from so many dollars on, so many percent
TICK_UNITS = {BTC: 100, ETH: 10, XOM_PERP: 10}
COLLATERAL = {  # the market that prices a token, the units of a lot, the percent that count
    BTC_TOKEN: (BTC, 10**5, 80),
    ETH_TOKEN: (ETH, 10**5, 80),
    XOM: (XOM_PERP, 10**8, 50),
}
INVARIANTS = {
    1: "money", 2: "sizes", 3: "solvent", 4: "leaves", 5: "pots", 6: "wallets", 7: "initial",
    8: "staying", 9: "healthier", 10: "unharmed", 11: "parts", 12: "instalments", 13: "mark",
    14: "affordable", 15: "no-error", 16: "honest-index", 17: "band", 18: "gains",
}  # fmt: skip


class Broken(AssertionError):
    """Invariant `check` does not hold."""

    def __init__(self, number, sentence):
        super().__init__(f"invariant {number}: {sentence}")
        self.check = INVARIANTS[number]


def invariant(number, holds, sentence):
    if not holds:
        raise Broken(number, sentence)


@dataclass
class Held:
    """A position. `owed` is all its funding, exactly, and `spent` what all its trades came to."""

    size: int = 0
    cost: int = 0
    owed: Fraction = Fraction(0)
    settled: int = 0
    spent: int = 0
    realised: int = 0

    @property
    def due(self):
        return ceil(self.owed) - self.settled


@dataclass
class Holder:
    cash: int = 0
    held: dict = field(default_factory=dict)
    posted: Counter = field(default_factory=Counter)
    leverage: dict = field(default_factory=dict)


class Books:
    """`wallets` say by how much the events have changed whose balances; `seen` what happened."""

    def __init__(self):
        self.holders = defaultdict(Holder)
        self.marks = {}
        self.gains = Counter()  # since the marks of the block before, less what was paid of them
        self.judged = set()  # accounts whose liquidation has begun in this block
        self.paid_in = self.fees = self.insured = self.pots = 0
        self.wallets = Counter()
        self.seen = Counter()

    # ---- formulas -----------------------------------------------------------------------------

    def worth(self, market, lots):
        return lots * self.marks[market] * TICK_UNITS[market]

    def tiered(self, market, lots):
        notional, tiers = abs(self.worth(market, lots)), TIERS[market]
        ends = [bound * USD for bound, _ in tiers[1:]] + [notional]
        parts = zip(tiers, ends, strict=True)
        total = sum(max(0, min(end, notional) - at * USD) * rate for (at, rate), end in parts)
        return Fraction(total, 100)

    def profit(self, holder):
        return sum(self.worth(at, held.size) - held.cost for at, held in holder.held.items())

    def value(self, holder):
        return holder.cash - sum(held.due for held in holder.held.values()) + self.profit(holder)

    def backing(self, holder):
        found = [(COLLATERAL[token], units) for token, units in holder.posted.items()]
        return sum(self.worth(at, units // lot) * part // 100 for (at, lot, part), units in found)

    def health(self, holder):
        needed = sum(ceil(self.tiered(at, held.size) / 2) for at, held in holder.held.items())
        return self.value(holder) + self.backing(holder), needed

    def notional(self, holder):
        return sum(abs(self.worth(at, held.size)) for at, held in holder.held.items())

    def real(self, holder):
        return self.value(holder) - max(0, self.profit(holder))

    def free(self, holder):
        needs = [
            max(self.tiered(at, held.size), Fraction(abs(self.worth(at, held.size)), times))
            for at, held in holder.held.items()
            for times in [holder.leverage.get(at, 20)]
        ]
        return self.real(holder) + self.backing(holder) - sum(map(ceil, needs))

    # ---- events -------------------------------------------------------------------------------

    def enter(self, happened, marks):
        """The events of a block whose price update has led to these marks."""
        before = {address: self.profit(holder) for address, holder in self.holders.items()}
        self.marks, self.judged = marks, set()
        self.gains = Counter({at: self.profit(self.holders[at]) - before[at] for at in before})
        for event in happened:
            name = type(event).__name__
            self.seen[" ".join([name, getattr(event, "cause", getattr(event, "reason", ""))])] += 1
            getattr(self, f"_{name.lower()}", lambda _: None)(event)

    def _deposited(self, event):
        self.wallets[event.account, event.token] += event.units

    def _withdrawn(self, event):
        self.wallets[event.account, event.token] -= event.units

    def _transferred(self, event):
        self.wallets[event.account, event.token] -= event.units
        self.wallets[event.recipient, event.token] += event.units

    def _leverageset(self, event):
        self.holders[event.account].leverage[event.market] = event.leverage

    def _marginmoved(self, event):
        holder = self.holders[event.account]
        self.wallets[event.account, event.token] -= event.units
        if event.token == USD_TOKEN:
            holder.cash += event.units
            self.paid_in += event.units
        else:
            holder.posted[event.token] += event.units
        if event.units < 0 and any(event.source):  # else the market of the collateral has ended
            equity, needed = self.health(holder)
            debtors = [one for one in self.holders.values() if self.value(one) < 0]
            invariant(3, not debtors, "money leaves while somebody has less than nothing")
            invariant(8, self.real(holder) >= 0, "open profit was taken out")
            invariant(8, 10 * equity >= self.notional(holder), "less than a tenth has stayed")
            invariant(10, equity >= needed, "a withdrawal leaves an account to be liquidated")

    def _funded(self, event):
        for holder in self.holders.values():
            if (held := holder.held.get(event.market)) is not None:
                paid = held.size * event.mark * TICK_UNITS[event.market] * event.rate_ppm
                held.owed += Fraction(paid, 480 * 10**6)

    def _fundingsettled(self, event):
        holder = self.holders[event.account]
        held = holder.held[event.market]
        invariant(12, held.due == -event.units, f"{event.units} were settled, {-held.due} are due")
        holder.cash += event.units
        held.settled -= event.units
        self.pots -= event.units

    def _positionchanged(self, event):
        holder, market = self.holders[event.account], event.market
        held = holder.held.setdefault(market, Held())
        old, (had, needed) = held.size, self.health(holder)
        invariant(12, not held.due, "a position trades before its funding is settled")
        spent = event.lots * event.price * TICK_UNITS[market]
        held.size, held.cost = old + event.lots, held.cost + spent + event.realised
        held.spent, held.realised = held.spent + spent, held.realised + event.realised
        holder.cash += event.realised - event.fee
        self.fees += event.fee
        invariant(1, (held.size, held.cost) == (event.size, event.cost), f"{event} does not add up")
        if not held.size:
            invariant(11, held.realised == -held.spent, "other profit was realised than was made")
            del holder.held[market]
        equity, needs = self.health(holder)
        gain = self.worth(market, event.lots) - spent
        self.gains[event.account] += gain
        is_near = 20 * abs(event.price - self.marks[market]) <= self.marks[market]
        invariant(17, is_near, f"{event} is far from {self.marks[market]}")
        if event.cause == "trade":
            invariant(3, self.value(holder) >= 0, "a trade leaves less than nothing")
            invariant(7, abs(held.size) < abs(old) or self.free(holder) >= 0, "risk without margin")
            invariant(
                10, had < needed or equity >= needs, "a trade leaves an account to be liquidated"
            )
        elif event.cause in ("liquidation", "deleveraging"):
            invariant(
                9, had < needed or event.account in self.judged, "a healthy account was liquidated"
            )
            invariant(9, had <= 0 or equity * needed >= had * (needs - 1), "it is less healthy now")
        else:
            invariant(13, gain >= 0, "somebody's lots were closed at a worse price than the mark")

    def _liquidating(self, event):
        """A step is taken whole, also if its first lots find a better price than it asks."""
        equity, needed = self.health(self.holders[event.account])
        invariant(9, event.equity == equity < needed, "a healthy account is liquidated")
        self.judged.add(event.account)

    def _collateralsold(self, event):
        holder = self.holders[event.account]
        holder.posted[event.token] -= event.units
        holder.cash += event.proceeds
        self.wallets[INSURANCE, event.token] += event.units

    def _debtcancelled(self, event):
        self.holders[event.account].cash += event.units

    def _lossshared(self, event):
        holder = self.holders[event.account]
        holder.cash -= event.units
        equity, needed = self.health(holder)
        invariant(14, self.value(holder) >= 0, "somebody has paid more than was there")
        invariant(
            14, event.reason != "profit" or equity >= needed, "a winner lost maintenance margin"
        )
        self.gains[event.account] -= event.units
        if event.reason == "profit":
            invariant(18, self.gains[event.account] >= 0, "a winner has paid more than the gain")

    # ---- after a block ------------------------------------------------------------------------

    def compare(self, world):
        """Hold the books against the invariants, and the exchange against the books."""
        holders, exchange = self.holders.values(), world.exchange
        for market in TIERS:
            sizes = [holder.held[market].size for holder in holders if market in holder.held]
            invariant(2, not sum(sizes), f"the sizes in market {market} are {sizes}")
        invariant(
            3, all(self.value(holder) >= 0 for holder in holders), "somebody has less than nothing"
        )
        pots = self.pots + sum(held.due for one in holders for held in one.held.values())
        invariant(5, pots >= 0, f"funding pays out {-pots} more than it takes in")
        insurance = world.insured - self.wallets[INSURANCE, USD_TOKEN]
        kept = sum(map(self.value, holders)) + world.perpetuals.clearing.pots() + insurance
        fees = exchange.fees.statistics().collected[USD_TOKEN]
        invariant(
            1, kept + fees == self.paid_in, f"{kept} and {fees} fees are left of {self.paid_in}"
        )
        for address, holder in self.holders.items():
            margin = world.perpetuals.clearing.of(exchange.accounts.known(address))
            invariant(1, margin.health() == self.health(holder), "the exchange has other books")
            for token, wallet in enumerate(exchange.accounts.known(address).wallets):
                units = wallet.free + wallet.reserved
                invariant(
                    6, units == self.wallets[address, token], "a wallet has changed by itself"
                )

    def compare_leaves(self, world):
        """A rollup block was cut, without a withdrawal that still waits."""
        accounts = world.exchange.accounts
        leaves = [world.balances.leaf(account.index)[1] for account in accounts.by_index]
        invariant(4, min(map(min, leaves)) >= 0, "a leaf is negative")
        sums = [sum(units) for units in zip(*leaves, strict=True)]
        invariant(4, sums == world.exchange.context.supply, f"the leaves come to {sums}")
        for address, holder in self.holders.items():
            has = holder.posted + Counter({USD_TOKEN: self.value(holder)})
            owned = tuple(self.wallets[address, token] + has[token] for token in range(len(sums)))
            invariant(
                4, leaves[accounts.known(address).index] == owned, "a leaf is not what one has"
            )
