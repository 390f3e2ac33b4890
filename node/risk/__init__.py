"""Valuation and risk assessment of an account, from what the network publishes.

    holder = Holder(address, free, reserved, height, time_ms)
    found = assess(index, PriceSources.of(exchange), holder, reference=1)

Balances, flows and prices all follow from the blocks, so every node comes to the same figures.
`measures` has the formulas. This is reporting, and never part of the state. Present
holdings and prices are exact; the past is computed in floats.
"""

from outcry.node.risk.assessment import Assessment as Assessment
from outcry.node.risk.assessment import Holder as Holder
from outcry.node.risk.assessment import assess as assess
from outcry.node.risk.measures import Measure as Measure
from outcry.node.risk.past import Amounts as Amounts
from outcry.node.risk.past import Lots as Lots
from outcry.node.risk.prices import usual_reference as usual_reference
from outcry.node.risk.reference import PriceSources as PriceSources
from outcry.node.risk.worth import Portfolio as Portfolio
from outcry.node.risk.worth import worth_over_time as worth_over_time
