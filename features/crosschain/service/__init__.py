"""A node's part in cross-chain swaps: routes, proofs of locks, their history, and the relay."""

from outcry.features.crosschain.service.history import RECORDERS as RECORDERS
from outcry.features.crosschain.service.routes import ROUTES as ROUTES
from outcry.features.crosschain.service.service import SERVICES as SERVICES
