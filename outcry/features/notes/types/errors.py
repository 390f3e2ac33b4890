"""The errors with which the shielded pool refuses actions.

ActionFault
  PoolClosed              E120
  NotAScalar              E121
  SpendExpired            E122
  PoolFeeWrong            E123
  NoteSpent               E124
  RootUnknown             E125
  DayLimitReached         E126
  PoolShort               E127
  TreeFull                E128
  CarrierBondMissing      E129
  PoolBusy                E130
  ProofWrong              E131
  TermsRefused            E132
"""

from outcry.exchange.types.faults.orders import ActionFault


class PoolClosed(ActionFault, code="E120"):
    """The network has no open pool of private notes."""

    advice = "pay in public, or ask the validators to open the pool"


class NotAScalar(ActionFault, code="E121"):
    """A hash in a private payment is not below the order of BN254."""

    advice = "make it with outcry private, or see docs/internals/formats.md"


class SpendExpired(ActionFault, code="E122"):
    """The proof's last valid block height has passed."""

    advice = "repeat the payment, which makes a new proof"


class PoolFeeWrong(ActionFault, code="E123"):
    """The fee of a private payment is below the network's, or above what it makes public."""

    advice = "offer the fee that GET /v1/pool names, plus any surcharge in GET /v1/loans"


class NoteSpent(ActionFault, code="E124"):
    """A note in the payment has already been spent, or appears twice."""

    advice = "look at outcry private history before you pay again"


class RootUnknown(ActionFault, code="E125"):
    """The proof is for a tree of notes that the pool has never had."""

    advice = "repeat the payment, which makes a new proof"


class DayLimitReached(ActionFault, code="E126"):
    """The withdrawal would exceed the shielded pool's daily limit."""

    advice = "withdraw less now, and the rest after midnight UTC"


class PoolShort(ActionFault, code="E127"):
    """The pool holds less of the token than the proof takes out."""

    advice = "if the notes are yours, tell the validators at once: somebody has forged a proof"


class TreeFull(ActionFault, code="E128"):
    """The tree of notes has no room for new ones."""

    advice = "withdraw whole notes, which needs no room, or in a loan move a larger amount"


class CarrierBondMissing(ActionFault, code="E129"):
    """The account that submits a proof cannot cover the bond for an invalid proof."""

    advice = "choose another relayer, or deposit the void bond of a token"


class PoolBusy(ActionFault, code="E130"):
    """The pool takes 200 proofs and 200 shieldings a second, and none if the vault is far
    behind."""

    advice = "send it again in a moment"


class ProofWrong(ActionFault, code="E131"):
    """The payment's proof is invalid, and its relayer has forfeited a bond."""

    advice = "prove with this network's keys, and check each proof before you carry it"


class TermsRefused(ActionFault, code="E132"):
    """The pool is open already, or cannot be opened with these keys, fees or limits."""

    advice = "name the keys of a finished ceremony, and a fee and a limit for each token"
