"""The errors of a wallet's addresses."""

from outcry.client.faults import ClientFault


class NotSignedOutside(ClientFault, code="E780"):
    """The outside signer cannot be reached, or has refused to sign."""

    advice = "start and unlock the program at wallets.signer, and confirm the request there"


class SignedOtherwise(ClientFault, code="E781"):
    """The outside signer has signed something else, or with another key, so nothing was sent."""

    advice = "check wallets.signer_address, and do not edit requests in the signer"


class ForeignAddress(ClientFault, code="E782"):
    """The wallet knows no key for this address."""

    advice = "list its addresses with outcry wallet addresses --search"


class WouldLink(ClientFault, code="E783"):
    """The payment would publicly link a stealth address to its owner."""

    advice = "pay a new address, or go through the shielded pool: outcry wallet shield"


class NoShieldedFunding(ClientFault, code="E784"):
    """The shielded pool cannot move this token to or from an address on the chain."""

    advice = "choose a token of the network, or the protection enhanced"


class TransferOpen(ClientFault, code="E785"):
    """Money is still on its way to or from one of the wallet's addresses."""

    advice = "repeat the command, which sends nothing twice"


class InvalidTransfer(ClientFault, code="E786"):
    """The sender or receiver is not valid for this transfer."""

    advice = "name another address"
