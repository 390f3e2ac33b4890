"""The kinds of node that a scenario can name."""

from outcry.devnet.lab.simulation.agreement_node import AgreementFleet
from outcry.devnet.lab.simulation.node import Fleet
from outcry.devnet.lab.simulation.scenario import Scenario

KINDS = ("agreement", "full")


def fleet_for(scenario: Scenario) -> Fleet:
    """The fleet of a scenario. Errors: ValueError for a kind that does not exist."""
    if scenario.nodes == "agreement":
        return AgreementFleet(
            scenario.powers,
            signatures=scenario.signatures,
            timing=scenario.timing,
            epoch_ms=scenario.epoch_ms,
            sets=scenario.sets,
        )
    if scenario.nodes == "full":
        # Imported here: the agreement alone needs neither SQLite nor the exchange.
        from outcry.devnet.lab.simulation.full.fleet import FullFleet

        return FullFleet(
            scenario.powers,
            seed=scenario.seed,
            signatures=scenario.signatures,
            timing=scenario.timing,
            epoch_ms=scenario.epoch_ms,
            staking=scenario.stakes,
        )
    raise ValueError(f"{scenario.nodes!r} is no kind of node; choose one of {', '.join(KINDS)}")
