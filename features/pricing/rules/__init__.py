"""The rules of paid services."""

from outcry.features.pricing.rules.feature import Pricing as Pricing
