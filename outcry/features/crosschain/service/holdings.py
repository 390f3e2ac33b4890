"""An account's cross-chain locks and its bond as a solver among its holdings."""

from collections.abc import Iterator

from outcry.exchange import Exchange
from outcry.exchange.due import NEVER
from outcry.features.crosschain.rules.locks import Locks
from outcry.node.risk.holdings import Holding, HoldingSource


class LockHoldings(HoldingSource):
    """An open lock is its owner's until the payer takes it."""

    def holdings(self, exchange: Exchange, address: bytes) -> Iterator[Holding]:
        if (locks := exchange.context.get(Locks)) is None:
            return
        for lock in map(locks.table.find, sorted(locks.table.pending.get(address, ()))):
            if lock.status == "open":
                terms, turn = lock.terms, lock.turn(locks.clock_ms)
                ends_ms = exchange.time_ms + turn.ends_ms - locks.clock_ms
                whose = "your" if terms.account(turn.side) == address else "the other side's"
                yield Holding(
                    "lock",
                    f"cross-chain {terms.direction} 0x{lock.id[:4].hex()}",
                    terms.token,
                    terms.units,
                    f"it is {whose} turn",
                    None if turn.ends_ms == NEVER else ends_ms,
                    is_reserved=terms.owner == address,
                    is_expected=terms.owner != address,
                )
        token, bound = locks.solvers.token, locks.table.bound[address]
        yield Holding(
            "bond", "solver", token, locks.solvers.bond(address) - bound, is_reserved=True
        )
        yield Holding("bond", "solver", token, bound, "backs open locks", is_reserved=True)
