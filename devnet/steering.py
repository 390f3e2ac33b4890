"""Steering the simulated prices of a development network, whether it runs or not.

    steer(layout, prices={"BTC": "60000"})
    shock(layout, ["BTC", "ETH"], Fraction(3, 5), seconds=20)
    set_fault(layout, "v3", "stuck")

Each changes the file that all simulated sources obey
(`features.perpetuals.service.oracle.steering`); validators follow with their next report.
"""

import fcntl
import math
import os
import time
from collections.abc import Callable, Iterable, Mapping
from fractions import Fraction
from pathlib import Path
from typing import Final, cast, get_args

from outcry.devnet.faults import DevnetFault, UnknownNode
from outcry.devnet.layout import Layout
from outcry.features.perpetuals.service.oracle.steering import (
    Steering,
    decode_steering,
    read_steering,
)
from outcry.features.perpetuals.service.oracle.walk import FIRST_PRICES
from outcry.features.perpetuals.service.settings import SourceFault
from outcry.primitives.runtime.durable import replace_file
from outcry.primitives.text.text_files import TextUnreadable

FAULTS: Final[tuple[str, ...]] = get_args(SourceFault)


class SteeringRefused(DevnetFault, code="E939"):
    """Simulated prices cannot be steered in this way, or their steering file cannot be read."""

    advice = "correct what the message names: see docs/operations/oracle.md"


def steer(layout: Layout, prices: Mapping[str, str | Fraction | None]) -> None:
    """From now on all simulated sources say exactly these prices, in dollars by asset. With None an
    asset moves again from its price.

    Errors: `NoCluster`, `SteeringRefused`.
    """
    steer_file(_file_of(layout), prices)


def hold_first_prices(layout: Layout) -> None:
    """Keep every asset at the price with which it begins. Errors: those of `steer`."""
    steer(layout, {asset: str(price) for asset, price in FIRST_PRICES.items()})


def steer_file(path: Path, prices: Mapping[str, str | Fraction | None]) -> None:
    """`steer` for the sources that obey this file. Errors: `SteeringRefused`."""
    wanted = {
        _asset(asset): None if price is None else _positive(price, "price")
        for asset, price in prices.items()
    }

    def change(steering: Steering, now_ms: int) -> Steering:
        for asset, price in wanted.items():
            if price is None:
                steering = steering.released(asset, now_ms)
            else:
                steering = steering.priced(asset, price)
        return steering

    _change(path, change)


def shock(layout: Layout, assets: Iterable[str], factor: Fraction, seconds: float) -> None:
    """From now on these prices move evenly, within `seconds`, to `factor` times what they
    would be, and stay so.

    Errors: `NoCluster`, `SteeringRefused`.
    """
    named, times = dict.fromkeys(map(_asset, assets)), _positive(factor, "factor")
    if not 0 <= seconds < math.inf:
        raise SteeringRefused(f"a shock cannot take {seconds} seconds; give 0 or more")
    length_ms = round(seconds * 1_000)

    def change(steering: Steering, now_ms: int) -> Steering:
        for asset in named:
            steering = steering.shocked(asset, times, now_ms, length_ms)
        return steering

    _change(_file_of(layout), change)


def set_fault(layout: Layout, node_name: str, fault: str) -> None:
    """From now on the simulated sources of a node have one of the `FAULTS`; "" is none.

    Errors: `NoCluster`, `UnknownNode`, `SteeringRefused`.
    """
    names = [node.name for node in layout.load().nodes if node.role == "validator"]
    if node_name not in names:
        raise UnknownNode(f"there is no validator {node_name}; choose one of {', '.join(names)}")
    if fault not in FAULTS:
        known = ", ".join(filter(None, FAULTS))
        raise SteeringRefused(f"{fault!r} is not a known source fault; choose one of {known}")
    known_fault = cast(SourceFault, fault)
    _change(layout.steering, lambda found, now_ms: found.failed(node_name, known_fault, now_ms))


def _asset(name: str) -> str:
    """Also by the symbol of its market. Errors: `SteeringRefused`."""
    asset = name.strip().upper().removesuffix("-PERP")
    if asset not in FIRST_PRICES:
        raise SteeringRefused(f"{name} has no price; choose one of {', '.join(FIRST_PRICES)}")
    return asset


def _positive(written: str | Fraction, what: str) -> Fraction:
    """Parse a positive number.

    Errors: `SteeringRefused`.
    """
    try:
        number = Fraction(str(written))
    except (ValueError, ZeroDivisionError):
        number = Fraction(0)
    if number <= 0:
        raise SteeringRefused(
            f"{written} is not a valid {what}; give a number above 0, such as 0.6"
        )
    return number


def _file_of(layout: Layout) -> Path:
    """The steering file of a network that exists. Errors: `NoCluster`."""
    layout.load()
    return layout.steering


def _change(path: Path, change: Callable[[Steering, int], Steering]) -> None:
    """One writer at a time. Errors: `SteeringRefused`."""
    folder = os.open(path.parent, os.O_RDONLY | os.O_DIRECTORY)
    try:
        fcntl.flock(folder, fcntl.LOCK_EX)
        try:
            before = read_steering(path)
        except (TextUnreadable, OSError) as error:
            raise SteeringRefused(f"cannot read {path} ({error}); remove it") from None
        data = change(before, time.time_ns() // 1_000_000).encode()
        try:
            decode_steering(data)
        except TextUnreadable as error:
            raise SteeringRefused(
                f"validators could not obey this ({error}); give fewer digits, or wait until "
                "earlier shocks are over"
            ) from None
        replace_file(path, data)
    finally:
        os.close(folder)
