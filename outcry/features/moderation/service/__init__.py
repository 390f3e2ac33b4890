"""A node's part in moderation: it applies the deny list, and shows reports and terms."""

from outcry.features.moderation.service.declining import Declining
from outcry.features.moderation.service.routes import ROUTES as ROUTES
from outcry.features.moderation.service.screening import ListingScreen

SERVICES = [ListingScreen, Declining]
