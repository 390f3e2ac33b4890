"""The errors of proven states' contracts. Each refusal is a `TransactionReverted`."""

from outcry.primitives.faults import LocalFault, RemoteFault
from outcry.settlement.faults import ChainFault, TransactionReverted


class StatesNotGenuine(ChainFault, code="E762"):
    """The address does not hold this release's proven-state contracts."""

    advice = "check the address, the chain and your release of Outcry, and deposit nothing there"


class StateKeysForgeable(ChainFault, code="E763"):
    """Development keys let anybody forge proofs, and are refused outside development chains."""

    advice = "use contracts with the keys of a ceremony"


class StateLogsIncomplete(ChainFault, code="E764"):
    """The endpoint's logs do not give the roots and counts that the contracts have."""

    advice = "repeat this, with another endpoint if it happens again"


class StateSnapshotInvalid(RemoteFault, code="E024"):
    """A snapshot of a proven state is missing or damaged, or the chain does not confirm it."""

    advice = "use another snapshot, or none: the chain's logs are enough"


class StateNotFound(ChainFault, code="E765"):
    """The contracts, the state or its token cannot be found."""

    advice = "check --evm, --contract and --state"


class StateRecordUnusable(LocalFault, code="E766"):
    """A transaction's record cannot be read or written, or belongs to a different transaction."""

    advice = "repeat the interrupted command, or look at the chain and then move the file away"


class StateCallForbidden(TransactionReverted, code="E767"):
    """Only the owner of the state or account can make this call."""

    advice = "use the owner's wallet, and check the numbers of state and account"


class StateCommitForbidden(TransactionReverted, code="E768"):
    """The sender has no bond, is not an operator of the state, or must wait its turn."""

    advice = "see what is missing with outcry state operators"


class StateCallEarly(TransactionReverted, code="E769"):
    """The call has to wait for a final block, a deadline, or a lower price."""

    advice = "repeat this later"


class StateCallAfterClosing(TransactionReverted, code="E770"):
    """The state is closed, and takes no more entries or blocks."""

    advice = "take out your money with outcry state exit"


class StateCallUnfunded(ChainFault, code="E771"):
    """The wallet has too few tokens on the chain for this call."""

    advice = "send the rest to that address, then repeat this"


class StateBlockOutdated(TransactionReverted, code="E772"):
    """The block or proof does not fit the state as it is on the chain now."""

    advice = "read the chain again, and build on its last block"


class QuorumNotGenuine(ChainFault, code="E791"):
    """The state is not one that only this network's validators can operate."""

    advice = "do not vote for it or deposit there. To make one: outcry proven deploy"


class QuorumTermsUnfit(ChainFault, code="E792"):
    """The terms of proven markets do not fit the contracts on the chain."""

    advice = "correct the terms, then repeat this"


REASONS: dict[type[TransactionReverted], tuple[str, ...]] = {
    StateCallForbidden: (
        "not the state's owner",
        "not the account's owner",
        "not the list's owner",
    ),
    StateCommitForbidden: ("no bond", "no operator"),
    StateCallEarly: (
        "announced already",
        "auction running",
        "block not final",
        "block not overdue",
        "blocks not final",
        "deadline not missed",
        "earlier blocks not final",
        "entry not overdue",
        "in grace period",
        "not announced",
        "own block not final",
        "price above limit",
        "stake locked",
        "state not closed",
        "time is ahead",
        "too few blocks of grace",
        "too many blocks not final",
        "vault not stopped",
    ),
    StateCallAfterClosing: ("state closed", "no commits after closing"),
    StateBlockOutdated: (
        "block too old",
        "no such block",
        "not the next entry",
        "other claims",
        "other parent",
        "signers outdated",
        "time goes back",
    ),
}


def refusal(reason: str) -> TransactionReverted:
    """The fault for a contract's reason."""
    kinds = (kind for kind, reasons in REASONS.items() if reason in reasons)
    return next(kinds, TransactionReverted)(reason)
