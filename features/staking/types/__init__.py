"""The actions, events, errors, queries and responses of staking."""

from typing import TYPE_CHECKING

from outcry.primitives import lazy_exports

if TYPE_CHECKING:
    from outcry.features.staking.types.queries import QUERIES as QUERIES
else:
    __getattr__, __dir__ = lazy_exports.as_imported(__name__)
