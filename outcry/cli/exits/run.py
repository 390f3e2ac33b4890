"""One run of `outcry exit`: find all holdings, estimate the cost, and take them out.

Each run finds its work on the chain, so it can be killed and repeated. If a part fails, the request
records the error, and the other parts go on.
"""

from contextlib import suppress
from functools import partial
from pathlib import Path

from outcry.cli.exits.accounts import AccountHoldings
from outcry.cli.exits.cost import (
    LOSS_GAS,
    POOL_OPENING_GAS,
    POOL_TOKEN_GAS,
    VAULT_GAS,
    Cost,
    Estimate,
    estimate,
)
from outcry.cli.exits.holdings import ExitRequest, VaultHoldings
from outcry.cli.exits.kit import Kit
from outcry.cli.exits.losses import LossHoldings
from outcry.cli.exits.pool_holdings import find_holdings
from outcry.cli.exits.tables import TableSources, warn_of_omissions
from outcry.cli.exits.vault import final_claims, follow, pool_file, saved_pool
from outcry.cli.faults import KitUnusable
from outcry.cli.output import progress, say
from outcry.features.parts.cli import CliPart
from outcry.settlement import ChainFault, Payment, TransactionReverted
from outcry.settlement.exits import by_priority
from outcry.settlement.faults import PoolOutdated
from outcry.settlement.pool_exit import LastPool, PoolExit

READING = "reading the vault"


class ExitRun:
    """The wallet's `accounts` in the vault, its holdings in the pool, and its other `ledgers`."""

    def __init__(
        self, request: ExitRequest, kit_path: Path | None, kit: Kit | None, tables: TableSources
    ) -> None:
        """Find all holdings. Errors: `KitUnusable`; `ChainFault` if the vault does not answer."""
        self.request, self._exits, self._kit_path = request, request.exits, kit_path
        if kit and kit.chain != (chain := self._exits.deployment.chain_id):
            raise KitUnusable(f"the kit is for chain {kit.chain}, not {chain}; check --evm")
        self._own_kit = kit if kit and kit.owner == request.wallet.address else None
        self._tables = tables
        self.has_stopped_it = False
        self.estimate: Estimate | None = None
        self.losses = LossHoldings(request)
        self._read_vault()
        finders = CliPart.gather(lambda part: part.exit_ledgers)
        self.ledgers = [ledger for find in finders for ledger in find(request)]

    @property
    def in_vault(self) -> list[VaultHoldings]:
        """The accounts, the holdings in the pool, and recovered losses."""
        return [self.accounts, *self.request.holdings, self.losses]

    def show_cost(self) -> None:
        """Say what `take_out` will cost, and whether the wallet can pay that."""
        request = self.request
        try:
            self.estimate = request.send(partial(estimate, self._costs()))
        except ChainFault as fault:
            say(f"the cost is unknown: {fault.told()[0]}")
        else:
            if self.estimate.gas:
                say(self.estimate.for_people(request.wallet.address))

    def take_out(self) -> None:
        """Send all that is possible now. Debts come late, so that other money can pay them."""
        request = self.request
        if self.standing.is_due:
            with request.attempt("stopping the exchange"):
                self._stop()
        if self.standing.is_announceable:
            with request.attempt("announcing the missed deadline"):
                self._announce()
        request.has_ended = self.standing.stopped
        in_pool = request.holdings if request.has_ended else []
        for name, step in (
            *((one.name, one.take_out) for one in (self.accounts, *self.ledgers)),
            *((one.name, one.prepare) for one in in_pool),
            *((one.name, one.take_out) for one in in_pool),
            (self.accounts.name, self.accounts.take_out_rest),
            (self.losses.name, self.losses.take_out),
        ):
            with request.attempt(name):
                step()

    def assess_losses(self) -> None:
        """Find out what the vault's losses have made of the payments, or would make of them."""
        with self.request.attempt("reading the vault's losses"):
            self.losses.assess(self.in_vault)

    def _costs(self) -> list[Cost]:
        request = self.request
        costs = [one.cost() for one in request.holdings if request.has_ended]
        if request.pool and any(cost.gas for cost in costs) and not self._exits.pool.is_open():
            tokens = len(request.pool.last.annex.hidden)
            costs.append(Cost(POOL_OPENING_GAS + tokens * POOL_TOKEN_GAS))
        if self.standing.is_due:
            costs.append(Cost(VAULT_GAS["stop"]))
        elif self.standing.is_announceable:
            costs.append(Cost(VAULT_GAS["announce"]))
        if self.standing.dropped:
            payments = sum(len(one.planned()) for one in self.in_vault)
            costs += [self.losses.cost(), Cost(payments * LOSS_GAS)]
        return [*costs, self.accounts.cost(), *(one.cost() for one in self.ledgers)]

    def _announce(self) -> None:
        # Refused if one more rollup block came.
        with progress("announcing the missed deadline"), suppress(TransactionReverted):
            self.request.send(lambda chain: chain.send(self.standing.announce_data))
        self._read_standing()

    def _stop(self) -> None:
        # Refused if another user was faster, or if one more rollup block came.
        with progress("stopping the exchange"), suppress(TransactionReverted):
            self.request.send(lambda chain: chain.send(self.standing.stop_data))
        self._read_standing()
        self.has_stopped_it = self.standing.stopped
        if self._exits.head() != self._head:
            self._read_vault()

    def _read_standing(self) -> None:
        self.standing = self._exits.standing()
        self.request.has_ended = self.standing.stopped or self.standing.is_due

    def _read_vault(self) -> None:
        """Read the chain, unless the kit is of the exchange's end. If that fails, use the kit."""
        request, exits = self.request, self._exits
        self._head = exits.head()
        self._read_standing()
        self.accounts, pool = AccountHoldings(request, []), self._saved_pool()
        owed: list[Payment] | None = None
        if self._tables.is_chosen or not (request.has_ended and self._is_kit_complete(pool)):
            with request.attempt(READING):
                follow(exits, self._tables)
                self._read_standing()  # which now knows the requests that wait
                pool = LastPool.of(exits.balances)
                owed = list(exits.payments())
        if owed is None and self._tables.named and not self.has_stopped_it:
            request.raise_failure()  # a mistyped option must not end the exchange
        self.unchecked = exits.rebuild.unchecked
        if owed is None and self._own_kit:
            self.unchecked = self._own_kit.unchecked
            warn_of_omissions(self.unchecked)
        with request.attempt(self.accounts.name):
            if owed is None:
                owed = _with_claims(self._saved_payments(), self._final_claims())
            elif self.unchecked:  # somebody else's table may have omitted the kit's withdrawals
                owed = _with_claims(owed, self._saved_payments())
            self.accounts = AccountHoldings(request, owed)
        find_holdings(request, pool)
        with request.attempt(self.losses.name):
            self.losses.find()

    def _final_claims(self) -> list[Payment]:
        """The final withdrawals, if it was a rollup block's own data that could not be read."""
        fault = self.request.failures.get(READING)
        if fault and not isinstance(fault, ChainFault):
            with self.request.attempt(READING):
                return final_claims(self._exits, self._tables)
        return []

    def _is_kit_complete(self, pool: LastPool | None) -> bool:
        kit = self._own_kit
        return kit is not None and kit.told == self._head and (pool is not None or not kit.pool)

    def _saved_payments(self) -> list[Payment]:
        """Those of the kit that are unpaid. Only withdrawals stay valid after a rollup block."""
        if (kit := self._own_kit) is None:
            return []
        _, rollup, _ = self._head
        unpaid = self._exits.unpaid(kit.calls)
        return [one for one in unpaid if kit.rollup == rollup or one.way == "claim"]

    def _saved_pool(self) -> LastPool | None:
        """The pool's log in the kit, if it is that of the last rollup block."""
        if self._kit_path is None or not pool_file(self._kit_path).is_file():
            return None
        try:
            PoolExit(self._exits, pool := saved_pool(self._kit_path)).check_current()
        except PoolOutdated as fault:
            say(f"{fault.sentence} ({fault.code}), so the chain is read instead")
            return None
        return pool


def _with_claims(owed: list[Payment], others: list[Payment]) -> list[Payment]:
    """Add the withdrawals that are only among the `others`."""
    claims = {one.source: one for one in (*others, *owed) if one.way == "claim"}
    return [one for one in owed if one.way != "claim"] + by_priority(claims.values())
