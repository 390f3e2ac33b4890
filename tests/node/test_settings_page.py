"""docs/reference/settings.md explains every setting, and its defaults can be written as shown."""

import re
from pathlib import Path

from outcry.node.config import Config, load_config

PAGE = (Path(__file__).resolve().parents[2] / "docs" / "reference" / "settings.md").read_text()
NEEDED, NOTHING = "required", ""


def described() -> dict[str, dict[str, str]]:
    """By section: each setting of the page, and what is said to hold if it is left out."""
    found = {}
    for part in re.split(r"^#+ ", PAGE, flags=re.MULTILINE):
        if name := re.match(r"`\[(\w+)\]`", part):
            rows = re.findall(r"^\| `(\w+)` \| .+? \| `?(.*?)`? \|", part, re.MULTILINE)
            found[name[1]] = dict(rows)
    return found


def test_every_setting_has_a_meaning() -> None:
    assert re.findall(r"^\| `(\w+)` .*\|  \|$", PAGE, re.MULTILINE) == []


def test_all_of_the_page_together_is_a_configuration(tmp_path: Path) -> None:
    needed = {"name": '"eve"', "endpoints": '["http://127.0.0.1:8545"]'}
    assert {*described()} == {*Config.__struct_fields__} - {"directory"}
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
