"""A node's part in staking: it answers queries about validators, scores and resolutions."""

from typing import TYPE_CHECKING

from outcry.primitives import lazy_exports

if TYPE_CHECKING:
    from outcry.features.staking.service.account_events import ACCOUNT_EVENTS as ACCOUNT_EVENTS
    from outcry.features.staking.service.holdings import HOLDINGS as HOLDINGS
    from outcry.features.staking.service.ledger import LEDGER_SOURCES as LEDGER_SOURCES
    from outcry.features.staking.service.routes import ROUTES as ROUTES
    from outcry.features.staking.service.service import SERVICES as SERVICES
else:
    __getattr__, __dir__ = lazy_exports.as_imported(__name__)
