"""The kinds of node that a scenario can name."""

from dataclasses import replace

from outcry.consensus import Timing
from outcry.devnet.lab.simulation.agreement_node import AgreementFleet
from outcry.devnet.lab.simulation.node import Fleet
from outcry.devnet.lab.simulation.scenario import Scenario

KINDS = ("agreement", "full")


def _resting(timing: Timing) -> Timing:
    """A timing with many rests in a few seconds, each longer than the patience with a leader."""
    return replace(timing, awake_rounds=1, rest_ms=2 * timing.round_timeout_ms)


def fleet_for(scenario: Scenario) -> Fleet:
    """The fleet of a scenario. Errors: ValueError for a kind that does not exist."""
    if scenario.nodes == "agreement":
        return AgreementFleet(
            scenario.powers,
            signatures=scenario.signatures,
            timing=_resting(scenario.timing) if scenario.rests else scenario.timing,
            epoch_ms=scenario.epoch_ms,
            sets=scenario.sets,
            rests=scenario.rests,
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
    raise ValueError(f"{scenario.nodes!r} is not a kind of node; choose one of {', '.join(KINDS)}")
