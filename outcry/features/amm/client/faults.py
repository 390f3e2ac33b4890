"""The errors of quotes and plans, before anything is sent."""

from outcry.client.faults import ClientFault


class NoRoute(ClientFault, code="E682"):
    """No route of up to three markets can fill a conversion now."""

    advice = "change the amount, or see what is offered: outcry liquidity pools"


class NoPoolPrice(ClientFault, code="E683"):
    """The pool is empty, and neither its market nor the deposit suggests a price."""

    advice = "name the pool's first price with --price"
