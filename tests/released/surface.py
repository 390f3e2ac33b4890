"""What programs, scripts and people rely on: names and arguments of the SDK, commands and options.

    python tests/released/surface.py --write tests/released/RELEASE/surface.json   # with a release
    python tests/released/surface.py tests/released/RELEASE/surface.json           # with later ones

The second one prints what is gone, and exits with 1 if anything is. More than there was is fine.
"""

import inspect
import json
import sys
from importlib import import_module
from importlib.metadata import entry_points
from pathlib import Path
from typing import Any

Surface = dict[str, dict[str, list[str]]]
MODULES = (  # from which the manual and its examples import, beside `outcry`
    "outcry.answers.account_events",
    "outcry.client",
    "outcry.client.aio",
    "outcry.client.synchronous",
    "outcry.devnet.layout",
    "outcry.devnet.steering",
    "outcry.features.credentials.lib.holder",
    "outcry.features.marketplace.client",
    "outcry.primitives.faults",
    "outcry.routing",
    "outcry.routing.chain",
    "outcry.routing.contracts.deployment",
    "outcry.routing.contracts.limit_orders",
    "outcry.routing.execution.outbox",
    "outcry.routing.locations",
    "outcry.routing.session",
    "outcry.routing.settings_file",
    "outcry.settlement.states.chain",
    "outcry.settlement.states.state",
    "outcry.states.holder.folder",
    "outcry.states.holder.holder",
    "outcry.talk",
    "outcry.testing",
)


def surface() -> Surface:
    """Everything that this version offers, by kind and name, with its parts."""
    modules = {name: _own_names(name) for name in MODULES}
    return {"sdk": _sdk(), "namespaces": _namespaces(), "modules": modules, "commands": _commands()}


def gone(then: Surface, now: Surface) -> list[str]:
    """What was there `then` and is not any more."""
    found = []
    for kind, things in then.items():
        for name, parts in things.items():
            if name not in now[kind]:
                found.append(f"{kind}: {name}")
            else:
                found += [f"{kind}: {name} {part}" for part in parts if part not in now[kind][name]]
    return found


def _sdk() -> dict[str, list[str]]:
    import outcry

    found = {}
    for name in (item for item in dir(outcry) if not item.startswith("_")):
        thing = getattr(outcry, name)
        if inspect.ismodule(thing):
            continue
        found[name] = _parameters(thing)
        for member, value in inspect.getmembers(thing) if inspect.isclass(thing) else []:
            if not member.startswith("_") and (callable(value) or isinstance(value, property)):
                found[f"{name}.{member}"] = _parameters(value) if callable(value) else []
    return found


def _namespaces() -> dict[str, list[str]]:
    """The methods of each feature's part of the SDK, such as `trader.loans`."""
    from outcry import features

    found = {}
    for feature in features.NAMES:
        client = features.load(feature, "client")
        for role in ("Viewer", "Trader"):
            namespace = getattr(client, features.class_name(feature) + role, None)
            for member, value in inspect.getmembers(namespace, callable):
                if not member.startswith("_"):
                    found[f"{role.lower()}.{feature}.{member}"] = _parameters(value)
    return found


def _own_names(name: str) -> list[str]:
    """The public names that a module defines; if it defines none, those that it passes on."""
    module = import_module(name)
    public = {item: getattr(module, item) for item in dir(module) if not item.startswith("_")}
    own = [item for item, thing in public.items() if getattr(thing, "__module__", "") == name]
    passed_on = [item for item, thing in public.items() if not inspect.ismodule(thing)]
    return sorted(getattr(module, "__all__", own or passed_on))


def _parameters(thing: Any) -> list[str]:
    try:
        return [name for name in inspect.signature(thing).parameters if name != "self"]
    except (TypeError, ValueError):
        return []


def _commands() -> dict[str, list[str]]:
    """Every command with its options and arguments."""
    import typer.main

    (entry,) = (item for item in entry_points(group="console_scripts") if item.name == "outcry")
    module = __import__(entry.module, fromlist=["app"])
    app = next(value for value in vars(module).values() if isinstance(value, typer.Typer))
    found = {}

    def walk(command: Any, path: str) -> None:
        named = [option for item in command.params for option in (*item.opts, *item.secondary_opts)]
        arguments = [item.name for item in command.params if item.param_type_name == "argument"]
        found[path] = [option for option in named if option.startswith("-")]
        found[path] += [f"<{name}>" for name in arguments]
        if hasattr(command, "list_commands"):  # some groups load theirs only when asked
            for name in command.list_commands(None):
                walk(command.get_command(None, name), f"{path} {name}")

    walk(typer.main.get_command(app), "outcry")
    return found


def main() -> int:
    """Write what there is, or compare with what was written."""
    *options, file = sys.argv[1:]
    if options == ["--write"]:
        Path(file).write_text(json.dumps(surface(), indent=0, sort_keys=True) + "\n")
        return 0
    then = json.loads(Path(file).read_text())
    importable = {  # a name may have moved, or be loaded on demand
        module: [name for name in names if hasattr(import_module(module), name)]
        for module, names in then.get("modules", {}).items()  # the first release lists none
    }
    found = gone(then, surface() | {"modules": importable})
    print("\n".join(found) or "nothing is gone")
    return 1 if found else 0


if __name__ == "__main__":
    sys.exit(main())
