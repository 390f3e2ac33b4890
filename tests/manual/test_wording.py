"""Plain English in everything that people read: pages, help texts, messages."""

import ast
import re
from collections.abc import Iterator

import pytest
from typer.main import get_command

from outcry.cli.main import app
from tests.manual.pages import PAGES, prose
from tests.manual.wording import habits
from tests.test_tidy import PACKAGE, PRODUCT, nodes

pytestmark = pytest.mark.lint

FROM_DOCSTRINGS = {f"docs/reference/{name}.md" for name in ("limits", "metrics", "sdk")}
WORDS_MIN = 3  # shorter texts are names and keys
DOCUMENTED = ast.Module | ast.ClassDef | ast.FunctionDef | ast.AsyncFunctionDef


def messages(source: str) -> Iterator[str]:
    """The sentences in a file that its docstrings do not hold."""
    inner: set[int] = set()
    for node in nodes(source):  # outer nodes come before those inside them
        if isinstance(node, DOCUMENTED) and ast.get_docstring(node, clean=False) is not None:
            inner.add(id(node.body[0].value))
        text = ""
        if id(node) in inner:
            continue
        if isinstance(node, ast.JoinedStr):
            inner |= {id(part) for part in ast.walk(node)}
            text = "".join(
                str(part.value) if isinstance(part, ast.Constant) else "…" for part in node.values
            )
        elif isinstance(node, ast.Constant) and isinstance(node.value, str):
            text = node.value
        if len(re.findall(r"[a-z]+ ", text)) >= WORDS_MIN:
            yield text


def helps(command: object, name: str = "outcry") -> Iterator[tuple[str, str]]:
    """Each help text of a command, its options and the commands below it."""
    yield name, command.help or ""
    for parameter in command.params:
        yield f"{name} {parameter.name}", getattr(parameter, "help", None) or ""
    for below in getattr(command, "commands", {}).values():
        yield from helps(below, f"{name} {below.name}")


@pytest.mark.parametrize("page", sorted(set(PAGES) - FROM_DOCSTRINGS))
def test_a_page_reads_easily(page):
    assert habits(prose(PAGES[page])) == []


def test_every_help_text_reads_easily():
    assert [(name, found) for name, text in helps(get_command(app)) for found in habits(text)] == []


@pytest.mark.parametrize("package", sorted({path.parts[0] for path in PRODUCT}))
def test_every_message_of_a_package_reads_easily(package):
    paths = [path for path in PRODUCT if path.parts[0] == package]
    sentences = [(path, text) for path in paths for text in messages((PACKAGE / path).read_text())]
    assert [(str(path), found) for path, text in sentences for found in habits(text)] == []


@pytest.mark.parametrize(
    "sentence",
    [
        "A validator keeps his place.",
        "It is deleted. Who reads slowly takes little from others.",
        "Fees fall for who trades more.",
        "What becomes of it is decided later.",
    ],
)
def test_a_habit_is_found(sentence):
    assert habits(sentence)


@pytest.mark.parametrize(
    "sentence",
    [
        "Traders who trade more pay less.",
        "What happens to my money if a validator fails?",
        "If you do not know who it is, ask.",
    ],
)
def test_plain_sentences_are_left_alone(sentence):
    assert habits(sentence) == []


def test_messages_are_found_and_docstrings_are_not():
    source = '"""Not this one here, really."""\nraise Fault(f"there is no {name} in this file")\n'
    assert list(messages(source)) == ["there is no … in this file"]
