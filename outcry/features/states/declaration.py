"""The declaration of proven states."""

from typing import TYPE_CHECKING

from outcry.features.parts import Declaration
from outcry.features.parts.cli import CliPart, Command, Heading
from outcry.primitives.lazy_imports import import_on_demand

if TYPE_CHECKING:
    from outcry.features.states.cli import ceremony, exits, group
else:
    import_on_demand(__name__)

FEATURE = Declaration(
    CliPart(
        commands=[
            Command("state", Heading.TRADING, lambda: group.app),
            Command("ceremony", Heading.NETWORKS, lambda: ceremony.app),
        ],
        exit_ledgers=lambda: [exits.find_states],
        exit_kit_ledgers=lambda: [exits.keep_states],
    ),
)
