"""docs/operations/settings.md has every setting of node.toml, as the program takes it."""

import json
import re
from pathlib import Path

import msgspec

from outcry.node.config import Config, load_config

PAGE = (Path(__file__).resolve().parents[2] / "docs" / "operations" / "settings.md").read_text()
NEEDED, NOTHING = "required", "nothing"


def described() -> dict[str, dict[str, str]]:
    """By section: each setting of the page, and what is said to hold if it is left out."""
    found = {}
    for part in re.split(r"^## ", PAGE, flags=re.MULTILINE):
        if name := re.match(r"\[(\w+)\]", part):
            found[name[1]] = dict(re.findall(r"^\| `(\w+)` \| `?(.+?)`? \|", part, re.MULTILINE))
    return found


def taken() -> dict[str, dict[str, str]]:
    """The same by the classes of `node.config`."""
    sections = {
        field.name: field.type
        for field in msgspec.structs.fields(Config)
        if isinstance(field.type, type) and issubclass(field.type, msgspec.Struct)
    }
    return {
        name: {field.name: usual(field) for field in msgspec.structs.fields(section)}
        for name, section in sections.items()
    }


def usual(field: msgspec.structs.FieldInfo) -> str:
    if field.default is not msgspec.NODEFAULT:
        return NOTHING if field.default is None else json.dumps(field.default)
    made = field.default_factory
    return NEEDED if made is msgspec.NODEFAULT else json.dumps(made())


def test_the_page_has_every_setting_and_what_holds_if_it_is_left_out() -> None:
    assert described() == taken()


def test_all_of_the_page_together_is_a_configuration(tmp_path: Path) -> None:
    needed = {"name": '"eve"', "endpoints": '["http://127.0.0.1:8545"]'}
    lines = []
    for section, settings in described().items():
        lines.append(f"[{section}]")
        for name, value in settings.items():
            if value == NOTHING:
                continue
            lines.append(f"{name} = {needed[name] if value == NEEDED else value}")
    file = tmp_path / "node.toml"
    file.write_text("\n".join(lines))
    assert load_config(file).node.name == "eve"
