"""A node in this process for each file."""

from tests.page.frame.conftest import cluster, node  # noqa: F401
