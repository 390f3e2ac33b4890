"""The errors that reject another validator's message, or stop this validator.

All are listed with their codes in docs/errors.md. A message that is rejected changes nothing here:
the node ignores it and goes on. The operator has something to do only if the same validator sends
such messages again and again.

RemoteFault
  ConsensusFault            E300
    UnknownValidator        E301
    BadVoteSignature        E302
    WrongEpoch              E303
    RoundTooFar             E304
    NotTheLeader            E305
    BadCertificate          E306
    BadBlock                E307
    BadReport               E308
    Equivocation            E309
    BadChain                E310
    BadEvidence             E311
    BadHandover             E312
    BadRestart              E354
    RestartLacksQuorum      E355
LocalFault
  RootMismatch              E350
  JournalContradiction      E351
  DoppelgangerSeen          E352
  ForbiddenStep             E353
  RestartBlockUnknown       E356
  RestartBelowOwnBlock      E357
  RestartBelowRollup        E358
  RestartEpochUnsafe        E359
  RestartKeyUnknown         E360
"""

from typing import TYPE_CHECKING

from outcry.primitives.faults import LocalFault, RemoteFault

if TYPE_CHECKING:
    from outcry.consensus.evidence import Evidence


class ConsensusFault(RemoteFault, code="E300"):
    """Another validator's message is of an unknown kind."""

    advice = "no action is needed. If it happens often, install the newest release"


class UnknownValidator(ConsensusFault, code="E301"):
    """The signer of a message is not a validator of this epoch."""

    advice = "no action is needed"


class BadVoteSignature(ConsensusFault, code="E302"):
    """A vote, timeout, report link or proposal lacks its validator's signature."""

    advice = "no action is needed"


class WrongEpoch(ConsensusFault, code="E303"):
    """The message belongs to another epoch or network.

    This is normal when an epoch begins.
    """

    advice = "no action is needed. If it lasts, see whether your node is behind: outcry status"


class RoundTooFar(ConsensusFault, code="E304"):
    """The message is for a round or height too far ahead."""

    advice = "no action is needed"


class NotTheLeader(ConsensusFault, code="E305"):
    """The block's proposer does not lead its round."""

    advice = "no action is needed"


class BadCertificate(ConsensusFault, code="E306"):
    """The certificate lacks a quorum, names a signer twice, or belongs to another block."""

    advice = "no action is needed"


class BadBlock(ConsensusFault, code="E307"):
    """The proposed block breaks a rule."""

    advice = "no action is needed. If it happens often, install the newest release"


class BadReport(ConsensusFault, code="E308"):
    """A validator's report does not follow its previous one, or too many reports are queued."""

    advice = "no action is needed"


class Equivocation(ConsensusFault, code="E309"):
    """A validator signed two conflicting statements (double-signing)."""

    advice = "no action is needed. If it is yours, stop the second process with its key"

    def __init__(self, sentence: str, evidence: "Evidence") -> None:
        """`evidence` proves it."""
        super().__init__(sentence)
        self.evidence = evidence


class BadChain(ConsensusFault, code="E310"):
    """The blocks that a peer sent do not form a certified chain."""

    advice = "no action is needed"


class BadEvidence(ConsensusFault, code="E311"):
    """The evidence does not prove a validator's contradiction."""

    advice = "no action is needed"


class BadHandover(ConsensusFault, code="E312"):
    """The proof that an epoch has ended is invalid."""

    advice = "no action is needed"


class BadRestart(ConsensusFault, code="E354"):
    """The signatures for a joint restart are invalid, or differ in block or epoch."""

    advice = "leave out the wrong file, and ask its operator to repeat outcry restart sign"


class RestartLacksQuorum(ConsensusFault, code="E355"):
    """The signers of a joint restart have no more than two thirds of the power."""

    advice = "collect the files of more validators, then repeat the command with all of them"


class RootMismatch(LocalFault, code="E350"):
    """Two thirds of the voting power computed a different state root than this validator."""

    advice = (
        "keep the data directory, and upgrade (docs/operations/upgrading.md). Without a newer "
        "release, "
        "report this with the log"
    )


class JournalContradiction(LocalFault, code="E351"):
    """The journal or stored blocks do not fit this validator or its network."""

    advice = "do what the message says, but never remove journal.db or the keystore"


class DoppelgangerSeen(LocalFault, code="E352"):
    """Another process signs with this validator's key.

    This one signs again in the next epoch.
    """

    advice = "stop the other process for good, then start this one"


class ForbiddenStep(LocalFault, code="E353"):
    """This validator was about to break its own signing rules."""

    advice = "leave the node stopped, keep its data directory, and report this with its log"


class RestartBlockUnknown(LocalFault, code="E356"):
    """This node lacks the block on which a joint restart would begin."""

    advice = "run the node beside one that has the block, stop it, and repeat the command"


class RestartBelowOwnBlock(LocalFault, code="E357"):
    """This node has a higher certified block than that of the joint restart."""

    advice = (
        "send the others the output of outcry restart plan. If they have restarted already, see "
        "docs/operations/backup.md, Nodes that did not sign"
    )


class RestartBelowRollup(LocalFault, code="E358"):
    """The block of a joint restart is below the vault's last rollup block."""

    advice = (
        "start a gateway or a newer copy that has the missing blocks, and let the validators fetch "
        "them. If there is none, traders leave with outcry exit"
    )


class RestartEpochUnsafe(LocalFault, code="E359"):
    """The epoch of a joint restart may have been used, or is too far ahead."""

    advice = "check the clock, then agree on the epoch that outcry restart plan shows now"


class RestartKeyUnknown(LocalFault, code="E360"):
    """This node's key has no power in a joint restart."""

    advice = "do not sign here, and start the node when the validators have restarted"
