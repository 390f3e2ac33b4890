"""Why the pool of private notes refuses something.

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


class PoolClosed(ActionFault):
    """The network has no open pool of private notes."""

    code = "E120"
    advice = "pay in public, or ask the validators to open the pool"


class NotAScalar(ActionFault):
    """A hash in a private payment is not below the order of BN254."""

    code = "E121"
    advice = "make it with outcry private, or see docs/formats.md"


class SpendExpired(ActionFault):
    """The last height at which the proof holds has passed."""

    code = "E122"
    advice = "repeat the payment, which makes a new proof"


class PoolFeeWrong(ActionFault):
    """The fee of a private payment is below the network's, or above what it makes public."""

    code = "E123"
    advice = "offer the fee that GET /v1/pool names, plus any surcharge in GET /v1/loans"


class NoteSpent(ActionFault):
    """A note in the payment was spent before, or is in it twice."""

    code = "E124"
    advice = "look at outcry private history before you pay again"


class RootUnknown(ActionFault):
    """The proof is for a tree of notes that the pool has never had."""

    code = "E125"
    advice = "repeat the payment, which makes a new proof"


class DayLimitReached(ActionFault):
    """More would leave the pool today than its limit allows."""

    code = "E126"
    advice = "withdraw less now, and the rest after midnight UTC"


class PoolShort(ActionFault):
    """The pool holds less of the token than the proof takes out."""

    code = "E127"
    advice = "if the notes are yours, tell the validators at once: somebody has forged a proof"


class TreeFull(ActionFault):
    """The tree of notes has no room for new ones."""

    code = "E128"
    advice = "withdraw whole notes, which needs no room, or in a loan move a larger amount"


class CarrierBondMissing(ActionFault):
    """The account that brings a proof could not pay the bond for a wrong one."""

    code = "E129"
    advice = "choose another carrier, or deposit the void bond of a token"


class PoolBusy(ActionFault):
    """The pool takes 200 proofs and 200 shieldings a second, and none if the vault is far
    behind."""

    code = "E130"
    advice = "send it again in a moment"


class ProofWrong(ActionFault):
    """The proof does not show what the payment says, and its carrier has lost a bond."""

    code = "E131"
    advice = "prove with this network's keys, and check each proof before you carry it"


class TermsRefused(ActionFault):
    """The pool is open already, or cannot be opened with these keys, fees or limits."""

    code = "E132"
    advice = "name the keys of a finished ceremony, and a fee and a limit for each token"
