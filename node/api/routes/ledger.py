"""The route with an owner's ledger."""

from outcry.answers.ledger import LEDGER, LedgerPage, LedgerQuery
from outcry.answers.queries import Nothing
from outcry.node.accounting.pages import PageReader
from outcry.node.api.route import Call, Route
from outcry.node.api.texts import unhexed


async def read_ledger(call: Call[LedgerQuery, Nothing]) -> LedgerPage:
    """A page of the ledger of an account's owner. An unknown address has an empty one.

    Amounts are decimal. To read on, pass a page's `next` as `cursor`.
    """
    query, node = call.parameters, call.node
    reader = PageReader(node.index, node.exchange, unhexed(query.address), query.cursor)
    await call.services.wait_recorded(reader.height)
    return await call.services.read(reader.read, query.limit)


LEDGER_ROUTES = [Route.of(LEDGER, read_ledger, history=["fills"])]
