"""The errors of a node's catalog."""

from pathlib import Path

from outcry.node.faults import RequestFault
from outcry.storage import StorageFault


class NoMarketplace(RequestFault, code="E393"):
    """The network has no marketplace."""

    status = 404

    def __init__(self) -> None:
        super().__init__(
            "this network has no marketplace, which needs staking; use another network"
        )


class CatalogBehind(RequestFault, code="E394"):
    """The node is still reading the marketplace's listings."""

    status = 503

    def __init__(self) -> None:
        super().__init__("this node is still reading the listings; wait, or use another one")


class BundledFileDiffers(RequestFault, code="E395"):
    """A picture or an attachment is not what its document says."""

    status = 409

    def __init__(self) -> None:
        super().__init__("the file is not what its document says; ask its author to publish again")


class CatalogDamaged(StorageFault, code="E396"):
    """The node's cache `catalog.db` is damaged."""

    def __init__(self, path: Path, what: str) -> None:
        super().__init__(f"{path} cannot be read ({what}); wait until the node has rebuilt it")
