"""Checks before a deposit or a withdrawal that the vault can pay the token."""

from collections.abc import Awaitable, Callable, Sequence
from contextlib import suppress

import trio

from outcry.answers.node import EvmView, UnpayableToken
from outcry.client.evm.chain import Chain
from outcry.client.faults import ChainRefused, ClientFault, RefusedByNode, TokenUnpayable
from outcry.client.logs import get_logger
from outcry.client.views import Status
from outcry.exchange.types.actions import Withdraw
from outcry.primitives.secp256k1 import checksum_address
from outcry.primitives.text.human_text import harmless

log = get_logger(__name__)

SIMULATION_S_MAX = 5.0  # then a withdrawal, which needs no chain, relies on the node's check


def alarm_warning(vault: EvmView) -> str:
    """What a depositor must know during an alarm; empty if there is none."""
    if vault.guard is None or not vault.guard.extended_rollup:
        return ""
    return (
        f"validators have raised an alarm against rollup block {vault.guard.extended_rollup}, so "
        "large withdrawals wait and the exchange may end; deposit after the alarm if you can"
    )


def check_vault_runs(status: Status) -> None:
    """Refuse, as a node would, to promise a payment after the end. Errors: `RefusedByNode`."""
    if status.evm.stopped:
        message = "the vault has stopped, and pays no new withdrawals"
        raise RefusedByNode("E420", message, "take your money out with: outcry exit", 410)


async def check_deposit(
    chain: Chain, read_status: Callable[[], Awaitable[Status]], back: Withdraw, symbol: str
) -> None:
    """Check that a deposit could be taken `back`. Errors: `TokenUnpayable`, those of `Chain`."""
    reported: Sequence[UnpayableToken] = ()
    forged = 0
    with suppress(ClientFault):  # a deposit needs no node
        vault = (await read_status()).evm
        reported, forged = vault.unpayable, vault.forged_rollup
        if warning := alarm_warning(vault):
            log.warning("vault_alarm", reason=warning)
    if forged:
        raise TokenUnpayable(
            f"the node reports that rollup block {forged} is forged, so thieves could take a "
            "deposit; keep the tokens in your wallet, and compare outcry status of other nodes"
        )
    can_pay = not _is_frozen(reported, back.token)
    with suppress(ChainRefused):  # an endpoint may simulate no call from a contract
        can_pay = await chain.can_pay_out(back.token, back.units, back.recipient)
    if not can_pay:
        raise TokenUnpayable(
            f"{_refusal(back, symbol)}, so a deposit could not come out again; keep the tokens in "
            "your wallet, and ask their issuer"
        )
    for one in reported:
        if one.token == back.token and not one.is_frozen:
            raise TokenUnpayable(harmless(one.trouble))


async def check_withdrawal(
    chain: Chain | None, status: Status, action: Withdraw, symbol: str
) -> None:
    """Check that the token would let the vault pay a withdrawal. Errors: `TokenUnpayable`."""
    can_pay = not _is_frozen(status.evm.unpayable, action.token)
    if chain is not None:
        with trio.move_on_after(SIMULATION_S_MAX), suppress(ClientFault):
            can_pay = await chain.can_pay_out(action.token, action.units, action.recipient)
    if not can_pay:
        raise TokenUnpayable(
            f"{_refusal(action, symbol)}, so the amount stays in your account; ask the token's "
            "issuer, and repeat this when it allows the payment"
        )


def _is_frozen(reported: Sequence[UnpayableToken], token: int) -> bool:
    return any(one.token == token and one.is_frozen for one in reported)


def _refusal(payment: Withdraw, symbol: str) -> str:
    receiver = checksum_address(payment.recipient)
    return f"the contract of {symbol} refuses payments from the vault to {receiver}"
