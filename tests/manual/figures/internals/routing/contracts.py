"""Limits in docs/internals/routing/contracts.md."""

from outcry.routing.contracts.limit_orders import VALID_S_MAX
from outcry.routing.router.route import HOPS_ITEMS_MAX

FIGURES = [f"up to {HOPS_ITEMS_MAX} hops", f"up to {VALID_S_MAX // 86_400} days"]
