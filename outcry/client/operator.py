"""The released base of `Trader` that has the methods of a validator's operator."""

from outcry.client._features import TraderFeatures
from outcry.client._owner import Owner
from outcry.client.wallet import AUTHORIZED_S as AUTHORIZED_S
from outcry.client.wallet import SCOPE_DEFAULT as SCOPE_DEFAULT


class Operator(TraderFeatures, Owner):
    """An account with the methods of all features. A subclass adds `batch` and `authorize`."""

    _is_insisting = False
