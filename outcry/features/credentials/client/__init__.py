"""The SDK's `viewer.credentials` and `trader.credentials`."""

from typing import TYPE_CHECKING

from outcry.primitives import lazy_exports

if TYPE_CHECKING:
    from outcry.features.credentials.client.trader import CredentialsTrader as CredentialsTrader
    from outcry.features.credentials.client.viewer import CredentialsViewer as CredentialsViewer
else:
    __getattr__, __dir__ = lazy_exports.as_imported(__name__)
