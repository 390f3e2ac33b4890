"""Limits and defaults in docs/trading/accounts.md."""

from outcry.cli import connect
from outcry.cli.wallet import api_key, commands
from outcry.exchange.money.accounts import BROKER_SCOPES, KEYS_PER_ACCOUNT_MAX, UNDER_WAY_MS_MAX
from outcry.exchange.types.scopes import Scope
from outcry.exchange.types.subaccounts import SUBACCOUNTS_PER_OWNER_MAX

assert commands.DAYS_DEFAULT == api_key.DAYS_DEFAULT
_SECONDS = {10: "ten"}
_DAYS = {3: "three"}
_BROKERS = " and ".join(f"`{scope.name.lower()}`" for scope in Scope if scope & BROKER_SCOPES)

FIGURES = [
    f"up to {SUBACCOUNTS_PER_OWNER_MAX} subaccounts",
    f"at most {KEYS_PER_ACCOUNT_MAX} trading keys",
    f"A key expires after {commands.DAYS_DEFAULT:.0f} days, or after `--days`",
    f"Commands warn you {_DAYS[connect.ANNOUNCED_DAYS]} days before",
    f"Such a key can only have the scopes {_BROKERS}",
    f"for up to {_SECONDS[UNDER_WAY_MS_MAX // 1_000]} seconds after you revoke the key",
]
