"""Counts the reports that voters owe to features for the duty "oracle", beside their prices."""

from dataclasses import replace
from fractions import Fraction

from outcry.consensus.participation import Measurement, Tally
from outcry.consensus.participation.duties import OracleDuty
from outcry.exchange.types.reports import OwedReports


def with_owed_reports(measured: Measurement, owed: OwedReports) -> Measurement:
    """Let the worse of each voter's two tallies count.

    An epoch has thousands of prices, so one sum of both would make a withheld report free.
    """
    if not owed.chances:
        return measured
    duties = {}
    for operator, tallies in measured.duties.items():
        reports = Tally(owed.hits.get(operator, 0), owed.chances)
        prices = tallies.get(OracleDuty.name, reports)
        worse = min(prices, reports, key=lambda tally: Fraction(tally.hits, tally.chances))
        duties[operator] = {**tallies, OracleDuty.name: worse}
    return replace(measured, duties=duties)
