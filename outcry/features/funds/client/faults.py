"""The errors with which the SDK refuses a request about funds before it sends anything.

ClientFault
  SharesUnfit           E975
  PurchaseThroughVault  E976
  NoRebalancing         E977
"""

from outcry.client.faults import ClientFault


class SharesUnfit(ClientFault, code="E975"):
    """You have too few shares, or a part of them is worth less than its fee."""

    advice = "choose a round number within outcry fund holdings, or all"


class PurchaseThroughVault(ClientFault, code="E976"):
    """The two proofs of a purchase do not fit into one request through the vault."""

    advice = "buy through a node, or in a queue with --level"


class NoRebalancing(ClientFault, code="E977"):
    """The network has no treasury, or no market with a bid and an ask for its two tokens."""

    advice = "look at outcry fund treasury show, and at outcry market list"
