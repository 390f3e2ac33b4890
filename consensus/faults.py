"""Why a message of another validator is rejected, and why this validator stops.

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


class ConsensusFault(RemoteFault):
    """Another validator's message is of an unknown kind."""

    code = "E300"
    advice = "no action is needed. If it happens often, install the newest release"


class UnknownValidator(ConsensusFault):
    """The signer of a message is not a validator of this epoch."""

    code = "E301"
    advice = "no action is needed"


class BadVoteSignature(ConsensusFault):
    """A vote, timeout, report link or proposal lacks its validator's signature."""

    code = "E302"
    advice = "no action is needed"


class WrongEpoch(ConsensusFault):
    """The message belongs to another epoch or network.

    This is normal when an epoch begins.
    """

    code = "E303"
    advice = "no action is needed. If it lasts, see whether your node is behind: outcry status"


class RoundTooFar(ConsensusFault):
    """The message is for a round or height too far ahead."""

    code = "E304"
    advice = "no action is needed"


class NotTheLeader(ConsensusFault):
    """The block's proposer does not lead its round."""

    code = "E305"
    advice = "no action is needed"


class BadCertificate(ConsensusFault):
    """The certificate lacks a quorum, names a signer twice, or belongs to another block."""

    code = "E306"
    advice = "no action is needed"


class BadBlock(ConsensusFault):
    """The proposed block breaks a rule."""

    code = "E307"
    advice = "no action is needed. If it happens often, install the newest release"


class BadReport(ConsensusFault):
    """A validator's report does not follow its last one, or too many wait."""

    code = "E308"
    advice = "no action is needed"


class Equivocation(ConsensusFault):
    """A validator signed two statements where it may sign one."""

    code = "E309"

    advice = "no action is needed. If it is yours, stop the second process with its key"

    def __init__(self, sentence: str, evidence: "Evidence") -> None:
        """`evidence` proves it."""
        super().__init__(sentence)
        self.evidence = evidence


class BadChain(ConsensusFault):
    """The blocks that a peer sent do not form a certified chain."""

    code = "E310"
    advice = "no action is needed"


class BadEvidence(ConsensusFault):
    """The evidence does not prove a validator's contradiction."""

    code = "E311"
    advice = "no action is needed"


class BadHandover(ConsensusFault):
    """The proof that an epoch has ended is invalid."""

    code = "E312"
    advice = "no action is needed"


class BadRestart(ConsensusFault):
    """The signatures for a joint restart are invalid, or differ in block or epoch."""

    code = "E354"
    advice = "leave out the wrong file, and ask its operator to repeat outcry restart sign"


class RestartLacksQuorum(ConsensusFault):
    """The signers of a joint restart have no more than two thirds of the power."""

    code = "E355"
    advice = "collect the files of more validators, then repeat the command with all of them"


class RootMismatch(LocalFault):
    """Two thirds of the power computed another state than this validator."""

    code = "E350"
    advice = (
        "keep the data directory, and upgrade (docs/upgrading.md). Without a newer release, "
        "report this with the log"
    )


class JournalContradiction(LocalFault):
    """The journal or stored blocks do not fit this validator or its network."""

    code = "E351"
    advice = "do what the message says, but never remove journal.db or the keystore"


class DoppelgangerSeen(LocalFault):
    """Another process signs with this validator's key.

    This one signs again in the next epoch.
    """

    code = "E352"
    advice = "stop the other process for good, then start this one"


class ForbiddenStep(LocalFault):
    """This validator was about to break its own signing rules."""

    code = "E353"
    advice = "leave the node stopped, keep its data directory, and report this with its log"


class RestartBlockUnknown(LocalFault):
    """This node lacks the block on which a joint restart would begin."""

    code = "E356"
    advice = "run the node beside one that has the block, stop it, and repeat the command"


class RestartBelowOwnBlock(LocalFault):
    """This node has a higher certified block than that of the joint restart."""

    code = "E357"
    advice = (
        "send the others the output of outcry restart plan. If they have restarted already, see "
        "docs/backup.md, Nodes that did not sign"
    )


class RestartBelowRollup(LocalFault):
    """The block of a joint restart is below the vault's last rollup block."""

    code = "E358"
    advice = (
        "start a gateway or a newer copy that has the missing blocks, and let the validators fetch "
        "them. If there is none, traders leave with outcry exit"
    )


class RestartEpochUnsafe(LocalFault):
    """The epoch of a joint restart may have been used, or is too far ahead."""

    code = "E359"
    advice = "check the clock, then agree on the epoch that outcry restart plan shows now"


class RestartKeyUnknown(LocalFault):
    """This node's key has no power in a joint restart."""

    code = "E360"
    advice = "do not sign here, and start the node when the validators have restarted"
