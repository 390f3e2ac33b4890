"""The errors of a proven state's operator. It also passes on those of the matching engine."""

from outcry.primitives.faults import LocalFault, RemoteFault


class StateOrderUnsigned(RemoteFault, code="E850"):
    """The signature is not by the account's key, or that key may not move money."""

    advice = "sign with the account's key, or wait until the operator has read a new one"


class StateOrderInvalid(RemoteFault, code="E851"):
    """The operator offers nothing for the order's tokens, target, payee or author."""

    advice = "compare the order with the operator's /v1/markets and /v1/status"


class StateOrderUntimely(RemoteFault, code="E852"):
    """The order has expired, or has not begun at the time of the present block."""

    advice = "check your clock, and sign an order that holds now"


class StateNumberUsed(RemoteFault, code="E853"):
    """The order's fence or number is too low, or an open order has its place."""

    advice = "sign it again with the account's fence and next number"


class StateOrderTooSmall(RemoteFault, code="E854"):
    """An order is below its market's minimum, or a payment leaves no room for the fee."""

    advice = "raise the amount as the operator's /v1/markets says"


class StateBalanceShort(RemoteFault, code="E855"):
    """The free balance in the proven state does not cover the order."""

    advice = "deposit, cancel orders, or order less"


class StateOrderTooWide(RemoteFault, code="E856"):
    """The order would meet more orders than the operator settles at once."""

    advice = "split it into smaller orders"


class OperatorPaused(RemoteFault, code="E857"):
    """The operator takes no orders at present."""

    advice = "send it again later, or ask the contract for a forced withdrawal"


class UnknownToOperator(RemoteFault, code="E858"):
    """The operator knows no such account, order or market."""

    advice = "check the name or number, or wait until the operator has read it from the chain"


class OperatorTermsInvalid(LocalFault, code="E859"):
    """The file with an operator's markets and fees is missing or wrong."""

    advice = "write it as docs/operations/states.md shows"


class OperatorDataUnusable(LocalFault, code="E860"):
    """An operator's database is in use, damaged, or of another state, wallet or release."""

    advice = "give the folder of this operator with --dir, or a new one"


class BlockUnprovable(LocalFault, code="E861"):
    """A block of the operator fails its own check, so it is not committed."""

    advice = "report this"
