"""The SDK, commands and routes that the newest release's manual shows are still there."""

import json
import subprocess
import sys
from copy import deepcopy
from pathlib import Path
from typing import Any

import pytest

from outcry.node.api.application import DOCUMENT
from tests.released.openapi_changes import narrowed
from tests.released.protocol import exports, protocol
from tests.released.stored_network import HERE, RELEASES

ROOT = Path(__file__).resolve().parents[2]
RELEASE = HERE / RELEASES[-1]


@pytest.mark.process
def test_no_name_argument_command_or_option_is_gone() -> None:
    command = [sys.executable, HERE / "surface.py", RELEASE / "surface.json"]
    done = subprocess.run(command, cwd=ROOT, capture_output=True, text=True, check=False)
    assert (done.stdout, done.returncode) == ("nothing is gone\n", 0), done.stderr


def test_no_digest_of_a_version_and_no_export_of_the_web_package_is_gone() -> None:
    then, now = json.loads((RELEASE / "protocol.json").read_text()), protocol(ROOT)
    assert {number: now["versions"].get(number) for number in then["versions"]} == then["versions"]
    announced = (ROOT / "CHANGELOG.md").read_text().split("\n## 0.4")[0]
    for entry, names in then["exports"].items():
        gone = set(names) - set(now["exports"][entry])
        assert [name for name in gone if f"`{name}`" not in announced] == [], entry


def test_exports_are_found_in_all_their_forms(tmp_path: Path) -> None:
    (tmp_path / "a.ts").write_text("export async function* one() {}\nexport interface Two {}\n")
    (tmp_path / "b.ts").write_text("export class Three {}\nconst hidden = 1;\n")
    (tmp_path / "index.ts").write_text(
        'export * from "./a.ts";\nexport type * from "./b.ts";\n'
        'export {\n  x as four,\n  type Five,\n} from "c";\nexport type { Six } from "c";\n'
    )
    types = {f"type {name}" for name in ("Two", "Three", "Five", "Six")}
    assert exports(tmp_path / "index.ts") == {"one", "four", *types}


def test_every_route_answers_at_least_what_it_did() -> None:
    then = json.loads((RELEASE / "openapi.json").read_text())
    assert narrowed(then, json.loads(json.dumps(DOCUMENT))) == []


def changed(*path: str, to: Any = None) -> dict[str, Any]:
    """The document with one thing changed, or removed."""
    document: dict[str, Any] = json.loads(json.dumps(deepcopy(DOCUMENT)))
    place = document
    for step in path[:-1]:
        place = place[step]
    if to is None:
        del place[path[-1]]
    else:
        place[path[-1]] = to
    return document


STATUS = ("components", "schemas", "Status")


@pytest.mark.parametrize(
    ("now", "told"),
    [
        (changed("paths", "/v1/tokens"), "GET /v1/tokens is gone"),
        (changed(*STATUS, "properties", "role"), "GET /v1/status.role is gone"),
        (
            changed(*STATUS, "properties", "role", to={"type": "integer"}),
            "GET /v1/status.role was string, is integer",
        ),
        (changed(*STATUS, "required", to=["name"]), "GET /v1/status.role may be missing now"),
    ],
)
def test_a_route_that_answers_less_is_found(now: dict[str, Any], told: str) -> None:
    then = json.loads(json.dumps(DOCUMENT))
    assert told in narrowed(then, now)
    assert narrowed(then, then) == []
