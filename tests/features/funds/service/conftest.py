"""The fixtures `outcry` and `connect`."""

from tests.cli.conftest import outcry  # noqa: F401
from tests.features.amm.traders import _connect  # noqa: F401
