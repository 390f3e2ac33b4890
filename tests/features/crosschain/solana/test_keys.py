from solders.keypair import Keypair

from outcry.client.wallet import SolanaKey
from outcry.primitives.secp256k1 import EvmKey


def test_a_wallets_address_on_solana_never_changes():
    key = SolanaKey(EvmKey(bytes([1]) * 32))
    assert key.address == "86bUBrAZLmEwTcxZ5kEKNW3DTv7PxVWpQMw3UTrNgWSJ"
    assert str(Keypair.from_base58_string(key.export()).pubkey()) == key.address
