"""The errors of quotes and plans, before anything is sent."""

from outcry.client.faults import ClientFault


class NoRoute(ClientFault, code="E682"):
    """No route of up to three markets can fill a conversion now."""

    advice = "change the amount, or see what is offered: outcry liquidity pools"


class NoPoolPrice(ClientFault, code="E683"):
    """The pool is empty, and neither its market nor the deposit suggests a price."""

    advice = "name the pool's first price with --price"


class ResizingUnavailable(ClientFault, code="E295"):
    """Before version 8 of the protocol, the size of a liquidity position cannot be changed."""

    advice = "add a second position, or remove all of this one and add a part again"
