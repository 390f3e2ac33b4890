"""The file `kit.json` of an exit kit, as any release has saved it."""

from pathlib import Path
from typing import Annotated, Self

import msgspec
import typer

from outcry.cli.exits.vault import folder_of
from outcry.cli.faults import KitUnusable
from outcry.primitives.codec import UNDECODABLE
from outcry.primitives.text.text_files import TextUnreadable, decoded

KIT_FILE = "kit.json"
KIT_BYTES_MAX = 1 << 26  # a longer file counts as damaged

_Hex = Annotated[str, msgspec.Meta(pattern="^0x([0-9a-fA-F]{2})*$")]


class KitStep(msgspec.Struct, frozen=True):
    """A call of the vault, and `what` it does."""

    what: str
    data: _Hex


class Kit(msgspec.Struct, frozen=True):
    """The `steps` that pay an `owner` after a `rollup` block; the first ones stop the exchange.

    `told` is `Exits.head` at that time, and `pool` says whether there were private notes. Kits of
    release 0.1.0 have neither. `unchecked` is as in a `BalanceTable`.
    """

    vault: _Hex
    chain: int
    owner: _Hex
    rollup: int
    steps: list[KitStep]
    told: tuple[int, int, str] | None = None
    pool: bool = False
    unchecked: int = 0

    @classmethod
    def load(cls, kit: Path) -> Self:
        """Read a kit, given its folder or a file in it. Errors: `KitUnusable`, BadParameter."""
        if not kit.exists():
            raise typer.BadParameter(f"{kit} does not exist; give the folder of outcry exit-kit")
        path = folder_of(kit) / KIT_FILE
        try:
            with path.open("rb") as file:
                return msgspec.json.decode(decoded(file.read(KIT_BYTES_MAX)), type=cls)
        except OSError as error:
            raise KitUnusable(f"cannot read {path}: {error.strerror}") from None
        except (*UNDECODABLE, TextUnreadable):
            raise KitUnusable(f"{path} is damaged") from None

    @property
    def calls(self) -> list[bytes]:
        """The data of its steps."""
        return [bytes.fromhex(step.data[2:]) for step in self.steps]
