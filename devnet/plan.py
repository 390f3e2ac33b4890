"""The plan of a new cluster."""

from collections.abc import Sequence
from dataclasses import dataclass, replace

from outcry.devnet.markets import STANDARD
from outcry.exchange.types.genesis import MINUTE_MS, Market
from outcry.primitives.evm.guard import GUARDED_VERSION
from outcry.primitives.validator_set import LEGACY_VALIDATORS_MAX

EPOCH_MS = 60_000
DAY_S = 86_400
ROLLUP_INTERVAL_MS = 1_000
INSURANCE_USD = 100_000


@dataclass(frozen=True)
class Plan:
    """The size of a cluster: validators, gateways and funded traders, and its markets.

    Anyone may stop the vault after `silence_s` without a rollup block, or if a request made there
    stays unanswered for `deadline_s`. Unless it `pays_out`, traders claim withdrawals.
    Those reach the chain once in `rollup_interval_ms` of block time.

    Perpetual markets pay funding once in `funding_ms`, and their insurance begins with
    `insurance_usd` dollars.

    If it `has_outside_pools`, its chain gets them at any start at which they are missing. If it
    `has_chains`, their ports are chosen before the nodes start, whose page lists them.

    It has `seats` for so many voters, and at least one for each of its `validators`.

    A rollup block is final after `window_s`, from which the guard's times follow. The vault has
    this `vault_version`. With a `day_s`, allowances and changes of the validator set follow the
    rules of a real network.
    """

    validators: int = 5
    gateways: int = 0
    traders: int = 4
    evm_kind: str = "embedded"
    epoch_ms: int = EPOCH_MS
    markets: Sequence[Market] = (STANDARD,)
    silence_s: int = DAY_S
    deadline_s: int = DAY_S
    pays_out: bool = True
    rollup_interval_ms: int = ROLLUP_INTERVAL_MS
    funding_ms: int = MINUTE_MS
    insurance_usd: int = INSURANCE_USD
    has_outside_pools: bool = False
    has_chains: bool = False
    seats: int = LEGACY_VALIDATORS_MAX
    window_s: int = 0
    vault_version: int = GUARDED_VERSION
    day_s: int | None = None

    def with_window(self, window_s: int) -> "Plan":
        """This plan with a window and, unless that is 0, allowances that a trader can exceed."""
        day_s = min(self.epoch_ms // 1_000, DAY_S) if window_s else None
        return replace(self, window_s=window_s, day_s=day_s)
