"""Transactions whose key is at a Web3Signer."""

import pytest
from eth_account import Account
from hypothesis import given
from hypothesis import strategies as st

from outcry.primitives.secp256k1 import EvmKey, checksum_address
from outcry.settlement import Chain, Web3Signer, dev_key
from outcry.settlement import web3signer as module
from outcry.settlement.faults import TransactionRefused
from outcry.settlement.signing import LocalKey, signed
from tests.settlement.house_signer import House, serving

SECRET = dev_key(5)
ADDRESS = EvmKey(SECRET).address
WEI = st.integers(0, 2**96)


@pytest.fixture
def house():
    return House(dev_key(6), SECRET)


@pytest.fixture
def url(house):
    with serving(house) as found:
        yield found


@given(
    nonce=st.integers(0, 2**64 - 2),
    wei=st.tuples(WEI, WEI, WEI),
    gas=st.integers(21_000, 2**32),
    to=st.none() | st.binary(min_size=20, max_size=20),
    data=st.binary(max_size=300),
    chain_id=st.integers(1, 2**53),
)
def test_a_transaction_has_the_bytes_that_every_wallet_gives_it(
    nonce, wei, gas, to, data, chain_id
):
    value, tip, fee = wei
    fields = {
        "nonce": nonce,
        "value": value,
        "maxPriorityFeePerGas": tip,
        "maxFeePerGas": fee,
        "gas": gas,
        "data": "0x" + data.hex(),
    }
    if to is not None:
        fields["to"] = checksum_address(to)
    theirs = Account.sign_transaction({**fields, "type": 2, "chainId": chain_id}, SECRET)
    assert signed(fields, chain_id, LocalKey(SECRET)) == theirs.raw_transaction


async def test_what_the_signer_signed_is_mined(evm, shared, house, url):
    chain = Chain([evm.url], shared.deployment, key=Web3Signer(url, ADDRESS))
    try:
        assert chain.address == ADDRESS
        receipt = await chain.approve(0, 5)
        assert receipt.block > 0
    finally:
        chain.close()
    assert [method for method, _ in house.asked] == ["GET", "POST"]


def refused(url, address=ADDRESS):
    with pytest.raises(TransactionRefused) as caught:
        Web3Signer(url, address).sign_data(b"data")
    return str(caught.value)


def test_a_signer_without_the_key_is_no_use(url):
    assert "no key of" in refused(url, address=b"a" * 20)
    with pytest.raises(TransactionRefused):
        Web3Signer(url, b"a" * 20).check()


@pytest.mark.parametrize(
    ("twist", "told"),
    [
        (lambda _, text: (500, text), "answers 500"),
        (lambda *_: (200, "nonsense"), "no public keys"),
        (lambda status, text: (status, "?" if text.startswith("0x") else text), "not a signature"),
        (
            lambda status, text: (status, "0x" + "11" * 65 if text.startswith("0x") else text),
            "did not sign with the key",
        ),
        (lambda status, _: (status, "x" * 2_000), "too long"),
    ],
)
def test_what_a_signer_answers_is_checked(house, url, monkeypatch, twist, told):
    monkeypatch.setattr(module, "ANSWER_BYTES_MAX", 1_000)
    house.twist = twist
    assert told in refused(url)


def test_a_signer_that_has_gone_is_told_of(house):
    with serving(house) as url:
        signer = Web3Signer(url, ADDRESS)
        signer.check()
        house.twist = lambda *_: (503, "")
        with pytest.raises(TransactionRefused, match="answers 503"):
            signer.sign_data(b"data")
