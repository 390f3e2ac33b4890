"""Selects a node's signer from its configuration: the keystore's key, or a remote signer.

with signed_by(config, load_keys(path, passphrase)) as keys:
    keys.signing()                # the keystore's own key, or the signer that [signer] names
"""

from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import replace

from outcry.node.config import Config, split_listen
from outcry.node.genesis.document import load_genesis
from outcry.node.keys import NodeKeys
from outcry.node.signing.channel import read_secret
from outcry.node.signing.faults import SignerUnusable
from outcry.node.signing.remote import RemoteSigner


def signer_of(config: Config, keys: NodeKeys) -> RemoteSigner | None:
    """The signer of the consensus key, not connected yet; None if the keystore has the key.

    Errors: `SignerUnusable`, `GenesisInvalid`.
    """
    keystore = config.path(config.node.keystore)
    if not config.signer.address:
        if not keys.consensus:
            raise SignerUnusable(
                f"{keystore} has no consensus secret, and node.toml names no signer; set address "
                "and secret under [signer]"
            )
        return None
    if keys.consensus:
        raise SignerUnusable(
            f"node.toml names a signer, but {keystore} still holds the consensus secret; move it "
            "to the signer with: outcry signer split"
        )
    network = load_genesis(config.path(config.node.genesis)).network_id()
    secret = read_secret(config.path(config.signer.secret))
    return RemoteSigner(keys.signing().public, network, split_listen(config.signer.address), secret)


def paid_by(config: Config, keys: NodeKeys) -> NodeKeys:
    """`keys` with the address whose key a Web3Signer has, if the configuration names one.

    Errors: `SignerUnusable` if nobody has a key that a validator needs.
    """
    if config.evm.signer:
        return replace(keys, evm_account=config.evm.account)
    if not keys.evm:
        raise SignerUnusable(
            f"{config.path(config.node.keystore)} has no EVM key, and node.toml names no "
            "Web3Signer; set signer and address under [evm]"
        )
    return keys


@contextmanager
def signed_by(config: Config, keys: NodeKeys) -> Iterator[NodeKeys]:
    """`keys` with their signer, connected until the end; it may come later.

    Errors: `SignerUnusable`, `GenesisInvalid`.
    """
    signer = signer_of(config, keys)
    keys = paid_by(config, keys)
    if signer is None:
        yield keys
        return
    with signer:
        yield replace(keys, signer=signer)
