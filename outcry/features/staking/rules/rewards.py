"""Validator rewards: a share of the fees, and what an epoch emits.

Two accounts belong to nobody, at addresses whose keys cannot exist. Into the *pool* flows the
validators' share of the fees, see `exchange.money.fees`. The *reserve* holds what can be emitted;
anybody fills it by a deposit, and slashed stakes go there. So every unit that is paid was
deposited.

`Payouts` divides both among the validators.
"""

from outcry.exchange.context import ExchangeContext
from outcry.exchange.money.system_accounts import pool_address, reserve_address
from outcry.exchange.types.genesis import PPM, StakingGenesis

YEAR_MS = 365 * 24 * 3_600_000
EMISSION, FEES = "emission", "fees"


class Rewards:
    """The emission reserve and the fee pool, from which validators are rewarded.

    `since_ms` is the block time up to which rewards were emitted, that of the first block to begin
    with.
    """

    def __init__(self, context: ExchangeContext, genesis: StakingGenesis) -> None:
        self._genesis = genesis
        self._context = context
        self.reserve = context.accounts.open(reserve_address(context.network))
        self.pool = context.accounts.open(pool_address(context.network))
        context.touched.update((self.reserve, self.pool))
        self.since_ms: int | None = None

    def emit(self, time_ms: int) -> int:
        """Return the units that the reserve owes up to `time_ms`, and begin the next period.

        The supply is all units of the stake token in the exchange outside the reserve. Emitted is
        supply x inflation x elapsed / year, rounded down, or all that the reserve still has. So a
        unit of the stake token must be far less than what an operator earns in an epoch.
        """
        token = self._genesis.token
        reserve = self.reserve.wallets[token].free
        supply = self._context.supply[token] - reserve
        elapsed = 0 if self.since_ms is None else time_ms - self.since_ms
        self.since_ms = time_ms
        return min(reserve, supply * self._genesis.inflation_ppm * elapsed // (YEAR_MS * PPM))
