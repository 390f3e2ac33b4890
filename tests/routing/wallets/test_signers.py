"""The outside signer, which here is anvil with its unlocked accounts."""

import pytest

from outcry.primitives.secp256k1 import checksum_address
from outcry.routing.intent import Intent
from outcry.routing.settings import WalletSettings
from outcry.routing.wallets.faults import NotSignedOutside, SignedOtherwise
from outcry.routing.wallets.signers import LocalSigner, OutsideSigner
from outcry.settlement import dev_key
from tests.providers import Manners, Silence, Told, provider

pytestmark = pytest.mark.extras("anvil")

DEVICE = LocalSigner(dev_key(3))
OTHER = checksum_address(LocalSigner(dev_key(4)).address)
FIELDS = {"type": 2, "chainId": 31_337, "nonce": 5, "to": OTHER, "data": "0x01", "value": 0}
FIELDS |= {"gas": 50_000, "maxFeePerGas": 10**9, "maxPriorityFeePerGas": 1}
FIELDS["accessList"] = [{"address": OTHER, "storageKeys": ["0x" + "01" * 32]}]
TYPED = {
    "types": {
        "EIP712Domain": [{"name": "chainId", "type": "uint256"}],
        "Order": [{"name": "amount", "type": "uint256"}, {"name": "data", "type": "bytes"}],
    },
    "primaryType": "Order",
    "domain": {"chainId": 31_337},
    "message": {"amount": 2**200 + 1, "data": b"\x01"},
}


def signing_program(world, answer):
    manners = Manners()
    manners.answer = answer
    return provider(world.url, manners)


async def test_an_outside_signer_swaps_from_its_own_address(world):
    world.fund(DEVICE.address, USD=100)
    wallets = WalletSettings(signer=world.url, signer_address=checksum_address(DEVICE.address))
    async with world.routing(wallets=wallets) as routing:
        swap = await routing.swap(await routing.quote(Intent(100, "USD", "ETH")))
    assert world.balance(DEVICE.address, "ETH") == swap.bought > 0


async def test_clefs_names_and_answers_give_the_same_signatures(world):
    def clef(chain, method, params):
        if method == "account_signTransaction":
            return {"raw": chain("eth_signTransaction", *params), "tx": {}}
        if method == "account_signTypedData":
            return chain("eth_signTypedData_v4", *params)
        raise Told(-32601, "the method does not exist")

    with signing_program(world, clef) as url:
        for signer in OutsideSigner(url, DEVICE.address), OutsideSigner(world.url, DEVICE.address):
            assert await signer.sign_transaction(FIELDS) == await DEVICE.sign_transaction(FIELDS)
            assert await signer.sign_typed(TYPED) == await DEVICE.sign_typed(TYPED)


async def test_whatever_a_signer_changes_is_refused(world):
    changes = [{"from": OTHER}, {"value": "0x1"}, {"nonce": "0x6"}, {"data": "0x02"}]
    garbage = [None, "0x", "zz", "0x02c0", "0x02c3c0c0c0", "0x0283010203"]

    def changing(chain, method, params):
        if method != "eth_signTransaction":
            return chain(method, params[0], params[1] | {"domain": {"chainId": 1}})
        return chain(method, params[0] | changes.pop()) if changes else garbage.pop()

    with signing_program(world, changing) as url:
        signer = OutsideSigner(url, DEVICE.address)
        while garbage:
            with pytest.raises(SignedOtherwise):
                await signer.sign_transaction(FIELDS)
        with pytest.raises(SignedOtherwise):
            await signer.sign_typed(TYPED)


@pytest.mark.parametrize("refusal", [Told(4001, "User rejected"), Silence()])
async def test_a_signer_that_does_not_sign_is_asked_once(world, refusal):
    asked = []

    def refusing(_chain, method, _params):
        asked.append(method)
        raise refusal

    with signing_program(world, refusing) as url, pytest.raises(NotSignedOutside):
        await OutsideSigner(url, DEVICE.address).sign_transaction(FIELDS)
    assert asked == ["eth_signTransaction"]


@pytest.mark.parametrize(
    ("refusal", "advice"),
    [
        (Told(-32601, "the method does not exist"), "signs without sending"),
        (Told(-32000, "validation failed: Transaction contains data, but the ABI"), "--advanced"),
    ],
)
async def test_a_signer_that_never_asks_its_owner_gets_its_own_advice(world, refusal, advice):
    def refusing(*_):
        raise refusal

    with signing_program(world, refusing) as url, pytest.raises(NotSignedOutside) as caught:
        await OutsideSigner(url, DEVICE.address).sign_transaction(FIELDS)
    assert advice in caught.value.told()[1]
