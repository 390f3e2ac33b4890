"""A node's part in mottos."""

from outcry.features.mottos.service.recorder import RECORDERS as RECORDERS
from outcry.features.mottos.service.routes import ROUTES as ROUTES
