"""Taking and releasing an owner's name."""

from datetime import UTC, datetime

from outcry.client.envelopes.submission import Submission
from outcry.client.namespace import TraderNamespace
from outcry.client.wallet import Wallet
from outcry.features.names.client.viewer import NamesViewer
from outcry.features.names.rules import NAMES_PER_OWNER_ITEMS_MAX
from outcry.features.names.types import NamesResting, TakeName


class NamesTrader(NamesViewer, TraderNamespace):
    """`trader.names`: the name of a wallet's accounts."""

    @property
    def _wallet(self) -> Wallet:
        return self._client.wallet

    async def take(self, name: str) -> Submission:
        """Register a name for all of the wallet's accounts, or pass "" to release your name.

        Errors: `NamesResting` if two other names are still reserved for you; E282 on execution if
        the name is taken.
        """
        self._check(
            TakeName(name),
            f"{name!r} cannot be a name; use 3 to 20 lowercase letters, digits and _, a letter "
            "first",
        )
        held = await self._client.account(self._client.address)
        kept = {item.name: item.until_ms for item in held.resting_names}
        if len({name, held.name, *kept} - {""}) > NAMES_PER_OWNER_ITEMS_MAX:
            until = datetime.fromtimestamp(min(kept.values()) / 1_000, UTC)
            raise NamesResting(
                f"you can still take back {' and '.join(kept)}, so a third name has to wait; "
                f"do that, or repeat this after {until:%Y-%m-%d %H:%M} UTC"
            )
        return await self._client.batch([TakeName(name)])
