"""Forks and frozen tokens on both kinds of chain."""

import math

from eth.db.schema import SchemaV1
from msgspec.structs import replace
from solders.instruction import AccountMeta, Instruction
from solders.pubkey import Pubkey
from solders.token import ID as TOKEN_PROGRAM
from solders.transaction import Transaction

from outcry.devnet.chains.solana_ledger import ISSUER, USDC
from outcry.primitives.evm.calldata import calldata
from outcry.primitives.secp256k1 import checksum_address
from outcry.routing.chain import ContractCall, from_hex
from tests.features.crosschain.dev_evm import DevEvm
from tests.features.crosschain.evm.scene import _issued

FREEZE_ACCOUNT = bytes([10])


def fork_point(chain):
    """A function that undoes all later blocks, even final ones. New ones are then final at once."""
    is_evm = isinstance(chain, DevEvm)
    point = chain.chain._head if is_evm else chain.ledger.slot()

    def fork():
        chain.finality_s = math.inf
        if is_evm:
            rewind(chain.chain, point)
        else:
            chain.ledger._final = point
            chain.ledger.drop_unfinalized()
        chain.finality_s = 0

    return fork


def rewind(embedded, header):
    """Undo the blocks of an embedded chain after this header, and mine another."""
    with embedded._lock, embedded.store._lock:
        for table in "blocks", "transactions", "logs":
            embedded.store._database.execute(
                f"DELETE FROM {table} WHERE number > ?", (header.block_number,)
            )
        embedded.store.put(SchemaV1.make_canonical_head_hash_lookup_key(), header.hash)
        embedded._calls.clear()
        embedded._open()
    embedded.mine()


def list_freezable_token(chain, monkeypatch):
    """Replace the EVM chain's USDC by a token that its issuer can freeze, as Solana's is."""
    if isinstance(chain, DevEvm):
        created = chain.minter.transact(ContractCall(b"", _issued()))["contractAddress"]
        coin, token = chain.settings.assets
        token = replace(token, address=checksum_address(from_hex(created)))
        monkeypatch.setattr(chain, "settings", replace(chain.settings, assets=(coin, token)))


def freeze(chain, address):
    if isinstance(chain, DevEvm):
        token = from_hex(chain.settings.assets[1].address)
        chain.minter.transact(ContractCall(token, calldata("behave(address,uint256)", address, 0)))
        return
    ledger, issuer = chain.ledger, ISSUER.pubkey()
    keys = USDC.account(Pubkey.from_string(address)), USDC.mint, issuer
    accounts = [AccountMeta(key, is_signer=key == issuer, is_writable=True) for key in keys]
    steps = [Instruction(TOKEN_PROGRAM, FREEZE_ACCOUNT, accounts)]
    recent = ledger.blockhash(ledger.slot())
    ledger.send(Transaction.new_signed_with_payer(steps, issuer, [ISSUER], recent))
