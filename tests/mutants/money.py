"""Mistakes in moving money.

The matching engine may be compiled, and compiled methods cannot be replaced: its mistakes are
made in its source, and the exchange gets the engine that comes out.
"""

import sys
from contextlib import AbstractContextManager
from pathlib import Path
from types import ModuleType

import outcry.exchange.context
import outcry.exchange.matching.engine
from outcry.devnet.lab.simulation import Disturbance
from outcry.exchange import Exchange
from outcry.exchange.money.deposits import Deposits
from tests.mutants.engines import Directed, scenario
from tests.mutants.registry import Mutant, patched
from tests.mutants.trading import Trading

ENGINE = Path(outcry.exchange.matching.engine.__file__).with_name("engine.py")
_MODULE = "outcry.exchange.changed_engine"

REMEMBERED_HEIGHTS = 4  # without faults, all validators have reported the deposits by then


def changed(*changes: tuple[str, str]) -> AbstractContextManager[None]:
    """The engine with (text, other text) replaced, each of which its source has once."""
    source = ENGINE.read_text()
    for text, other in changes:
        assert source.count(text) == 1, f"the engine has {text!r} {source.count(text)} times"
        source = source.replace(text, other)
    module = ModuleType(_MODULE)
    sys.modules[_MODULE] = module
    try:
        exec(compile(source, str(ENGINE), "exec"), module.__dict__)  # noqa: S102  # our own source
    finally:
        del sys.modules[_MODULE]  # other tests read the source of each module of the exchange
    return patched((outcry.exchange.context, "Engine", module.Engine))


def round_every_fee() -> AbstractContextManager[None]:
    return changed(
        (
            "maker_fee, maker.carry = carried // PPM, carried % PPM",
            "maker_fee, maker.carry = carried // PPM, 0",
        ),
        (
            "taker_fee, carry = carry // PPM, carry % PPM",
            "taker_fee, carry = carry // PPM, 0",
        ),
    )


def release_twice() -> AbstractContextManager[None]:
    return changed(
        ("        wallet.free += units\n", "        wallet.free += units + units\n"),
    )


def release_nothing_of_a_partly_filled_order() -> AbstractContextManager[None]:
    return changed(
        (
            "units, wallet = remaining * level.reserved_per_lot, order.pays",
            "units, wallet = order.size * level.reserved_per_lot, order.pays",
        )
    )


def credit_what_was_consumed() -> AbstractContextManager[None]:
    """The first deposits are forgotten after some blocks, and a late report credits them again."""
    apply = Exchange.apply

    def apply_and_credit(self, block):
        first = self.inbox.next_index
        result = apply(self, block)
        seen = [
            deposit
            for _, observation in block.observations
            for deposit in observation.entries
            if deposit.index < first and block.height > REMEMBERED_HEIGHTS
        ]
        for deposit in seen:
            self.context.the(Deposits).credit(deposit)
        return result

    return patched((Exchange, "apply", apply_and_credit))


MUTANTS = [
    Mutant(
        "fee-rounded-per-fill",
        "Every fill's fee is rounded down by itself, so many small fills cost less than one.",
        "docs/trading/fees.md",
        round_every_fee,
        Trading(),
        "fees",
    ),
    Mutant(
        "reserved-released-twice",
        "Cancelling an order gives its reservation back twice.",
        "own",
        release_twice,
        Trading(),
        "conservation",
    ),
    Mutant(
        "reserved-released-of-what-was-filled",
        "Cancelling an order releases what it reserved at first, not what is left of it.",
        "own",
        release_nothing_of_a_partly_filled_order,
        Trading(),
        "conservation",
    ),
    Mutant(
        "late-deposit-credited-again",
        "A deposit that is reported long after it was credited is credited again.",
        "own",
        credit_what_was_consumed,
        Directed(scenario(Disturbance("partition", 0, 1_000, (0,)), nodes="full")),
        "conservation",
    ),
]
