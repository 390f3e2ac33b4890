"""Figures in docs/operations/proven.md."""

from outcry.features.proven.cli.operators.sizing import SLOTS_PER_TRADE, needs_of
from outcry.features.proven.service.duties.sending import RESERVED_ROLLUPS_MIN
from outcry.features.proven.service.retirement import exits, payments, schedule
from outcry.features.proven.types.terms import PROVED_SLOTS_MAX
from outcry.features.states.types.blocks import CLAIM_PAYOUTS_MAX

FINALITY_S = 3 * 32 * 12  # at most three epochs


def _row(rate):
    cores, memory_gb, gas, _, backlog_s, _ = needs_of(rate, 60, 5)
    return f"| {rate} | {cores} | {memory_gb} | {round(gas, -2):,} | {backlog_s:,} |"


FIGURES = [
    f"at least {payments.PAYMENT_FEES_MIN} times",
    f"largest {payments.PAYMENTS_ITEMS_MAX:,} payments",
    f"at most {exits.EXIT_GAS_MAX:,} gas",
    f"and {exits.REFUND_GAS_MAX:,} gas for a deposit",
    f"after {exits.FAILED_CALLS_MAX} failed transactions",
    f"fewer than {exits.SPARED_ROLLUPS_MIN} rollup blocks",
    f"{schedule.EXITS_DAYS_MAX} days from",
    f"fewer than {RESERVED_ROLLUPS_MIN} of them",
    *map(_row, (0.1, 1, 10, 100)),
    f"about {round(needs_of(0.001, 60, 5).gas_per_trade, -4):,} gas with five",
    f"up to {CLAIM_PAYOUTS_MAX} receivers",
    f"instead of {SLOTS_PER_TRADE}",
    f"about {int(PROVED_SLOTS_MAX / SLOTS_PER_TRADE / FINALITY_S)} trades a second",
    f"up to {FINALITY_S // 60} minutes",
]
