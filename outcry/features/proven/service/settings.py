"""`[proven]` in node.toml: how a validator commits and proves the blocks of proven markets."""

from typing import Annotated, Final

import msgspec

PROVERS_MAX: Final = 64  # beyond this or the next, the file is refused with E430
TURN_MS_MAX: Final = 1_200_000

_Turn = Annotated[int, msgspec.Meta(ge=1, le=TURN_MS_MAX)]


class ProvenSection(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """The section `[proven]` of node.toml.

    provers      local processes; with 0 and no `dask`, the validator neither commits nor proves
    dask         the scheduler of a cluster that proves in their place
    keys         the folder with the ceremony's proving keys
    turn_ms      how long each validator has to send a call; None: as under `[evm]`
    takeover_ms  how long each has for a proof
    """

    provers: Annotated[int, msgspec.Meta(ge=0, le=PROVERS_MAX)] = 1
    dask: str = ""
    keys: str = ""
    turn_ms: _Turn | None = None
    takeover_ms: _Turn = 600_000
