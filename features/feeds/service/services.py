"""The services of feeds."""

from outcry.features.feeds.service.proofs import FeedProofs

SERVICES = [FeedProofs]
