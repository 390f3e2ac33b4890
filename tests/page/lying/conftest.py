from tests.page.frame.conftest import bob, cluster, node  # noqa: F401
