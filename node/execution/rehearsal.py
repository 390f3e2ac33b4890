"""Trials of a block that has failed, each in a child process, so that the exchange stays as it is.

    pauses = rehearse(exchange, block)          # see `exchange.recovery`

A forked child has the exact state at no cost, also one that a snapshot could not hold. It touches
nothing else that it inherited. No trial has a time limit: a slow machine must not decide otherwise
than a fast one.
"""

import os
from functools import partial
from typing import Final

from outcry.exchange import BlockInput, Exchange
from outcry.exchange.recovery import find_pauses
from outcry.exchange.types.faults import StateCorrupt
from outcry.exchange.types.pauses import Pause
from outcry.node.faults import TrialLost
from outcry.node.forking import fork_child
from outcry.primitives.faults import LocalFault

_EXECUTED, _FAILED = 0, 3  # exit statuses of a trial; any other one is the machine's fault
_OF_THE_MACHINE: Final = (MemoryError, OSError, ImportError, SystemError, LocalFault)


def is_failure_of_block(error: Exception) -> bool:
    """Whether all nodes meet this exception of `Exchange.apply`, and not this machine alone."""
    return isinstance(error, StateCorrupt) or not isinstance(error, _OF_THE_MACHINE)


def rehearse(exchange: Exchange, block: BlockInput) -> tuple[Pause, ...]:
    """The pauses with which the exchange's next block executes; none if it needs none.

    Errors: `StateCorrupt` if no pause helps; `TrialLost`; OSError.
    """
    return find_pauses(exchange, block, partial(_executes, exchange))


def _executes(exchange: Exchange, block: BlockInput) -> bool:
    _, ended = os.waitpid(fork_child(partial(_try, exchange, block)), 0)
    status = os.waitstatus_to_exitcode(ended)
    if status not in (_EXECUTED, _FAILED):
        raise TrialLost(f"a trial of block {block.height} has ended with status {status}")
    return status == _EXECUTED


def _try(exchange: Exchange, block: BlockInput) -> int:
    try:
        exchange.apply(block)
    except Exception as error:  # guard: the failure is what the trial is to find
        if not is_failure_of_block(error):
            raise
        return _FAILED
    return _EXECUTED
