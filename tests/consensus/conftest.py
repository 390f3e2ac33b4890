"""Replicas that share a process share the work of checking signatures and decoding blocks."""

from functools import lru_cache

import pytest

from outcry.consensus import decode_block, restart_plan
from outcry.consensus.replica import marking, replica, state
from outcry.primitives import ed25519

SIGNATURES_ITEMS_MAX = 1 << 14
BLOCKS_ITEMS_MAX = 1 << 10


@pytest.fixture(autouse=True, scope="module")
def _libsodium_sees_a_good_signature_once():
    with pytest.MonkeyPatch.context() as patch:
        opened = lru_cache(SIGNATURES_ITEMS_MAX)(ed25519.crypto_sign_open)
        patch.setattr(ed25519, "crypto_sign_open", opened)
        yield


@pytest.fixture(autouse=True, scope="module")
def _a_good_block_is_decoded_once():
    decoded = lru_cache(BLOCKS_ITEMS_MAX)(decode_block)
    with pytest.MonkeyPatch.context() as patch:
        for module in marking, replica, restart_plan, state:
            patch.setattr(module, "decode_block", decoded)
        yield
