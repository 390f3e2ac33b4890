"""The slots that a trade takes in an operator's blocks: `python -m benchmarks.support.netting`."""

from benchmarks.support.workload import ACCOUNTS, CANCEL, FLOWS, FUNDS_UNITS, Flow, generate
from outcry.exchange.types.actions import Side
from outcry.features.states.rules.accounts import TakenOrder
from outcry.features.states.rules.netting import Netting
from outcry.features.states.rules.sequencer import Sequencer
from outcry.features.states.types.blocks import LARGE_PIECE, PIECES_MAX, AuthorizedSlot
from outcry.features.states.types.ledger import StateLedger
from outcry.features.states.types.markets import OperatorTerms, StateMarket
from outcry.features.states.types.slots import Source, StateOrder

SLOTS_PER_TRADE = 1.06  # as this module prints it for each flow
_MARKET = StateMarket("BASE-QUOTE", 0, 1, 1_000, 10, 100, 500, 0)


def slots_per_trade(flow: Flow, messages: int = 30_000, size: int = LARGE_PIECE) -> float:
    """Run a flow through the sequencer, without signatures, in full blocks of such pieces."""
    workload, netting = generate(flow, messages=messages, seed=7), Netting(1, PIECES_MAX * size, 0)
    sequencer, orders = Sequencer(OperatorTerms((_MARKET,), ()), 0, StateLedger(), netting), {}
    for live in map(sequencer.account, range(ACCOUNTS)):
        live.wallet(0).free = live.wallet(1).free = FUNDS_UNITS
    for number, account, side, price, lots in workload.messages:
        if side == CANCEL:
            sequencer.cancel(orders.pop(number))
            continue
        amounts = _MARKET.amounts(Side(side), price, lots)
        order = StateOrder(account, *amounts, sequencer.account(account).next_rank(), until=1)
        orders[number] = TakenOrder(order, AuthorizedSlot(order.slot(Source.KEY, 0, 0)))
        sequencer.submit(orders[number])
    assert sequencer.engine.books[0].trades == workload.fills
    return sum(len(draft.slots) for draft in netting.drain()) / workload.fills


if __name__ == "__main__":
    for name in FLOWS:
        print(f"{name}: {slots_per_trade(name):.3f} slots a trade")
