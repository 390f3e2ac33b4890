"""The rules of moderation: reports and terms, and leases that validators decline."""

from outcry.features.moderation.rules.declines import LeaseDeclines as LeaseDeclines
from outcry.features.moderation.rules.feature import Moderation as Moderation
