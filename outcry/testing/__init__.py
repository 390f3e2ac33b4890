"""A real node in the process of a test, with blocks on demand and a virtual clock.

    pytest_plugins = ["outcry.testing"]

    def test_my_bot(outcry_node):
        wallet = outcry_node.wallet(USD=1_000)
        with Trader.connect(outcry_node.url, wallet) as trader:
            ...
            outcry_node.advance(seconds=60)

Without pytest, write `with local_node() as node:`. See docs/programming/testing.md.
"""

from typing import TYPE_CHECKING

from outcry.primitives import lazy_exports

pytest_plugins = ["outcry.testing._plugin"]

if TYPE_CHECKING:  # only a test that starts a node waits for its imports
    from outcry.testing._genesis import local_node as local_node
    from outcry.testing._node import LocalNode as LocalNode
else:
    # Without `__dir__`: pytest looks for fixtures in all that it lists, which would import it.
    __getattr__, _ = lazy_exports.as_imported(__name__)
