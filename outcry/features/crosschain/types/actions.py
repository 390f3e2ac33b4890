"""The actions of solvers, and of both sides of a lock."""

from typing import Literal

from outcry.exchange.types.actions import Action
from outcry.exchange.types.scopes import Scope
from outcry.features.crosschain.types.locks import SwapLock
from outcry.features.crosschain.types.quotes import QuoteSheet
from outcry.features.crosschain.types.terms import LockRequest, ProvenShare
from outcry.primitives.codec import Bytes32, Bytes64, Unsigned
from outcry.primitives.hashing import digest

LockStep = Literal["confirm", "cancel", "return", "close"]


class SetSolverBond(Action, tag=150):
    """Be a solver with this `bond` in the stake token. Below the least bond, a solver retires."""

    scope = Scope.TRANSFER | Scope.WITHDRAW
    weight = 3

    bond: Unsigned


class PublishQuotes(Action, tag=151):
    """Replace the solver's quotes."""

    scope = Scope.TRANSFER | Scope.WITHDRAW
    weight = 3

    sheet: QuoteSheet


class OpenLock(Action, tag=152):
    """As the solver, accept a trader's `request` with a key `share`, and lock the owner's money.

    The solver pays at most `fee_max` units of the stake token.
    """

    scope = Scope.TRANSFER | Scope.WITHDRAW
    weight = 170

    request: LockRequest
    share: ProvenShare
    fee_max: Unsigned


class StepLock(Action, tag=153):
    """Take a step from one side's account, with its key share's `signature` of `step_digest`.

    confirm  the owner has seen the payment become final, so the payer's turn begins
    cancel   the owner will never confirm
    return   the payer has not paid, and frees the owner's money; nobody gets the joint key
    close    the holder of the joint key has swept the payment

    The account alone would let an API key confirm a payment that never came. The share alone would
    let an owner who sees a take on its way return the lock first.
    """

    weight = 80

    lock: Bytes32
    step: LockStep
    signature: Bytes64


class TakeLock(Action, tag=154):
    """Publish a key `share`, and so give the lock to its side. Any account can send it."""

    weight = 45

    lock: Bytes32
    share: Bytes32


def step_digest(network: bytes, lock: SwapLock, step: LockStep) -> bytes:
    """What a key share signs for a step. It names both points, so no node can lie about them."""
    parts = lock.id, lock.owner_point, lock.payer_point, step.encode()
    return digest("outcry/crosschain/step/1", network, *parts)
