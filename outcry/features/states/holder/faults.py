"""The errors of a trader in a proven state. An operator's refusals keep their own codes."""

from outcry.primitives.faults import LocalFault, RemoteFault


class OperatorUnavailable(RemoteFault, code="E867"):
    """No operator was specified, or it sent no usable response for this proven state."""

    advice = "check --operator and repeat this, or leave with outcry state exit"


class ExitKeyMissing(LocalFault, code="E868"):
    """The wallet needs the proving key for an exit before it can deposit."""

    advice = "give the ceremony's file with --exit-key, or an operator that has it with --operator"


class CeremonyUnverified(LocalFault, code="E752"):
    """You have not verified that the proven state's keys come from the ceremony that they name."""

    advice = "get the ceremony's file, and check it with outcry ceremony verify --contract"


class StateAccountMissing(RemoteFault, code="E869"):
    """The chain shows no such account in the proven state, or several."""

    advice = (
        "check the address or number. An owner opens an account with outcry proven deposit, or "
        "outside of proven markets with outcry state deposit"
    )


class StateKeyForeign(LocalFault, code="E870"):
    """The wallet has no key that may sign this for the account."""

    advice = "run outcry state key --new with the owner's wallet"


class OperatorFeeHigh(RemoteFault, code="E871"):
    """The operator asks for a higher fee than you allow, so nothing is signed."""

    advice = "if you accept the fee, give it with --max-fee"


class StatePaymentRepeated(LocalFault, code="E872"):
    """The wallet has already signed an identical payment, which was executed or still can be."""

    advice = "if you want to pay a second time, add a new --label"


class StateRequestInvalid(LocalFault, code="E873"):
    """The token, market, order or key is not possible in this proven state."""

    advice = "compare it with outcry state status"


class StateFolderUnusable(LocalFault, code="E874"):
    """The wallet's files for a proven state are damaged, in use, or from another deployment."""

    advice = "repeat this. If it fails again, check your payments, then move the file away"
