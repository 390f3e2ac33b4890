"""EVM transactions are signed, recorded, sent and replaced only by way of `evm.sending`."""

import re

import pytest

from tests.test_tidy import PACKAGE, PRODUCT

pytestmark = pytest.mark.lint

BROADCAST = re.compile(
    r"""\w\(\s*([\w.]+,\s*)?([\w.]*\bSEND|"eth_sendRawTransaction")[,)]|\.send_raw_tr"""
)
SIGNING = re.compile(r"\.sign_transaction\(")
FEE_BUMP = re.compile(r"\bREPLACEMENT_PERCENT\b")


def uses(pattern):
    """One path for each match in the product."""
    texts = {path.as_posix(): (PACKAGE / path).read_text() for path in PRODUCT}
    return sorted(path for path, text in texts.items() for _ in pattern.finditer(text))


def test_only_the_broadcast_steps_of_the_sequence_send_transactions():
    assert uses(BROADCAST) == [
        "client/evm/sending.py",
        "devnet/outside/chain.py",  # sets up a development chain
        "features/crosschain/client/chains/evm_endpoints.py",
        "routing/execution/outbox.py",
        "settlement/sender.py",
    ], "send with evm.sending.Transaction"


def test_no_sender_signs_outside_the_sequence():
    assert uses(SIGNING) == [
        "client/wallet.py",  # the SDK's public method
        "devnet/outside/chain.py",
        "evm/sending.py",
        "settlement/embedded/faucet.py",  # a part of the development chain
    ], "pass the signer to evm.sending.Transaction"


def test_the_fee_of_a_replacement_is_computed_in_one_place():
    assert set(uses(FEE_BUMP)) == {"evm/sending.py"}


@pytest.mark.parametrize(
    ("pattern", "copy"),
    [
        (BROADCAST, "await rpc.call(\n    SEND, raw.hex()\n)"),
        (BROADCAST, 'ask(web3, "eth_sendRawTransaction", [raw], str)'),
        (BROADCAST, "web3.eth.send_raw_transaction(raw)"),
        (SIGNING, "raw = await signer.sign_transaction(fields)"),
        (FEE_BUMP, "fee * REPLACEMENT_PERCENT // 100"),
    ],
)
def test_a_copy_is_found(pattern, copy):
    assert pattern.search(copy)
