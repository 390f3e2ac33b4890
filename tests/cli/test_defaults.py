"""A command has the same defaults and bounds as the code that it calls."""

import inspect

from typer.main import get_command

from outcry.cli.devnet import commands, crash
from outcry.cli.main import app
from outcry.cli.wallet import api_key
from outcry.cli.wallet import commands as wallet
from outcry.client import Trader
from outcry.devnet.lab.crash import CrashPlan
from outcry.devnet.plan import EPOCH_MS, Plan
from outcry.exchange.types.actions import ACTIONS_ITEMS_MAX


def defaults(function):
    return {name: item.default for name, item in inspect.signature(function).parameters.items()}


def test_devnet_up_starts_the_default_plan():
    up, plan = defaults(commands.up), Plan()
    for name in ("validators", "gateways", "traders"):
        assert up[name] == getattr(plan, name)
    assert (up["funding_s"] * 1_000, up["epoch_seconds"] * 1_000) == (plan.funding_ms, EPOCH_MS)


def test_devnet_crash_runs_the_default_plan():
    given = defaults(crash.crash)
    assert (given["seconds"], given["wait_s"]) == (CrashPlan.seconds, CrashPlan.wait_s)


def test_a_scaled_order_has_as_many_parts_as_in_the_sdk():
    scale = get_command(app).commands["order"].commands["scale"]
    [orders] = [option for option in scale.params if option.name == "orders"]
    assert (orders.default, orders.max) == (defaults(Trader.scale)["orders"], ACTIONS_ITEMS_MAX)


def test_trading_keys_and_api_keys_last_equally_long():
    assert wallet.DAYS_DEFAULT == api_key.DAYS_DEFAULT
