"""The rules of paid services."""

from outcry.features.pricing.rules.budgets import Budgets as Budgets
from outcry.features.pricing.rules.downloads import DownloadCredits as DownloadCredits
from outcry.features.pricing.rules.feature import Pricing as Pricing
from outcry.features.pricing.rules.storage import PaidLeases as PaidLeases
