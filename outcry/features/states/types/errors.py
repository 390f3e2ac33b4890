"""The errors with which the sequencer of a proven state refuses an order."""

from outcry.exchange.types.faults import ActionFault


class StateOrderUnsigned(ActionFault, code="E850"):
    """The signature is not by the account's key, or that key may not move money."""

    advice = "sign with the account's key, or wait until the operator has read a new one"


class StateOrderInvalid(ActionFault, code="E851"):
    """The operator does not support the order's tokens, target, payee or author."""

    advice = "compare the order with the state's markets and accounts"


class StateOrderUntimely(ActionFault, code="E852"):
    """The order has expired, or is not yet valid at the current block time."""

    advice = "check your clock, and sign an order that is valid now"


class StateNumberUsed(ActionFault, code="E853"):
    """The order's fence or number is too low, or an open order has its place."""

    advice = "sign it again with the account's fence and next number"


class StateOrderTooSmall(ActionFault, code="E854"):
    """An order is below its market's minimum, or a payment leaves no room for the fee."""

    advice = "raise the amount"


class StateBalanceShort(ActionFault, code="E855"):
    """The free balance in the proven state does not cover the order."""

    advice = "deposit, cancel orders, or order less"


class StateOrderTooWide(ActionFault, code="E856"):
    """The order would match more orders than the operator can settle at once."""

    advice = "split it into smaller orders"
