"""The options with which commands change a scenario, or name another release."""

import re
from argparse import ArgumentParser, ArgumentTypeError, Namespace
from dataclasses import replace

from benchmarks.orders.scenarios import SCENARIOS, SECONDS, Scenario
from benchmarks.support.releases import Release, UnknownRevision, check_out
from outcry.devnet.aged.size import AgedSize

_NUMBERS = {
    "seconds": f"duration of a load ({SECONDS})",
    "rate": "orders a second",
    "batch": "orders that a trader places at once",
    "validators": "size of the network",
    "window": "envelopes under way, at most",
    "tick_ms": "mean time between two requests",
}


def add_changes(parser: ArgumentParser) -> None:
    """Add the options that `changed` reads."""
    for name, meaning in _NUMBERS.items():
        parser.add_argument(_option(name), type=positive, help=meaning)
    parser.add_argument("--open", action="store_true", help="orders that are not sealed")
    parser.add_argument(
        "--aged",
        action="store_true",
        help=f"run on a network with {AgedSize().accounts:,} accounts, whose epochs last an hour",
    )
    parser.add_argument(
        "--set",
        action="append",
        default=[],
        type=_setting,
        metavar="SECTION.KEY=VALUE",
        help="a setting for this tree's nodes, such as node.api_workers=1",
    )


def add_against(parser: ArgumentParser) -> None:
    """Add `--against`, whose value is a `Release`."""
    parser.add_argument(
        "--against",
        type=_release,
        metavar="REVISION",
        help="measure a git revision in the same run, such as 311628b",
    )


def changed(name: str, arguments: Namespace) -> Scenario:
    """A scenario, as the options change it."""
    given = {key: value for key in _NUMBERS if (value := getattr(arguments, key))}
    if arguments.aged:
        given |= {"aged": AgedSize(), "is_hourly": True}
    return replace(
        SCENARIOS[name], is_sealed=not arguments.open, settings=tuple(arguments.set), **given
    )


def arguments_for(scenario: Scenario) -> list[str]:
    """The arguments with which another release runs the same load, without `--set`."""
    numbers = {name: value for name in _NUMBERS if (value := getattr(scenario, name))}
    switches = {"--open": not scenario.is_sealed, "--aged": scenario.aged is not None}
    return [
        scenario.name,
        *(f"{_option(name)}={value}" for name, value in numbers.items()),
        *(switch for switch, is_set in switches.items() if is_set),
    ]


def _option(name: str) -> str:
    return f"--{name.replace('_', '-')}"


def positive(text: str) -> int:
    """The type of an option that counts something."""
    if not text.isdecimal() or not int(text):
        raise ArgumentTypeError(f"{text} is not a whole number above 0")
    return int(text)


def _setting(text: str) -> str:
    if not re.fullmatch(r"\w+\.\w+=.+", text):
        raise ArgumentTypeError(f"{text} is not a setting; write it as node.api_workers=1")
    return text


def _release(revision: str) -> Release:
    try:
        return check_out(revision)
    except UnknownRevision as error:
        raise ArgumentTypeError(str(error)) from None
