# pragma version 0.4.3
# pragma evm-version prague
"""
@title The vault, as its guard sees it
@license Apache-2.0
"""

import formats
import purse

interface Vault:
    def extend(number: uint256, seconds: uint256) -> uint256: nonpayable
    def drop(number: uint256, before: formats.Head): nonpayable
    def contents(number: uint256) -> bytes32: view
    def committed_at(number: uint256) -> uint256: view
    def payable_from(number: uint256) -> uint256: view
    def window_s() -> uint256: view
    def blocks_min() -> uint256: view
    def disputed() -> uint256: view
    def overpaid(token: uint256) -> uint256: view
    def withdrawal_roots(number: uint256) -> bytes32: view
    def claimed(number: uint256) -> uint256: view
    def token(id: uint256) -> purse.Token: view

vault: public(immutable(Vault))


@deploy
def __init__():
    vault = Vault(msg.sender)


@internal
@view
def check_caller():
    assert msg.sender == vault.address, "not the vault"
