"""The API's queries about notes, and their parameters."""

from outcry.answers.queries import Query
from outcry.features.notes.types.responses import PoolView

POOL = Query("/v1/pool", "The pool of private notes, and this node's relayer", PoolView)
