"""What can go wrong on Solana."""

from importlib.util import find_spec

from outcry.client.faults import ClientFault, InvalidKey
from outcry.primitives.runtime.installing import install_advice


class SolanaNotInstalled(ClientFault, code="E050"):
    """Solana needs the package solders."""

    advice = install_advice("solana")


class InvalidSolanaAddress(InvalidKey, code="E051"):
    """The text is not the address of a wallet on Solana."""

    advice = "copy the wallet's own address, not that of a token account or a program"


class UnsupportedMint(ClientFault, code="E052"):
    """The asset is not a token of Solana's original token program.

    With Token-2022, an issuer can charge for transfers, block them, or take tokens back.
    """

    advice = "correct its address in chains.toml, or choose another asset"


class TokenAccountUnusable(ClientFault, code="E053"):
    """A token account on Solana is frozen, or its owner has given it away."""

    advice = "ask the token's issuer to thaw it, or use another address"


class BelowRentExemption(ClientFault, code="E054"):
    """The amount of SOL is too small to open an account."""

    advice = "choose a larger amount"


class SolanaRefused(ClientFault, code="E055"):
    """A transaction has failed on Solana, or in an endpoint's simulation."""

    advice = "correct what its reason names, and try again"


def require_solders() -> None:
    """Check that the extra is installed. Errors: `SolanaNotInstalled`."""
    if find_spec("solders") is None:
        raise SolanaNotInstalled("Solana needs the package solders")
