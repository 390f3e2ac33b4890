"""Errors between a shielded wallet and the nodes. `features.notes.lib.faults` has the rest.

ClientFault
  Overtaken         E169  a liquidation or another program has changed what was being changed
  NoPool            E181  the network has no open pool
  LogUnproven       E182  a node shows another log than validators have signed
  OnlyViewing       E183  a viewing key cannot spend
  NoCarrier         E184  no node relays proofs
  CarrierTooDear    E185  each relayer asks for more than the payer allows
  Unsettled         E186  a payment was sent, and the log does not show it yet
  NoProvingKeys     E187  no node has the network's proving keys
  KeysNotSaved      E991  this machine cannot save them
  NoSuchEntry       E188  the log is shorter
  ShieldedForOther  E189  a key that acts for another owner would shield to its own notes
  NotesTooSmall     E190  the notes do not cover an amount and its fees
  NoSuchPosition    E191  the wallet has no such position, or several and none was named
  NotCovered        E192  the collateral would not cover the debt
  NotOpened         E193  validators have not taken a new position
  AmountUnfit       E194  a position or a lender does not have so much, or it is too little
  CacheDamaged      E885  a cached page of the log is not as it was written
"""

from outcry.client.faults import ClientFault
from outcry.primitives.evm.endpoints import shown


class NoPool(ClientFault, code="E181"):
    """The network has no open pool of private notes."""

    advice = "use a network that has one, or wait until its validators have opened it"

    def __init__(self) -> None:
        super().__init__("this network has no open pool of private notes")


class LogUnproven(ClientFault, code="E182"):
    """A node returned a shielded pool log that the validators have not signed.

    The client discarded all of it.
    """

    def __init__(self, endpoint: str, reason: str) -> None:
        super().__init__(
            f"{shown(endpoint)} does not prove the pool's log ({reason}); use another node, or try "
            "again in a minute"
        )


class CacheDamaged(ClientFault, code="E885"):
    """A cached page of the pool's log is missing or damaged."""

    advice = "try again, which fetches the page again"


class OnlyViewing(ClientFault, code="E183"):
    """A viewing key is read-only, and cannot spend."""

    advice = "use the wallet itself"

    def __init__(self) -> None:
        super().__init__("a viewing key is read-only, and cannot spend")


class NoCarrier(ClientFault, code="E184"):
    """None of the specified nodes is currently relaying proofs."""

    advice = "name more nodes in --node, or add --through-account, which shows who pays"

    def __init__(self) -> None:
        super().__init__("none of these nodes carries proofs at present, so nothing was sent")


class CarrierTooDear(ClientFault, code="E185"):
    """The cheapest relayer asks for a higher fee than you allow."""

    def __init__(self, asked: str, allowed: str, surcharge: str = "") -> None:
        part = surcharge and f", with the network's surcharge of {surcharge} for a full tree"
        super().__init__(
            f"the cheapest relayer asks {asked} for a proof{part}, and {allowed} are allowed; name "
            "more nodes in --node, or allow more with --max-fee"
        )


class Unsettled(ClientFault, code="E186"):
    """A private payment or withdrawal was sent, and may still be executed."""

    advice = "retry with the same arguments: it is paid only once"


class NoProvingKeys(ClientFault, code="E187"):
    """None of the specified nodes serves this network's proving keys."""

    def __init__(self, reason: str) -> None:
        super().__init__(
            f"no node gave this network's proving keys ({reason}); name more nodes in --node, or "
            "get the file from a validator and name it in --keys"
        )


class KeysNotSaved(ClientFault, code="E991"):
    """The proving keys cannot be saved, and no note leaves the vault without them."""

    advice = "make room in the cache, or set XDG_CACHE_HOME to a folder that you can write to"


class NoSuchEntry(ClientFault, code="E188"):
    """The pool's log has no entry with this number."""

    def __init__(self, entry: int, entries: int) -> None:
        super().__init__(
            f"the pool's log has {entries} entries, and none with the number {entry}; check the "
            "number, and that the node belongs to the right network"
        )


class ShieldedForOther(ClientFault, code="E189"):
    """Only an account's owner can shield from it, because the note belongs to the signing
    wallet.
    """

    advice = "use the owner's wallet"

    def __init__(self) -> None:
        super().__init__("the note would belong to this wallet, and the money is another owner's")


class NotesTooSmall(ClientFault, code="E190"):
    """Your notes do not cover the amount and the fees."""

    advice = "send less, or add some with: outcry private shield"


class NoSuchPosition(ClientFault, code="E191"):
    """The wallet has no such position, or it has several and you named none."""

    advice = "see outcry loan list, and name one with --position"


class NotCovered(ClientFault, code="E192"):
    """The change would leave the position undercollateralized."""

    advice = "choose another amount: outcry loan list shows what is possible"


class NotOpened(ClientFault, code="E193"):
    """Validators have no watch key, or have not vouched for the new position in time."""

    advice = "repeat it when outcry lend status shows a watch key"


class AmountUnfit(ClientFault, code="E194"):
    """The amount is too small, or exceeds what the position or lender holds."""

    advice = "choose an amount that the message allows"


class Overtaken(ClientFault, code="E169"):
    """A liquidation or another program has changed the position or the shares meanwhile."""

    advice = "see what was done, and what is left: outcry private history"

    def __init__(self) -> None:
        super().__init__(
            "a liquidation or another program changed it in the meantime, so this has stopped"
        )
