"""The instructions that move SOL and SPL tokens. Tokens lie in their owner's associated account."""

import struct
from typing import Final, NamedTuple

from solders import system_program
from solders.instruction import AccountMeta, Instruction
from solders.pubkey import Pubkey
from solders.token import ID as TOKEN_PROGRAM
from solders.token.associated import get_associated_token_address

TOKEN_ACCOUNT_BYTES: Final = 165
_ASSOCIATED_PROGRAM: Final = Pubkey.from_string("ATokenGPvbdGVxr1b2hvZbsiqW5xWH25efTNsLJA8knL")
_CREATE_IDEMPOTENT, _CLOSE_ACCOUNT, _TRANSFER_CHECKED, _MINT_TO_CHECKED = 1, 9, 12, 14


def transfer_lamports(source: Pubkey, to: Pubkey, lamports: int) -> Instruction:
    """Move SOL."""
    return system_program.transfer({"from_pubkey": source, "to_pubkey": to, "lamports": lamports})


class SplToken(NamedTuple):
    """A token of the original token program."""

    mint: Pubkey
    decimals: int

    def account(self, owner: Pubkey) -> Pubkey:
        """The address of an owner's associated account."""
        return get_associated_token_address(owner, self.mint)

    def create(self, payer: Pubkey, owner: Pubkey) -> Instruction:
        """Create an owner's account unless it exists. It fails if that has another owner now."""
        read = map(_read, (owner, self.mint, system_program.ID, TOKEN_PROGRAM))
        accounts = [_signer(payer), _written(self.account(owner)), *read]
        return Instruction(_ASSOCIATED_PROGRAM, bytes([_CREATE_IDEMPOTENT]), accounts)

    def transfer(self, owner: Pubkey, to: Pubkey, units: int) -> Instruction:
        """Move tokens from one owner to another."""
        source, target = _written(self.account(owner)), _written(self.account(to))
        data = struct.pack("<BQB", _TRANSFER_CHECKED, units, self.decimals)
        return Instruction(TOKEN_PROGRAM, data, [source, _read(self.mint), target, _signer(owner)])

    def close(self, owner: Pubkey, to: Pubkey) -> Instruction:
        """Close an owner's empty account, and give its rent to `to`."""
        accounts = [_written(self.account(owner)), _written(to), _signer(owner)]
        return Instruction(TOKEN_PROGRAM, bytes([_CLOSE_ACCOUNT]), accounts)

    def issue(self, authority: Pubkey, to: Pubkey, units: int) -> Instruction:
        """Mint new tokens."""
        accounts = [_written(self.mint), _written(self.account(to)), _signer(authority)]
        data = struct.pack("<BQB", _MINT_TO_CHECKED, units, self.decimals)
        return Instruction(TOKEN_PROGRAM, data, accounts)


def _read(address: Pubkey) -> AccountMeta:
    return AccountMeta(address, is_signer=False, is_writable=False)


def _written(address: Pubkey) -> AccountMeta:
    return AccountMeta(address, is_signer=False, is_writable=True)


def _signer(address: Pubkey) -> AccountMeta:
    return AccountMeta(address, is_signer=True, is_writable=True)
