"""The errors of a shielded wallet.

RemoteFault
  WalletFault
    Mistyped          E170  a text is not the address, key or proof that it should be
    MemoTooLong       E171  a memo does not fit into its box
    NotEnough         E172  the notes do not cover a transfer and its fees
    NoteGone          E173  a step names a note that is not there to spend
    NothingToShow     E174  an entry is no payment from or to these keys
    FalseDisclosure   E175  the log does not say what somebody shows
    NotAssociated     E176  a withdrawal cannot be shown to come from a list
    ListUnusable      E177  a list of accounts cannot be an association set
    WalletUnreadable  E178  a saved wallet is damaged, or belongs to other keys
    NoTransfer        E179  a transfer moves nothing, or goes to nobody
"""

from outcry.primitives.faults import RemoteFault


class WalletFault(RemoteFault):
    """The base of a shielded wallet's errors: nothing was sent, and the wallet is as it was."""


class Mistyped(WalletFault, code="E170"):
    """The text is not the private address, viewing key or proof that is needed here."""

    advice = "copy all of it again"


class MemoTooLong(WalletFault, code="E171"):
    """A memo has at most 60 bytes, or 32 when shielding, and no zero byte."""

    advice = "shorten the memo"


class NotEnough(WalletFault, code="E172"):
    """The wallet's notes do not cover the amount and the fees for its proofs."""

    advice = "send less, or shield more"

    def __init__(self, units: int, units_max: int) -> None:
        super().__init__(f"after fees the notes cover {units_max} units, not {units}")
        self.units = units
        self.units_max = units_max


class NoteGone(WalletFault, code="E173"):
    """A note has already been spent, or does not belong to this wallet."""

    advice = "look at the wallet's history before you pay again"


class NothingToShow(WalletFault, code="E174"):
    """This entry of the pool's log is not a private payment from or to this wallet."""

    advice = "take the number of a payment from the wallet's history"


class FalseDisclosure(WalletFault, code="E175"):
    """The disclosed payment or origin does not match the pool's log."""

    advice = "check that it is meant for this network, and if it is, do not trust it"


class NotAssociated(WalletFault, code="E176"):
    """This entry is not a withdrawal by this wallet with an origin on the list."""

    advice = "use a list with the account that shielded the money"


class ListUnusable(WalletFault, code="E177"):
    """The list of accounts is empty, is too long, or contains an invalid address."""

    advice = "write one address on each line"


class WalletUnreadable(WalletFault, code="E178"):
    """The saved notes of a wallet are damaged, or belong to other keys."""

    advice = "read the pool's log again from its start"


class NoTransfer(WalletFault, code="E179"):
    """A private transfer needs a positive amount and a recipient."""

    advice = "name an amount and a recipient"
