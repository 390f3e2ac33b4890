"""The rules of the marketplace; see docs/internals/marketplace.md."""

from outcry.features.marketplace.rules.feature import Marketplace as Marketplace
