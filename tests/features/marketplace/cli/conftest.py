"""The fixtures `outcry`, `connect`, `seller` and `buyer`."""

from tests.cli.conftest import outcry  # noqa: F401
from tests.features.amm.traders import _connect  # noqa: F401
from tests.features.marketplace.shoppers import _buyer, _seller  # noqa: F401
