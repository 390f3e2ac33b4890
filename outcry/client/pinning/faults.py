"""What a program refuses to take on a node's word.

ClientFault
  NetworkUnnamed    E575  money would go to a network that the trader has not named
  NetworkMismatch
    OtherNetwork    E576  the node shows another network than the wallet's, or the named vault's
  VaultUnproven     E577  no node proves that its genesis is that of the named vault
  NameUnproven      E578  no node proves whose name that is
  NameChanged       E579  a name stands for another address than before

No message has the whole id that a node shows, because it must not be copied from there.
"""

from outcry.client.faults import ClientFault, NetworkMismatch
from outcry.primitives.secp256k1 import checksum_address


class NetworkUnnamed(ClientFault, code="E575"):
    """Money would go to a network that only a node has named."""

    advice = (
        "get its id or its vault's address from its founders, and set OUTCRY_NETWORK or "
        "OUTCRY_VAULT, or pass network= or vault= to connect"
    )


class OtherNetwork(NetworkMismatch, code="E576"):
    """The node shows another network than the one that the wallet has pinned, or you have named."""

    advice = (
        "use another node. If you do mean another network, name it in OUTCRY_NETWORK or "
        "OUTCRY_VAULT, or pass network= or vault= to connect"
    )

    def __init__(self, found: bytes, expected: str) -> None:
        ClientFault.__init__(self, f"the node shows network {found[:4].hex()}..., not {expected}")


class VaultUnproven(ClientFault, code="E577"):
    """No node proves that its genesis belongs to the vault that you have named."""

    advice = "use another node, or name the network by its id: OUTCRY_NETWORK, or network="


class NameUnproven(ClientFault, code="E578"):
    """No node proves that the account which it shows has this name."""

    advice = "use another node, or ask the owner for the address"


class NameChanged(ClientFault, code="E579"):
    """A name stands for another address than when this wallet last used it."""

    advice = (
        "ask the owner, and give the address instead. To accept the change, repeat the command in "
        "a terminal, or pass accept= to names.account_of"
    )

    def __init__(self, name: str, before: bytes, now: bytes) -> None:
        super().__init__(
            f"{name} was {checksum_address(before)} when you last used the name, and is "
            f"{checksum_address(now)} now"
        )
        self.before, self.now = before, now
