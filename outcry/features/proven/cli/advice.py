"""Next steps for general errors, whose own would mislead a trader in the proven ledger."""

from collections.abc import Iterator
from contextlib import contextmanager

from outcry.primitives.faults import Fault


@contextmanager
def proven_advice() -> Iterator[None]:
    """If the work in here lacks a node or money in the signed ledger, say what helps."""
    from outcry.client import NodeUnreachable
    from outcry.exchange.types.faults import UnknownAccount, VoidBondMissing

    try:
        yield
    except NodeUnreachable as fault:
        fault.add_note("if no node is running any more, leave with: outcry state exit")
        raise
    except Fault as fault:
        if fault.code in (UnknownAccount.code, VoidBondMissing.code):
            fault.args = fault.told()[:1]
            fault.advice = (
                "your account in the signed ledger sends this, so keep a little there: "
                "outcry wallet deposit"
            )
        raise
