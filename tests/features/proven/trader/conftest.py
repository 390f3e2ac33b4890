"""The command in this process."""

from tests.cli.conftest import outcry  # noqa: F401
