"""The bond that is forfeited for a sealed envelope that holds no list of actions.

Nobody sees what is in a sealed envelope before it has its place, so all validators have to open it
together, and what turns out void would otherwise be free to send. It costs the `void_bond_units` of
one token, whichever the sender has. Nothing is reserved beforehand: a node takes only as many
envelopes of an account at a time as it has bonds free, and who spends them in between loses what is
left. Behind the free balance stands what a `Custodian` can spare, such as margin.

Its signer pays, even if it could not have been executed anyway: its nonce was used, or its
last valid height has passed. It costs once: for as long as it may live it has one place only.

A relayer that submits an invalid proof forfeits the same bond (`features.notes.rules`).
"""

from collections.abc import Iterable
from contextlib import suppress

from outcry.exchange.context import ExchangeContext
from outcry.exchange.envelope import Void
from outcry.exchange.feature import Feature
from outcry.exchange.money.accounts import Account
from outcry.exchange.money.custody import Custodian, custodians
from outcry.exchange.types.events import Forfeited
from outcry.exchange.types.faults import KeyNotAuthorized, UnknownAccount, VoidBondMissing


def check_covered(covered: int | None, under_way: int) -> None:
    """Raise `VoidBondMissing` unless an account's bonds cover one more sealed envelope."""
    if covered is not None and covered <= under_way:
        raise VoidBondMissing(
            "each sealed envelope needs a bond until it is executed, and the free balance "
            f"covers {covered} with {under_way} under way; {VoidBondMissing.advice}"
        )


class VoidBonds(Feature):
    """The feature for void envelopes' bonds, by token; a token without one does not count."""

    def __init__(self, context: ExchangeContext) -> None:
        super().__init__(context)
        units = enumerate(token.void_bond_units for token in context.genesis.tokens)
        self._units = {token: bond for token, bond in units if bond}

    def check(self, account: Account, under_way: int) -> None:
        """Whether an account may send one more, with this many `under_way`.

        Errors: `VoidBondMissing` when it has fewer bonds free than that.
        """
        bonds = self._units.items()
        if not bonds or sum(account.wallets.free(at) // bond for at, bond in bonds) > under_way:
            return  # spares `covered`, which values all positions, for nearly every envelope
        check_covered(self.covered(account), under_way)

    def covered(self, account: Account) -> int | None:
        """How many bonds an account could lose; None if the network asks for none."""
        if not self._units:
            return None
        keepers, bonds = custodians(self.context), self._units.items()
        return sum(_liable(account, token, keepers) // bond for token, bond in bonds)

    def take(self, void: Void) -> None:
        """Take the bond from the account in the envelope, if it answers for the key that signed."""
        signed = void.admitted.transaction
        with suppress(UnknownAccount, KeyNotAuthorized):
            account = self.context.accounts.known(signed.account)
            if account.key(signed.key).is_answered_for(self.context.time_ms):
                self.charge(account, void.id, 0, "void")

    def has_bond(self, account: Account) -> bool:
        """Whether an account could lose a whole one; any can if the network asks for none."""
        return not self._units or any(self._covers(account, token) for token in self._units)

    def charge(self, account: Account, source: bytes, position: int, reason: str) -> None:
        """Take a whole bond, or all that is left where there is none. Effects: `Forfeited`."""
        for token in sorted(self._units, key=lambda token: not self._covers(account, token)):
            is_whole = self._covers(account, token)
            units = min(self._units[token], _liable(account, token, custodians(self.context)))
            for custodian in custodians(self.context):
                missing = units - account.wallets.free(token)
                if (part := min(missing, custodian.forfeitable(account, token))) > 0:
                    custodian.surrender(account, token, part, source)
            if units:
                event = Forfeited(source, position, account.address, token, units, reason)
                self.context.engine.forfeit(account, event)
            if is_whole:
                return

    def _covers(self, account: Account, token: int) -> bool:
        return _liable(account, token, custodians(self.context)) >= self._units[token]


def _liable(account: Account, token: int, keepers: Iterable[Custodian]) -> int:
    """The units that a bond can be taken from."""
    return account.wallets.free(token) + sum(one.forfeitable(account, token) for one in keepers)
