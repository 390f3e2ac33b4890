"""The certificate authorities that HTTPS connections trust.

    httpx.AsyncClient(verify=authorities(endpoints), trust_env=False)

They are the public ones, or those in `SSL_CERT_FILE` and `SSL_CERT_DIR`, which OpenSSL and curl
read, too. `trust_env` would also make httpx send everything through the proxies of the environment.
"""

import os
import re
import ssl
from collections.abc import Iterable

from outcry.client.local_faults import AuthoritiesUnreadable
from outcry.primitives.runtime.tls import trust_for

FILE_VARIABLE, FOLDER_VARIABLE = "SSL_CERT_FILE", "SSL_CERT_DIR"


def authorities(endpoints: Iterable[str]) -> ssl.SSLContext | bool:
    """The value of `verify` for connections to these endpoints. Errors: `AuthoritiesUnreadable`."""
    return trust_for(endpoints, _configured)


def _configured() -> ssl.SSLContext | bool:
    file, folder = (os.environ.get(name) or None for name in (FILE_VARIABLE, FOLDER_VARIABLE))
    if file is None and folder is None:
        return True
    try:
        return ssl.create_default_context(cafile=file, capath=folder)
    except OSError as error:  # a missing file, or one without a certificate
        raise AuthoritiesUnreadable(file or folder, error.strerror or str(error)) from None


def reason_of(error: BaseException) -> str:
    """Why a request failed: with a certificate that is not trusted, httpx says nothing."""
    cause: BaseException | None = error
    while cause is not None:
        if isinstance(cause, ssl.SSLCertVerificationError):
            return f"its certificate is not trusted: {cause.verify_message}"
        cause = cause.__cause__ or cause.__context__
    is_late = any(word in type(error).__name__ for word in ("Timeout", "TooSlow"))
    reason = re.sub(r"\[Errno -?\d+\] ", "", str(error))
    return reason or ("it took too long" if is_late else "the connection has ended")
