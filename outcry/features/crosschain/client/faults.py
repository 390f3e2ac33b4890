"""Errors of a program that swaps with another chain.

ClientFault
  NoSolverQuote         E065
  SwapTooCostly         E066
  SwapNotOpened         E067
  SwapUndone            E068
  SwapNeedsOwner        E069
  NoPendingSwap         E070
  PaymentNotSwept       E071
  QuoteImplausible      E075
  LockUnbacked          E335
LocalFault
  SwapJournalUnwritable E072
  SwapJournalInUse      E073
  SwapClockAhead        E074
"""

from outcry.client.faults import ClientFault
from outcry.features.crosschain.client.swaps import CrosschainSwap
from outcry.primitives.faults import LocalFault


class NoSolverQuote(ClientFault, code="E065"):
    """No solver has a usable quote for this asset and amount."""

    advice = "try another amount or chain, or again later"


class SwapTooCostly(ClientFault, code="E066"):
    """The best quote of a solver costs more than you allow."""

    advice = "swap a larger amount, give the fair price with --price, or allow more with --max-cost"


class QuoteImplausible(ClientFault, code="E075"):
    """A quote's cost is unknown: the asset needs a price, or the quote is far better than that."""

    advice = "give the fair price of the asset in its token with --price, or price= in Python"


class SwapNotOpened(ClientFault, code="E067"):
    """No solver has opened a lock on these terms, so no money has moved."""

    advice = "repeat this for a new quote, in which other solvers come first"


class SwapUndone(ClientFault, code="E068"):
    """The swap ended without delivering the requested asset.

    `swap` contains its state and any refund.
    """

    advice = "look at outcry crosschain list before you repeat this"

    def __init__(self, swap: CrosschainSwap) -> None:
        back = f", and you have {swap.refunded} back" if swap.refunded else ""
        super().__init__(f"swap 0x{swap.id.hex()} has ended as {swap.state}{back}")
        self.swap = swap


class SwapNeedsOwner(ClientFault, code="E069"):
    """Only the owner's wallet can swap with other chains, and only for its main account."""

    advice = "use the owner's wallet without --account, and transfer the money before or after"


class NoPendingSwap(ClientFault, code="E070"):
    """The wallet has no unfinished cross-chain swap with this id."""

    advice = "copy the id from outcry crosschain list"


class PaymentNotSwept(ClientFault, code="E071"):
    """A payment belongs to you, but is still held at the swap's joint address."""

    advice = "check the chain's endpoints, and that your wallet has gas there"


class LockUnbacked(ClientFault, code="E335"):
    """Settlement fails or the vault cannot pay the token, so a swap was not begun or paid for."""

    advice = "swap again when outcry status shows no problem with settlement or the token"


class SwapJournalUnwritable(LocalFault, code="E072"):
    """The file of a cross-chain swap cannot be written, so this step was not sent."""

    advice = "make room beside the wallet's file, and allow writing there"


class SwapJournalInUse(LocalFault, code="E073"):
    """Another program is working on the same cross-chain swap."""

    advice = "let it finish, and look at outcry crosschain list"


class SwapClockAhead(LocalFault, code="E074"):
    """Your clock is so far ahead of the blocks that a swap would be undone."""

    advice = "correct your machine's clock, or use a node that has the newest blocks"
