"""All calls that are played through the lying node."""

from dataclasses import replace

from tests.lying.scenarios import (
    addresses,
    crosschain,
    marketplace,
    money,
    moving,
    operators,
    orders,
    private,
    products,
    proven,
    routing,
    services,
    staking,
    vault,
)

# Calls that take long to prepare are drawn less often, and so are commands, which use the SDK.
_WEIGHTS = {money: 4, orders: 4, products: 2, services: 1, staking: 1, marketplace: 0.5, vault: 0.2}
_WEIGHTS |= dict.fromkeys([routing, crosschain, proven, operators, moving], 1)
_WEIGHTS |= {private: 0.4, addresses: 0.1}
_OF_COMMANDS = 0.25

SCENARIOS = [
    replace(one, weight=weight * one.weight * (_OF_COMMANDS if one.is_command else 1))
    for group, weight in _WEIGHTS.items()
    for one in group.SCENARIOS
]
