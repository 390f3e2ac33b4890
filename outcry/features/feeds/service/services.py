"""The services of feeds."""

from outcry.features.feeds.service.proofs import FeedProofs
from outcry.features.feeds.service.reporting import FeedReporter

SERVICES = [FeedProofs, FeedReporter]
