"""Errors of the SDK that concern only files of this machine."""

from outcry.primitives.faults import LocalFault


class WalletInvalid(LocalFault, code="E462"):
    """The file does not contain a wallet."""

    advice = "name the wallet's file in --wallet or OUTCRY_WALLET, or make one: outcry wallet new"


class WalletExists(LocalFault, code="E465"):
    """A wallet would be overwritten."""

    def __init__(self, path: object) -> None:
        super().__init__(
            f"{path} exists; choose another file with --wallet or OUTCRY_WALLET, or move this one "
            "away"
        )


class AuthoritiesUnreadable(LocalFault, code="E495"):
    """The file in `SSL_CERT_FILE` cannot be read, or has no certificates."""

    def __init__(self, path: object, reason: str) -> None:
        super().__init__(
            f"no certificate authorities can be read from {path} ({reason}); name a PEM file in "
            "SSL_CERT_FILE, or unset it to trust the public ones"
        )


class DeviceInUse(LocalFault, code="E468"):
    """Another program has the file of private rooms open."""

    def __init__(self, path: object, process: str) -> None:
        super().__init__(
            f"process {process} has {path} open, and only one program at a time can use it; end "
            "that program first"
        )
