"""A node's answer to the query for a motto."""

from outcry.answers.parameters import AccountQuery
from outcry.answers.queries import Nothing
from outcry.features.mottos.rules import Mottos
from outcry.features.mottos.types import MOTTO, MottoView
from outcry.node.api.route import Call, Route
from outcry.node.api.texts import unhexed


async def read_motto(call: Call[AccountQuery, Nothing]) -> MottoView:
    mottos = call.node.exchange.context.get(Mottos)  # None before its version of the protocol
    texts = {} if mottos is None else mottos.texts
    return MottoView(texts.get(unhexed(call.parameters.address), ""))


ROUTES = [Route.of(MOTTO, read_motto)]
