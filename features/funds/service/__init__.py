"""A node's part in funds: their routes, and the monitor."""

from outcry.features.funds.service.history import RECORDERS as RECORDERS
from outcry.features.funds.service.monitor import SERVICES as SERVICES
from outcry.features.funds.service.routes import ROUTES as ROUTES
