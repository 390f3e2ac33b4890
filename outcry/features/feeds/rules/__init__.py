"""The rules of feeds."""

from outcry.features.feeds.rules.feature import Feeds as Feeds
