"""The fixture `connect`."""

from tests.features.amm.traders import _connect  # noqa: F401
