"""docs/reference/settings.md: node.toml, directory.toml and the environment variables."""

import re
from collections.abc import Iterator
from typing import Any, get_args

import msgspec
from typer.main import get_command

from outcry.cli.main import app
from outcry.node.config import Config
from outcry.node.directory import Directory
from scripts.reference.cli import walk
from scripts.reference.markdown import contents, document, inline, names, paragraphs, table
from scripts.reference.schemas import describe, literal
from scripts.reference.sources import field_remarks

INTRODUCTION = """
# Settings

A node reads `node.toml`, and `directory.toml` beside it.
[Configuring a node](../operations/settings.md) says how to change them. Paths are relative to the
file.
"""
VARIABLES = {  # those that stand for no option
    "OUTCRY_PASSPHRASE": "The passphrase of a wallet, or of a node's keys.",
    "OUTCRY_PASSPHRASE_FILE": (
        "A file with the passphrase, if the variable above is not set. A final newline does not "
        "count."
    ),
    "CREDENTIALS_DIRECTORY": (
        "Set by systemd: the folder with the files `outcry-passphrase` and "
        "`outcry-wallet-passphrase`, which count if no variable gives the passphrase."
    ),
    "OUTCRY_WALLET_PASSPHRASE": (
        "The wallet's passphrase, if a node's keys have another one. With `_FILE` at the end of "
        "the name, a file with it."
    ),
    "OUTCRY_NEW_PASSPHRASE": (
        "The passphrase that `outcry wallet passphrase` sets. With `_FILE` at the end of the name, "
        "a file with it."
    ),
    "OUTCRY_PHRASE_PASSPHRASE": (
        "The passphrase of another wallet's phrase, for `outcry wallet recover`."
    ),
    "OUTCRY_NETWORK": (
        "The id of the network that you mean, which the wallet pins. Without it, `OUTCRY_VAULT` "
        "names the network. See docs/trading/trust.md."
    ),
    "SSL_CERT_FILE": (
        "A PEM file with the certificate authorities to trust instead of the public ones. The SDK "
        "reads it too, but uses no proxies of the environment, such as `HTTPS_PROXY`."
    ),
    "SSL_CERT_DIR": "The same as a folder, prepared by `openssl rehash`.",
    "OUTCRY_PREDECESSOR": (
        "The folder of the release that runs a node until its network has upgraded. See "
        "docs/operations/upgrading.md."
    ),
    "OUTCRY_SUCCESSOR": "Set by a node for its handover to the next release; never by you.",
    "OUTCRY_HANDED_OVER": "The same, for the process that starts after the handover.",
    "OUTCRY_PURE": "With `1`, Outcry runs its Python sources, and a build compiles nothing.",
    "OUTCRY_KERNEL": "With `plain`, proofs are computed in plain C on every processor.",
    "OUTCRY_ANVIL": "The program `anvil`, for development networks.",
    "OUTCRY_DEVNET_PROCESSES": "The setting `processes` of a development network's validators.",
}


def page() -> str:
    sections = [field for field in msgspec.structs.fields(Config) if _tables_in(field.type)]
    titles = [f"`[{field.name}]`" for field in sections]
    blocks = [contents(["node.toml", "directory.toml", "Environment variables"]), "## node.toml"]
    for title, field in zip(titles, sections, strict=True):
        blocks += [f"### {title}", *_section(field.name, field.type)]
    blocks += ["## directory.toml", *_section("", Directory), "## Environment variables"]
    blocks.append(table(["variable", "meaning"], _variables()))
    return document(INTRODUCTION, "the docstrings of the settings", blocks)


def _section(name: str, kind: type[msgspec.Struct]) -> Iterator[str]:
    """Yield the description and the settings of a TOML table, and then those of its subtables."""
    fields, remarks = msgspec.structs.fields(kind), field_remarks(kind)
    yield paragraphs(kind.__doc__)
    yield table(
        ["setting", "values", "default", "meaning"],
        [
            [f"`{field.name}`", _values(field.type), _default(field), inline(remarks[field.name])]
            for field in fields
        ],
    )
    for field in fields:
        for inner in _tables_in(field.type):
            path = f"{name}.{field.name}".lstrip(".")
            yield f"{'####' if name else '###'} `{path}`"
            yield from _section(path, inner)


def _tables_in(kind: Any) -> list[type[msgspec.Struct]]:
    if isinstance(kind, type) and issubclass(kind, msgspec.Struct):
        return [kind]
    return [found for argument in get_args(kind) for found in _tables_in(argument)]


def _values(kind: Any) -> str:
    """Return the values of a setting in the words of TOML, which has tables and no null."""
    [schema], _ = msgspec.json.schema_components([kind], schema_hook=lambda _: {"type": "string"})
    return re.sub(r"\[\w+\]\(#[\w-]+\)", "table", describe(schema)).removesuffix(" or null")


def _default(field: msgspec.structs.FieldInfo) -> str:
    if field.required:
        return "required"
    value = field.default_factory() if field.default is msgspec.NODEFAULT else field.default
    return "" if value is None or isinstance(value, msgspec.Struct) else literal(value)


def _variables() -> Iterator[list[str]]:
    options: dict[str, set[str]] = {}
    for _, command in walk(get_command(app), "outcry"):
        for option in command.params:
            if option.envvar:
                options.setdefault(option.envvar, set()).add(option.opts[0])
    for name, found in sorted(options.items()):
        yield [f"`{name}`", f"Stands for {names(sorted(found))} in the [commands](cli.md)."]
    for name, meaning in VARIABLES.items():
        yield [f"`{name}`", inline(meaning)]
