"""The fixtures `connect` and `outcry_clusters`."""

from tests.devnet.conftest import outcry_clusters  # noqa: F401
from tests.features.amm.traders import _connect  # noqa: F401
