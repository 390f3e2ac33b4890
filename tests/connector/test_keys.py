"""How the connector stores its secrets, and for whom they act."""

import base64
import json

import pytest

from outcry.client import Scope
from outcry.connector.credentials import Credentials
from outcry.connector.faults import ConnectorKeyInvalid
from outcry.connector.keys import StoredKey, check_key
from outcry.primitives.keystore import WrongPassphrase
from tests.connector.bot import profile_in

NETWORK = bytes(32)


def readable_secrets(folder, key, credentials):
    """Those of the secrets that some file in this folder shows in any usual encoding."""
    stored = b"".join(path.read_bytes() for path in folder.rglob("*") if path.is_file())
    secrets = key.secret, credentials.secret.encode()
    spellings = [way for one in secrets for way in (one, one.hex().encode(), base64.b64encode(one))]
    return [spelling for spelling in spellings if spelling in stored]


@pytest.mark.long
async def test_no_secret_is_stored_in_the_clear(profile, owner, tmp_path):
    assert readable_secrets(profile.store.path(), profile.key(), profile.credentials()) == []
    assert profile_in(tmp_path, owner.network).key() == profile.key()
    with pytest.raises(WrongPassphrase):
        profile_in(tmp_path, owner.network, "guess").key()


@pytest.mark.long
def test_the_plain_records_of_an_earlier_release_are_encrypted(tmp_path):
    key, credentials = StoredKey(b"a" * 20, b"s" * 32), Credentials("12" * 32, "34" * 32)
    folder = tmp_path / "wallet.json.connector" / "0000000000000000-0"
    folder.mkdir(parents=True)
    plain = {name: base64.b64encode(getattr(key, name)).decode() for name in ("account", "secret")}
    for _ in "at first", "after a kill that left the plain files":
        (folder / "key.json").write_text(json.dumps(plain))
        (folder / "credentials.json").write_text(
            json.dumps({"api_key": credentials.api_key, "secret": credentials.secret})
        )
        profile = profile_in(tmp_path, NETWORK)
        assert (profile.key(), profile.credentials()) == (key, credentials)
        assert readable_secrets(tmp_path, key, credentials) == []


@pytest.mark.long
async def test_credentials_never_pass_to_the_account_of_another_wallet(profile, owner, maker):
    first = profile.credentials()
    await profile.authorize(owner, 120)
    assert profile.credentials() == first
    assert (await profile.authorize(maker, 120)).account == maker.address
    assert not profile.credentials().has_key(first.api_key)


@pytest.mark.long
async def test_the_key_of_a_subaccount_serves_no_other_account(owner, maker):
    await owner.confirm(await owner.transfer("USD", 10, to=1))
    first, key = owner.subaccount(1), maker.wallet.trading.public
    await first.confirm(await first.authorize(Scope.TRADE, key=key, broker=maker.address))
    assert (await check_key(maker.acting_for(first.address), print)).subaccount == 1
    with pytest.raises(ConnectorKeyInvalid):
        await check_key(maker.acting_for(owner.address), print)
