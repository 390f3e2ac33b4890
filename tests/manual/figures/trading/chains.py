"""Limits and defaults in docs/trading/chains.md."""

from outcry.evm.sending import FEE_WEI_MAX, SIGNED_ITEMS_MAX
from outcry.features.crosschain.cli.chains import BALANCES_S_MAX
from outcry.features.crosschain.client.chains import (
    evm,
    evm_endpoints,
    settings,
    solana,
    solana_endpoints,
)
from outcry.features.crosschain.client.chains.presets import PRESETS

_SOL_COST = solana.FEE_LAMPORTS_MAX + solana.WALLET_RENT_LAMPORTS

FIGURES = [
    *(f"`{name}` | `{one['id']}`" for name, one in PRESETS.items()),
    *(one["assets"]["USDC"]["address"] for one in PRESETS.values()),
    f"{PRESETS['base']['finality_s'] // 60} minutes",
    f"{PRESETS['solana']['finality_s']} s",
    f"does not answer in {BALANCES_S_MAX:g} s",
    f"2 to {settings.ENDPOINTS_ITEMS_MAX} URLs",
    f"up to {settings.ASSETS_ITEMS_MAX}, by symbol",
    f"up to {SIGNED_ITEMS_MAX} versions",
    f"more than {FEE_WEI_MAX // evm_endpoints.FEE_FACTOR // 10**9:,} gwei",
    f"up to {evm_endpoints.OVERSTATED_FACTOR} times",
    f"more than {evm.JOINT_SENT_ITEMS_MAX} transactions",
    f"needs {_SOL_COST / 10**9} SOL",
    f"or {(_SOL_COST + solana.TOKEN_RENT_LAMPORTS) / 10**9} SOL",
    f"up to {solana.PRIORITY_LAMPORTS_MAX / 10**9} SOL",
    f"is below {solana.WALLET_RENT_LAMPORTS / 10**9}",
    f"not confirmed in {solana_endpoints.CONFIRMING_S_MAX:g} s",
]
