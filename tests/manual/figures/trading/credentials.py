"""Limits and defaults in docs/trading/credentials.md."""

from outcry.features.credentials.cli import issuer
from outcry.features.credentials.rules import feature
from outcry.features.credentials.service.checking import CHECK_S_MAX

FIGURES = [
    f"up to {feature.CLAIMS_PER_OWNER_ITEMS_MAX} claims",
    f"waited for {feature.SHOWING_MS_MAX // 60_000} minutes",
    f"At most {feature.SHOWINGS_ITEMS_MAX} wait",
    f"lasts {issuer.VALID_DAYS_DEFAULT} days",
    f"{issuer.VALID_DAYS_MIN} to {issuer.VALID_DAYS_MAX}",
    f"at most {feature.ISSUERS_ITEMS_MAX} issuers",
    f"ends after {CHECK_S_MAX:g} s",
]
