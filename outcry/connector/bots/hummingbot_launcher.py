"""Runs a command of Hummingbot, with Outcry's connector in the place of Binance.

    python launcher.py hbot start maker.yml

Hummingbot has Binance's addresses and fees as constants, and `hbot` starts further interpreters. So
this file becomes the `sitecustomize` of the command and its children, and replaces those constants
as they are imported. It changes no file of Hummingbot, and needs nothing of Outcry.
"""

import os
import re
import sys
from collections.abc import Sequence
from decimal import Decimal
from importlib.machinery import ModuleSpec, PathFinder, SourceFileLoader
from pathlib import Path
from types import ModuleType
from typing import Any

# `hbot connect binance` asks you for the API key and the secret.
SETTINGS: dict[str, Any] = {}

_BINANCE = re.compile(r"^(?P<scheme>https|wss)://(?P<host>[^/]*binance[^/]*)")


def local_origin(binance: re.Match[str]) -> str:
    """Return the connector's counterpart of one of Binance's servers."""
    if binance["scheme"] == "https":
        return f"http://{SETTINGS['address']}"
    if binance["host"].startswith("ws-"):
        return f"ws://{SETTINGS['address']}"
    is_futures = binance["host"].startswith("fstream") or "future" in binance["host"]
    return f"ws://{SETTINGS['address']}/{'fstream' if is_futures else 'stream'}"


class Redirector(SourceFileLoader):
    """Finds and loads Hummingbot's modules for Binance."""

    @classmethod
    def find_spec(
        cls, name: str, path: Sequence[str] | None, _target: ModuleType | None = None
    ) -> ModuleSpec | None:
        if not (name.startswith("hummingbot.") and "binance" in name):
            return None
        spec = PathFinder.find_spec(name, path)
        if spec and isinstance(spec.loader, SourceFileLoader):
            spec.loader = cls(name, spec.loader.path)
        return spec

    def exec_module(self, module: ModuleType) -> None:
        super().exec_module(module)
        for name, value in list(vars(module).items()):
            if name.isupper() and type(value) is str:
                setattr(module, name, _BINANCE.sub(local_origin, value))
        fees = SETTINGS["futures_fees" if "perpetual" in self.name else "spot_fees"]
        if fees and hasattr(module, "DEFAULT_FEES"):
            module.DEFAULT_FEES.maker_percent_fee_decimal = Decimal(str(fees["maker"]))
            module.DEFAULT_FEES.taker_percent_fee_decimal = Decimal(str(fees["taker"]))


def launch(command: list[str]) -> None:
    """Replace this process with `command`, whose interpreters will load this file first."""
    if not command:
        sys.exit(f"name a command, as in: python {sys.argv[0]} hbot start maker.yml")
    launcher = Path(__file__).resolve()
    if os.pathsep in str(launcher):  # Python would not find the hook, and the bot would use Binance
        sys.exit(f"the launcher's path contains '{os.pathsep}'; move it to another folder")
    hook = launcher.with_suffix(".site") / "sitecustomize.py"
    paths = filter(None, (str(hook.parent), os.environ.get("PYTHONPATH")))
    try:
        hook.parent.mkdir(exist_ok=True)
        if hook.resolve() != launcher:  # in a copied folder, it can be a file with old settings
            link = hook.with_suffix(f".{os.getpid()}")
            link.symlink_to(Path("..", launcher.name))
            link.replace(hook)  # atomically, because a bot that finds no hook uses Binance
        os.execvpe(command[0], command, os.environ | {"PYTHONPATH": os.pathsep.join(paths)})
    except OSError as error:
        sys.exit(f"cannot run {command[0]}: {error}")


if __name__ == "sitecustomize":
    sys.meta_path.insert(0, Redirector)
elif __name__ == "__main__":
    launch(sys.argv[1:])
