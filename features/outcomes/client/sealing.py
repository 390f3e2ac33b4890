"""Orders on outcomes never travel open for lack of a bond, because others could trade ahead."""

from outcry.features.outcomes.types.actions import PlaceOutcome

ALWAYS_SEALED = (PlaceOutcome,)
