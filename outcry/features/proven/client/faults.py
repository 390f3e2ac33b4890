"""The errors of a trader in proven markets, beside those of `features.states.holder.faults`."""

from outcry.client.faults import ClientFault


class ProvenStateDoubtful(ClientFault, code="E941"):
    """The node's proven state differs from the signed root, the chain, or the wallet's record."""

    advice = "use another node. To take your money out without any: outcry state exit"


class ProvenStepLate(ClientFault, code="E942"):
    """An order, deposit or move has not reached the awaited state in time, but still can."""

    advice = "look at outcry proven status, and repeat this: it resumes where it stopped"


class ProvenOrderEnded(ClientFault, code="E943"):
    """The order cannot reach the requested state, because it has no fill or a fill was reverted."""

    advice = "check your fills with outcry proven history, then place a new order"


class ProvenPaymentLapsed(ClientFault, code="E944"):
    """A payment is void or has lost its number, though colluders could still make it."""

    advice = (
        "sign a new one with --another. To rule out that both are made, first wait for 70 minutes "
        "and check: outcry state balance"
    )


class ProvenStateReplaced(ClientFault, code="E744"):
    """An interrupted deposit, payment or move began in a proven state that now has a successor."""

    advice = (
        "see in outcry proven history and in your wallet how far it got, then begin anew with "
        "--another"
    )
