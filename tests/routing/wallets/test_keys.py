"""The keys that follow from a recovery phrase."""

import pytest
from coincurve import PrivateKey

from outcry.routing.wallets.keys import DerivedKeys, StealthSigner

# What generateStealthAddress and computeStealthKey of @scopelift/stealth-address-sdk 0.2.2 return
# for a spending, a viewing and an ephemeral key that each repeat one byte.
VECTORS = {
    "112233": (
        "d8606ed2ecdb71fdcb8cca8fa1925ff84238f2a9",
        "023c72addb4fdf09af94f0c94d7fe92a386a7e70cf8a1d85916386bb2535c7b1b1",
        "20",
        "32074def70f9689560d0eb1b86aa895b735ed5852c9ce187ff0dcd968e8a19d3",
    ),
    "fe01c4": (  # the sum exceeds the curve's order
        "2d711c0de747bf2a5982f1efebb54a4cd010d440",
        "037a17543cded88b4dab3cd68a553a17426001efdd25e0f37ea28a340e7aec38d5",
        "52",
        "514f5de218ebc433ac5fdfd33f0ce87d7805ba80fd9f245d1ead1d7b301c053c",
    ),
}
SECRET = bytes(range(32))


@pytest.mark.parametrize("keys", VECTORS)
def test_stealth_addresses_are_those_of_scopelifts_sdk(keys):
    made = StealthSigner(*(PrivateKey(bytes([byte]) * 32) for byte in bytes.fromhex(keys)))
    parts = made.address, made.ephemeral, made.view_tag, made.key.secret
    assert tuple(part.hex() for part in parts) == VECTORS[keys]


def test_the_addresses_of_a_phrase_never_change():
    keys = DerivedKeys(SECRET, 1)
    assert keys.rotating(7).address.hex() == "0ce512cbf277e1d845bea7099afe597bc8dfbf52"
    assert keys.stealth(7).address.hex() == "beab72908f57ddd2187d3e31327f8b70baabbc1e"


def test_no_stealth_address_appears_on_two_chains():
    assert DerivedKeys(SECRET, 1).stealth(0).address != DerivedKeys(SECRET, 56).stealth(0).address
