"""A node behind a private certificate authority is trusted by whoever names that authority."""

from datetime import UTC, datetime, timedelta
from ipaddress import ip_address

import pytest
import trio
from cryptography import x509
from cryptography.hazmat.primitives import hashes
from cryptography.hazmat.primitives.asymmetric import ec
from cryptography.hazmat.primitives.serialization import Encoding, NoEncryption, PrivateFormat
from cryptography.x509.oid import NameOID

from outcry.client import NodeUnreachable, Viewer
from outcry.client.evm.rpc import Rpc
from outcry.client.local_faults import AuthoritiesUnreadable
from tests.client.nobody import NOBODY
from tests.client.test_stream import collect, frame


def certify(name, key, issuer, issuer_key, *extensions):
    """A certificate for a day, with the key identifiers that Python 3.13 requires."""
    now = datetime.now(UTC)
    signer = x509.AuthorityKeyIdentifier.from_issuer_public_key(issuer_key.public_key())
    builder = (
        x509.CertificateBuilder()
        .subject_name(name)
        .issuer_name(issuer)
        .public_key(key.public_key())
        .serial_number(x509.random_serial_number())
        .not_valid_before(now - timedelta(hours=1))
        .not_valid_after(now + timedelta(days=1))
        .add_extension(x509.SubjectKeyIdentifier.from_public_key(key.public_key()), critical=False)
        .add_extension(signer, critical=False)
    )
    for extension in extensions:
        builder = builder.add_extension(extension, critical=True)
    return builder.sign(issuer_key, hashes.SHA256())


@pytest.fixture
def made(tmp_path):
    """The file of an authority, and that of a key with its certificate for 127.0.0.1."""
    keys = [ec.generate_private_key(ec.SECP256R1()) for _ in range(2)]
    names = [
        x509.Name([x509.NameAttribute(NameOID.COMMON_NAME, name)]) for name in ("ours", "node")
    ]
    usage = x509.KeyUsage(
        *[False] * 5, key_cert_sign=True, crl_sign=True, encipher_only=False, decipher_only=False
    )
    root = certify(names[0], keys[0], names[0], keys[0], x509.BasicConstraints(True, None), usage)
    where = x509.SubjectAlternativeName([x509.IPAddress(ip_address("127.0.0.1"))])
    leaf = certify(names[1], keys[1], names[0], keys[0], where)
    secret = keys[1].private_bytes(Encoding.PEM, PrivateFormat.PKCS8, NoEncryption())
    authority, node = tmp_path / "authority.pem", tmp_path / "node.pem"
    authority.write_bytes(root.public_bytes(Encoding.PEM))
    node.write_bytes(secret + leaf.public_bytes(Encoding.PEM))
    return authority, node


@pytest.fixture(autouse=True)
def _environment(monkeypatch):
    """Proxies that are away, and no authorities."""
    for name in ("SSL_CERT_FILE", "SSL_CERT_DIR", "NO_PROXY", "no_proxy"):
        monkeypatch.delenv(name, raising=False)
    for name in ("HTTP_PROXY", "HTTPS_PROXY", "ALL_PROXY"):
        monkeypatch.setenv(name, NOBODY)


@pytest.mark.parametrize("variable", ["SSL_CERT_FILE", "SSL_CERT_DIR"])
async def test_a_named_authority_is_trusted_without_a_proxy(
    serve_node, made, monkeypatch, variable
):
    authority, certificate = made
    node = await serve_node(certificate)
    assert node.url.startswith("https://")
    if variable == "SSL_CERT_DIR":
        await trio.run_process(["openssl", "rehash", str(authority.parent)])
    is_file = variable == "SSL_CERT_FILE"
    monkeypatch.setenv(variable, str(authority if is_file else authority.parent))
    node.streams = [[frame("snapshot", 4, {"a": 1}), "wait"]]
    (update,) = await collect(node.url, 1)
    assert update.data == {"a": 1}


async def test_other_authorities_are_not_trusted(serve_node, made):
    node = await serve_node(made[1])
    with pytest.raises(NodeUnreachable, match="certificate is not trusted"):
        async with Viewer.connect(node.url):
            pass


async def test_a_file_without_authorities_is_said_to_be_none(monkeypatch, tmp_path):
    empty = tmp_path / "empty.pem"
    empty.write_text("")
    for path in (empty, tmp_path / "missing.pem"):
        monkeypatch.setenv("SSL_CERT_FILE", str(path))
        with pytest.raises(AuthoritiesUnreadable, match=path.name):
            Rpc([NOBODY.replace("http", "https", 1)], 1)
