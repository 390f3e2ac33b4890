"""Limits and defaults in docs/trading/withdrawals.md."""

from msgspec.structs import fields

from outcry.cli.exits.accounts import CLAIMS_ITEMS_MAX
from outcry.cli.exits.charge import TRANSACTIONS_MAX
from outcry.cli.registry import all_commands
from outcry.client._withdrawing import WITHDRAWAL_LIFETIME_MS
from outcry.client.envelopes.submission import LIFETIME_BLOCKS
from outcry.client.evm.rpc import ATTEMPT_S_MAX, CALL_S_MAX
from outcry.client.pending import KEPT_MS
from outcry.exchange.money.daily_limits import FLOOR_SIZES, RESERVE_PARTS, SMALL_PARTS
from outcry.exchange.money.outflow import TOKEN_DAY_PARTS
from outcry.exchange.money.rollups import SILENCE_MS_MAX
from outcry.exchange.money.withdrawals import (
    DUST_TOKEN_PARTS,
    DUST_VOID_BONDS,
    ROLLUP_WITHDRAWALS_MAX,
    WITHDRAWALS_PER_OWNER_MAX,
)
from outcry.features.notes.cli.exits import PROOFS_MAX
from outcry.node.genesis.network_file import DAY_S, NetworkFile
from outcry.primitives.evm.anchors import ACTIONS_BYTES_MAX
from outcry.settlement.deploying.preparation import EXTENSION_S
from outcry.settlement.exits import DUST_DECIMALS
from outcry.settlement.pool import GRACE_S

_HOURS = {6: "six"}
_DEFAULTS = {field.name: field.default for field in fields(NetworkFile)}
assert DUST_DECIMALS == 6  # "a millionth of a token"
_INSISTING = [f"`{name}`" for name, one in sorted(all_commands().items()) if one.through_vault]

FIGURES = [
    f"sends at most {TRANSACTIONS_MAX} transactions",
    f"extends the window** to {EXTENSION_S // 86_400} days",
    f"only {100 // TOKEN_DAY_PARTS}% of each token",
    f"at least about ${FLOOR_SIZES // 100:,}",
    f"1/{SMALL_PARTS:,} of the limit",
    f"exceeded the limit by {100 // RESERVE_PARTS}%",
    f"{DUST_VOID_BONDS} times its `void_bond`",
    f"has neither, than 1/{DUST_TOKEN_PARTS:,}",
    f"If they leave that out for {_DEFAULTS['deadline_s'] // DAY_S} days",
    f"After {_DEFAULTS['silence_s'] // DAY_S} days without a rollup block",
    f"at least every {_HOURS[SILENCE_MS_MAX // 3_600_000]} hours",
    f"For {KEPT_MS // 86_400_000} days it finds",
    f"expires after {WITHDRAWAL_LIFETIME_MS // 60_000} minutes or {LIFETIME_BLOCKS:,} blocks",
    f"or is silent for {ATTEMPT_S_MAX:.0f} seconds",
    f"A call ends after at most {CALL_S_MAX:.0f} seconds",
    f"each holds {ROLLUP_WITHDRAWALS_MAX} withdrawals",
    f"An owner can have {WITHDRAWALS_PER_OWNER_MAX} withdrawals waiting",
    f"before {', '.join(_INSISTING[:-1])} or {_INSISTING[-1]}",
    f"has up to {ACTIONS_BYTES_MAX:,} bytes",
    f"pays the {CLAIMS_ITEMS_MAX} largest withdrawals",
    f"Each run sends at most {PROOFS_MAX}, the largest notes first",
    f"Each run unlocks at most {PROOFS_MAX} positions",
    f"Each run settles the {PROOFS_MAX} largest debts",
    f"can be settled {GRACE_S // 86_400} days after",
]
