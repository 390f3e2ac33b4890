"""Finding owners by their names, and names by their owners."""

from collections.abc import Iterable
from typing import TYPE_CHECKING

from outcry.answers.accounts import NAMES_ITEMS_MAX
from outcry.client.namespace import Namespace
from outcry.client.pinning.faults import NameChanged, NameUnproven
from outcry.features.names import types

if TYPE_CHECKING:
    from outcry.client.wallet import Wallet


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

    async def account_of(
        self, who: str, *, wallet: "Wallet | None" = None, accept: bytes | None = None
    ) -> bytes:
        """Resolve an owner's name to their main account by a proof, or parse a "0x…" address.

        The `wallet`, by default a trader's own, remembers the account. If the name later stands
        for another one, `NameChanged` is raised, unless you `accept` that address.

        Errors: `InvalidKey`, `NameUnproven`, `NameChanged`, and E474 for an unknown name.
        """
        from outcry.client.pinning.records import pin_name, pinned_name

        network, wallet = self._client.network, wallet or self._wallet
        shown = await self.look_up(who)
        if who.startswith("0x"):
            return shown
        if wallet is None:
            return await self._prove(who, shown)
        if (before := pinned_name(wallet, network, who)) == shown:
            return shown  # it was proven then
        account = await self._prove(who, shown)
        if before is not None and account not in (before, accept):
            raise NameChanged(who, before, account)
        pin_name(wallet, network, who, account)
        return account

    async def look_up(self, who: str) -> bytes:
        """Like `account_of`, but on the node's word. Use it only to show an account."""
        from outcry.client.wallet import parse_address

        if who.startswith("0x"):
            return parse_address(who)
        found = await self._query(types.NAME, name=who)
        return bytes.fromhex(found.account.removeprefix("0x"))

    @property
    def _wallet(self) -> "Wallet | None":
        return None

    async def _prove(self, name: str, shown: bytes) -> bytes:
        """The account with this name in a signed state: `shown`, or that of a further node."""
        nodes = self._client._nodes
        for attempt in range(len(nodes.endpoints)):
            account = await self.look_up(name) if attempt else shown
            proven = await self._client._proofs.account(account)
            if proven is not None and proven.name == name:
                return proven.owner
            nodes.demote(nodes.endpoints[0])
        raise NameUnproven(f"no node proves that the account which it shows is called {name}")
