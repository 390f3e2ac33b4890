"""Checks an owner's accounts on Solana, and tells what they hold.

Only tokens in their owner's associated account count, and a payment only if that account is not
frozen and has neither a delegate nor a close authority. Token-2022 is refused, because its issuers
may charge for transfers, block them, or take tokens back.
"""

from collections.abc import Mapping
from typing import Literal, NamedTuple

from solders import system_program
from solders.pubkey import Pubkey
from solders.token import ID as TOKEN_PROGRAM
from solders.token.state import Mint, TokenAccount, TokenAccountState

from outcry.features.crosschain.client.chains.solana_endpoints import SolanaAccount
from outcry.features.crosschain.client.chains.solana_tokens import SplToken


class SolanaHolding(NamedTuple):
    """An owner's `lamports`, its `units` of an asset, and the `state` of the asset's account.

    shared      it has a delegate or a close authority
    foreign     it has another owner or mint
    no wallet   the owner's own address is a program's account
    """

    lamports: int
    units: int
    state: Literal["absent", "open", "shared", "frozen", "foreign", "no wallet"]


def holding_of(
    owner: Pubkey, token: SplToken | None, accounts: Mapping[Pubkey, SolanaAccount]
) -> SolanaHolding:
    """An owner's holding of a token, or with None of SOL."""
    own = accounts.get(owner)
    if own and (own.owner != system_program.ID or own.data[0]):
        return SolanaHolding(0, 0, "no wallet")
    lamports = own.lamports if own else 0
    if not token:
        return SolanaHolding(lamports, lamports, "open")
    found = accounts.get(token.account(owner))
    if not found or found.owner != TOKEN_PROGRAM:  # anybody can send SOL to its address
        return SolanaHolding(lamports, 0, "absent")
    try:
        held = TokenAccount.from_bytes(found.data[0])
    except ValueError:
        return SolanaHolding(lamports, 0, "foreign")
    if (held.owner, held.mint) != (owner, token.mint):
        return SolanaHolding(lamports, 0, "foreign")
    if held.state != TokenAccountState.Initialized:
        return SolanaHolding(lamports, 0, "frozen")
    is_shared = held.delegate is not None or held.close_authority is not None
    return SolanaHolding(lamports, held.amount, "shared" if is_shared else "open")


def mint_decimals(account: SolanaAccount | None) -> int | None:
    """The decimals of a mint of the original token program; None for any other account."""
    if not account or account.owner != TOKEN_PROGRAM:
        return None
    try:
        return Mint.from_bytes(account.data[0]).decimals
    except ValueError:
        return None
