"""`[proven]` in node.toml: how a validator commits and proves the blocks of proven markets."""

from typing import Annotated, Final

import msgspec

PROVERS_MAX: Final = 64  # beyond this or the next, the file is refused with E430
TURN_MS_MAX: Final = 1_200_000

_Turn = Annotated[int, msgspec.Meta(ge=1, le=TURN_MS_MAX)]


class ProvenSection(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """How a validator commits and proves the blocks of proven markets.

    Every validator reports and signs, whatever you set here. It commits only with a bond, which it
    never posts by itself. See docs/operations/proven.md.

    A validator keeps a snapshot of the state in `data/proven.snapshot`, and the later logs in
    `data/proven.logs`. A successor's files also have its contract and number in their names. If you
    delete them, it reads all logs again. A gateway updates its own every hour, to serve it to
    wallets.
    """

    provers: Annotated[int, msgspec.Meta(ge=0, le=PROVERS_MAX)] = 1
    """Processes that prove blocks. They start once the validator has a bond; without one, or with
    development keys, at their first use. With 0 and no `dask`, the validator neither commits nor
    proves. See docs/operations/provers.md."""
    dask: str = ""
    """The scheduler of a Dask cluster that proves in their place, such as
    `"tcp://10.0.0.5:8786"`."""
    keys: str = ""
    """The folder with the ceremony's proving keys, which the node copies into its user's cache. A
    gateway needs none, except `exit.key` for contracts of version 1, which it hands to wallets.
    Development keys need no folder."""
    turn_ms: _Turn | None = None
    """How long each validator has for a commit, a revert or payouts, before the next steps in;
    without it, as under `[evm]`."""
    takeover_ms: _Turn = 600_000
    """How long each validator has for a proof, before the next steps in. Give all validators the
    same `turn_ms` and `takeover_ms`, or several pay for one call and disagree on who earned it."""
