"""Daily statistics in the SDK: `viewer.marketdata`."""

from outcry.client.namespace import Namespace
from outcry.features.marketdata.types import DAILY, DailyStatistics
from outcry.primitives.text.times import Time, read_time


class MarketdataViewer(Namespace):
    """The exchange's volume and fees, in whole tokens."""

    async def daily(self, day: Time | None = None) -> DailyStatistics:
        """Return the volume and the fees of today, or of the day (UTC) that contains a time.

        Errors: E014 if the node has not recorded that day.
        """
        return await self._query(DAILY, day=None if day is None else read_time(day))
