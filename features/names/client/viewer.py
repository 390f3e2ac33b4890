"""Finding owners by their names, and names by their owners."""

from collections.abc import Iterable

from outcry.answers.accounts import NAMES_ITEMS_MAX
from outcry.client.namespace import Namespace
from outcry.features.names import types


class NamesViewer(Namespace):
    """The names of a network's owners."""

    async def __call__(self, accounts: Iterable[str]) -> dict[str, str]:
        """Return a mapping from account addresses to owner names, omitting unnamed accounts."""
        requested = list(dict.fromkeys(accounts))
        found: dict[str, str] = {}
        for start in range(0, len(requested), NAMES_ITEMS_MAX):
            some = requested[start : start + NAMES_ITEMS_MAX]
            body = await self._query(types.NAMES, accounts=",".join(some))
            named = zip(some, body.names, strict=False)
            found |= {account: item.name for account, item in named if item.name}
        return found

    async def account_of(self, who: str) -> bytes:
        """Resolve an owner's name to their main account, or parse a "0x…" address.

        Errors: `InvalidKey`, and E474 for an unknown name.
        """
        from outcry.client.wallet import parse_address

        if who.startswith("0x"):
            return parse_address(who)
        found = await self._query(types.NAME, name=who)
        return bytes.fromhex(found.account.removeprefix("0x"))
