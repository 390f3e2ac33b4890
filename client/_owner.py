"""An owner's accounts, name and rooms, and transfers and payments between accounts."""

from abc import abstractmethod
from collections.abc import Iterable, Sequence
from datetime import UTC, datetime

from outcry.client import amounts
from outcry.client.amounts import Amount
from outcry.client.envelopes.submission import LIFETIME_BLOCKS, Submission
from outcry.client.genesis import find_token
from outcry.client.viewer import Viewer
from outcry.client.views import AccountView
from outcry.client.wallet import Wallet
from outcry.exchange.admission import check_actions
from outcry.exchange.types.actions import (
    ABOUT_CHARS_MAX,
    MODERATORS_ITEMS_MAX,
    Action,
    CloseAccount,
    CloseRoom,
    Pay,
    SetRoom,
    TakeName,
    Transfer,
)
from outcry.exchange.types.faults import MalformedEnvelope
from outcry.features.names.rules import NAMES_PER_OWNER_ITEMS_MAX
from outcry.features.names.types import NamesResting

_SIGNS = "3 to 20 lowercase letters, digits"


class Owner(Viewer):
    """A wallet that acts for the account at `address`: its main one, unless told."""

    wallet: Wallet
    address: bytes

    @abstractmethod
    async def batch(
        self, actions: Sequence[Action], *, lifetime_blocks: int = LIFETIME_BLOCKS
    ) -> Submission:
        """Have actions accepted in one envelope."""

    async def accounts(self) -> list[AccountView]:
        """All accounts of an owner, the main account first."""
        return await self.accounts_of(self.wallet.account)

    async def transfer(self, token: str, amount: Amount, to: int) -> Submission:
        """Move tokens to another account of this wallet by its number. The first transfer to a
        number opens that subaccount.
        """
        number, parameters = find_token(self.genesis, token)
        return await self.batch([Transfer(number, amounts.units(amount, parameters), to)])

    async def pay(self, token: str, amount: Amount, to: bytes) -> Submission:
        """Move tokens to another owner's account."""
        number, parameters = find_token(self.genesis, token)
        return await self.batch([Pay(number, amounts.units(amount, parameters), to)])

    async def close_account(self) -> Submission:
        """Cancel the account's orders, revoke its keys, and move its tokens: from a subaccount to
        the main account, and from the main account to the wallet's address.
        """
        return await self.batch([CloseAccount()])

    async def take_name(self, name: str) -> Submission:
        """Take a name for all accounts of the wallet, or release it with an empty one.

        Errors: `NamesResting` for a third name while two are yours; on execution E282 if it is
        taken.
        """
        _check(TakeName(name), f"{name!r} cannot be a name; use {_SIGNS} and _, a letter first")
        held = await self.account(self.address)
        kept = {item.name: item.until_ms for item in held.resting_names}
        if len({name, held.name, *kept} - {""}) > NAMES_PER_OWNER_ITEMS_MAX:
            until = datetime.fromtimestamp(min(kept.values()) / 1_000, UTC)
            raise NamesResting(
                f"you can still take back {' and '.join(kept)}, so a third name has to wait; "
                f"do that, or repeat this after {until:%Y-%m-%d %H:%M} UTC"
            )
        return await self.batch([TakeName(name)])

    async def set_room(
        self,
        name: str,
        about: str = "",
        *,
        slow_s: float = 0,
        keep_hours: int = 0,
        moderators: Iterable[bytes] = (),
    ) -> Submission:
        """Open a community room, `#name` in the chat, or change all settings of your own. `slow_s`
        is the time between two messages of an account. Nodes delete messages after `keep_hours`,
        unless that is 0.
        """
        name = self._room(name)
        action = SetRoom(name, about, round(slow_s * 1_000), keep_hours, list(moderators))
        _check(
            action,
            "these settings are not possible; describe the room in one line of up to "
            f"{ABOUT_CHARS_MAX} characters, with up to {MODERATORS_ITEMS_MAX} moderators, a pause "
            "of up to an hour, and messages kept for up to ten years",
        )
        return await self.batch([action])

    async def close_room(self, name: str) -> Submission:
        """Close a community room, and release its bond."""
        return await self.batch([CloseRoom(self._room(name))])

    def _room(self, name: str) -> str:
        """A community room as the exchange calls it. Errors: `NoStaking`, `MalformedEnvelope`."""
        _ = self.staking
        room = name.removeprefix("#")
        _check(
            CloseRoom(room), f"{name!r} cannot be a room's name; use {_SIGNS} and -, a letter first"
        )
        return room


def _check(action: Action, told: str) -> None:
    """Errors: `MalformedEnvelope`, with what is `told`, for an action that no envelope carries."""
    try:
        check_actions([action])
    except MalformedEnvelope:
        raise MalformedEnvelope(told) from None
