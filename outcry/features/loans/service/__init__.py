"""A validator's services for private positions, apart from executing the rules of loans.

service    all of it, put together for one node
blocks     waiting for the next block
reporting  its part in the watch: keys, vouchers, exposed secrets
keeping    its watch keys in a file, for the time after the end
proposing  discovery, and its own rounds
provers    the proofs of a round, on all cores
routes     the API's routes about loans
"""

from typing import TYPE_CHECKING

from outcry.primitives import lazy_exports

if TYPE_CHECKING:
    from outcry.features.loans.service.holdings import HOLDINGS as HOLDINGS
    from outcry.features.loans.service.ledger import LEDGER_SOURCES as LEDGER_SOURCES
    from outcry.features.loans.service.routes import ROUTES as ROUTES
    from outcry.features.loans.service.service import SERVICES as SERVICES
else:
    __getattr__, __dir__ = lazy_exports.as_imported(__name__)
