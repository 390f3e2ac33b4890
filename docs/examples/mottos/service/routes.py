"""A node's answers to the queries about mottos."""

from outcry.answers.parameters import AccountQuery
from outcry.answers.queries import Nothing
from outcry.features.mottos.rules import Mottos
from outcry.features.mottos.service.tables import MOTTOS_OF_ACCOUNT
from outcry.features.mottos.types import (
    HISTORY,
    MOTTO,
    MottoChange,
    MottoHistory,
    MottoHistoryQuery,
    MottoView,
)
from outcry.node.api.route import Call, Route
from outcry.node.api.texts import unhexed


async def read_motto(call: Call[AccountQuery, Nothing]) -> MottoView:
    mottos = call.node.exchange.context.get(Mottos)  # None in a network without staking
    texts = {} if mottos is None else mottos.texts
    return MottoView(texts.get(unhexed(call.parameters.address), ""))


async def list_mottos(call: Call[MottoHistoryQuery, Nothing]) -> MottoHistory:
    query = call.parameters
    page = (unhexed(query.address),), query.limit, query.before
    rows = await call.services.read(call.node.index.page, MOTTOS_OF_ACCOUNT, *page)
    return MottoHistory([MottoChange(row.position, row.time_ms, row.text) for row in rows])


ROUTES = [Route.of(MOTTO, read_motto), Route.of(HISTORY, list_mottos, history=["orders"])]
