"""The rules of outcome markets."""

from outcry.features.outcomes.rules.feature import Outcomes as Outcomes
