"""The declaration of keepers."""

from typing import TYPE_CHECKING

from outcry.features.parts import Declaration
from outcry.features.parts.rules import RulesPart
from outcry.features.parts.service import ServicePart
from outcry.primitives.lazy_imports import import_on_demand

if TYPE_CHECKING:
    from outcry.features.keepers import rules, service
else:
    import_on_demand(__name__)

FEATURE = Declaration(
    RulesPart(classes=lambda: [rules.Keepers]),
    ServicePart(services=lambda: [service.KeepersService]),
    requires=["leases", "staking"],
)
