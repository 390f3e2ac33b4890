"""What a wallet of private notes refuses.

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
    """Nothing was sent, and the wallet is as it was."""


class Mistyped(WalletFault):
    """The text is not the private address, viewing key or proof that is needed here."""

    code = "E170"
    advice = "copy all of it again"


class MemoTooLong(WalletFault):
    """A memo has at most 60 bytes, or 32 when shielding, and no zero byte."""

    code = "E171"
    advice = "shorten the memo"


class NotEnough(WalletFault):
    """The wallet's notes do not cover the amount and the fees for its proofs."""

    code = "E172"
    advice = "send less, or shield more"

    def __init__(self, units: int, units_max: int) -> None:
        super().__init__(f"after fees the notes cover {units_max} units, not {units}")
        self.units = units
        self.units_max = units_max


class NoteGone(WalletFault):
    """A note that was to be spent is spent already, or is not this wallet's."""

    code = "E173"
    advice = "look at the wallet's history before you pay again"


class NothingToShow(WalletFault):
    """This entry of the pool's log is no private payment from or to this wallet."""

    code = "E174"
    advice = "take the number of a payment from the wallet's history"


class FalseDisclosure(WalletFault):
    """The pool's log does not bear out the payment or the origin that was shown."""

    code = "E175"
    advice = "check that it is meant for this network, and do not believe it otherwise"


class NotAssociated(WalletFault):
    """This entry is no withdrawal of this wallet whose origin is on the list."""

    code = "E176"
    advice = "use a list with the account that shielded the money"


class ListUnusable(WalletFault):
    """The list of accounts is empty, too long, or has a line that is no address."""

    code = "E177"
    advice = "write one address on each line"


class WalletUnreadable(WalletFault):
    """The saved notes of a wallet are damaged, or belong to other keys."""

    code = "E178"
    advice = "read the pool's log again from its start"


class NoTransfer(WalletFault):
    """A private transfer needs an amount above zero, and somebody who gets it."""

    code = "E179"
    advice = "name an amount and a recipient"
