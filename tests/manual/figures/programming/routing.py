"""The settings and limits in docs/programming/routing.md."""

from msgspec.structs import fields

from outcry.routing import settings
from outcry.routing.execution.on_chain import VALID_S
from outcry.routing.execution.outbox import PATIENCE_S, RETRIES_MAX
from outcry.routing.execution.through_safe import EXECUTIONS_MAX
from outcry.routing.intent import SLICES_ITEMS_MAX, WITHIN_S_MAX, WITHIN_S_MIN
from outcry.routing.router.route import HOPS_ITEMS_MAX

SECTIONS = {
    "": settings.RoutingSettings,
    "limits.": settings.SwapLimits,
    "wallets.": settings.WalletSettings,
    "safe.": settings.SafeSettings,
}
FIGURES = [
    *(
        f"`{prefix}{one.name}`"
        + (f" | {one.default:,.15g} |" if type(one.default) in (int, float) else "")
        for prefix, section in SECTIONS.items()
        for one in fields(section)
        if f"{one.name}." not in SECTIONS
    ),
    f"{WITHIN_S_MIN} seconds to {WITHIN_S_MAX // 86_400} days; up to {SLICES_ITEMS_MAX:,} slices",
    f"up to {HOPS_ITEMS_MAX} pools",
    f"{RETRIES_MAX} retries on one nonce",
    f"valid for {VALID_S} seconds",
    f"{PATIENCE_S:g} seconds; then",
    f"{EXECUTIONS_MAX} transactions that try",
]
