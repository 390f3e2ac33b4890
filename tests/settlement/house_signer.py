"""A server that answers as Web3Signer's documented execution-layer API does.

The real one is a Java program. Its answers here follow its OpenAPI document: `eth1/web3signer.yaml`
of release 23.11, and public keys and signatures have the form that its sources give them.
"""

import json
import threading
from contextlib import contextmanager
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import coincurve

from outcry.primitives.evm.anchors import keccak
from outcry.primitives.secp256k1 import EvmKey

SIGN = "/api/v1/eth1/sign/"


class House:
    """Keys by their public halves; `twist(status, text)` may change an answer."""

    def __init__(self, *secrets):
        self.keys = {"0x" + public(secret): EvmKey(secret) for secret in secrets}
        self.asked = []
        self.twist = lambda status, text: (status, text)

    def answer(self, method, path, body):
        self.asked.append((method, path))
        if (method, path) == ("GET", "/upcheck"):
            return 200, "OK"
        if (method, path) == ("GET", "/api/v1/eth1/publicKeys"):
            return 200, json.dumps(list(self.keys))
        if method != "POST" or not path.startswith(SIGN):
            return 404, ""
        name = path.removeprefix(SIGN).lower()
        key = self.keys.get(name if name.startswith("0x") else "0x" + name)
        if key is None:
            return 404, ""
        try:
            data = bytes.fromhex(json.loads(body)["data"].removeprefix("0x"))
        except (KeyError, ValueError):
            return 400, ""
        return 200, "0x" + key.sign(keccak(data)).hex()


def public(secret):
    """A public key as Web3Signer names it: both coordinates."""
    return coincurve.PrivateKey(secret).public_key.format(compressed=False)[1:].hex()


@contextmanager
def serving(house):
    """The URL of a signer on loopback."""

    class Handler(BaseHTTPRequestHandler):
        def do_GET(self):
            body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
            status, text = house.twist(*house.answer(self.command, self.path, body))
            self.send_response(status)
            self.send_header("Content-Type", "text/plain; charset=utf-8")
            self.send_header("Content-Length", str(len(text)))
            self.end_headers()
            self.wfile.write(text.encode())

        do_POST = do_GET  # noqa: N815 - the server's own name

        def log_message(self, *_words):
            pass

    with ThreadingHTTPServer(("127.0.0.1", 0), Handler) as server:
        thread = threading.Thread(target=server.serve_forever, args=(0.01,))
        thread.start()
        yield f"http://127.0.0.1:{server.server_address[1]}"
        server.shutdown()
        thread.join()
