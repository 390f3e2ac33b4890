"""The errors of a proven state's operator. It also passes on those of its sequencer."""

from outcry.primitives.faults import LocalFault, RemoteFault


class OperatorPaused(RemoteFault, code="E857"):
    """The operator is not currently accepting orders."""

    advice = "send it again later, or ask the contract for a forced withdrawal"


class UnknownToOperator(RemoteFault, code="E858"):
    """The operator knows no such account, order or market."""

    advice = "check the name or number, or wait until the operator has read it from the chain"


class OperatorTermsInvalid(LocalFault, code="E859"):
    """The file with an operator's markets and fees is missing or wrong."""

    advice = "write it as docs/operations/states.md shows"


class OperatorDataUnusable(LocalFault, code="E860"):
    """The operator's database is in use, is damaged, or belongs to another state, wallet or
    release.
    """

    advice = "give the folder of this operator with --dir, or a new one"
