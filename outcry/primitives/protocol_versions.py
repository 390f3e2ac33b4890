"""The version of the protocol that this release has; `node.upgrade` says how networks reach it."""

from typing import Final

PROTOCOL_VERSION: Final = 10
PREDECESSOR: Final = "0.4.0"  # the release that runs all earlier versions
