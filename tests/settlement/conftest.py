"""A real embedded chain, one for all tests of the room, and benches of contracts on it."""

import json
import os
import subprocess
import sys
import threading
import time
from collections.abc import Callable, Iterator, Sequence
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass, field
from functools import cache
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any

import httpx
import msgspec
import pytest
from hexbytes import HexBytes
from web3.exceptions import ContractLogicError
from web3.types import RPCEndpoint

from outcry.devnet.processes import reserve_port
from outcry.primitives import bls
from outcry.primitives.evm import anchors
from outcry.primitives.evm.gas import EXECUTION_GAS_MAX
from outcry.primitives.secp256k1 import checksum_address
from outcry.settlement import Deployer, Deployment, RollupStatement, TokenPlan, artifacts, dev_key
from outcry.settlement.artifacts import Artifact
from outcry.settlement.compile import compile_contract
from outcry.settlement.endpoints import Endpoints
from outcry.settlement.evm import local_chain
from outcry.settlement.faults import TransactionReverted
from outcry.settlement.sender import Receipt, Sender, Sent, reason_of
from tests.providers import Manners, provider
from tests.settlement.forks.ethereumjs import ethereumjs

Twist = Callable[[dict[str, Any], Callable[[bytes], bytes]], bytes | None]
CHAIN_ID = 31_337
START_DEADLINE_S = 60.0
REQUEST_DEADLINE_S = 60.0
PLANTED = "OUTCRY_PLANTED_VAULT"  # an artifact with a mistake, see `planted`
ROOT = Path(__file__).parents[2]
USD = TokenPlan("USD", "Test dollar", 6, 100)
BTC = TokenPlan("BTC", "Test bitcoin", 18, 10**12)


@dataclass
class Evm:
    """An embedded chain; `start` gives it a process of its own."""

    state: Path
    port: int = 0
    process: subprocess.Popen[bytes] | None = None
    url: str = ""
    accounts: list[str] = field(default_factory=list)

    def start(self, *extra: str) -> None:
        """Start it and wait for its ready file."""
        ready = self.state.with_suffix(".ready")
        ready.unlink(missing_ok=True)
        command = [sys.executable, "-m", "outcry.settlement.evm", "--state", str(self.state)]
        command += ["--port", str(self.port), "--ready-file", str(ready), *extra]
        with self.state.with_suffix(".log").open("ab") as out:
            self.process = subprocess.Popen(command, cwd=ROOT, stdout=out, stderr=out)
        deadline = time.monotonic() + START_DEADLINE_S
        while not ready.exists():
            assert self.process.poll() is None, self.state.with_suffix(".log").read_text()
            assert time.monotonic() < deadline, "the chain did not start"
            time.sleep(0.02)
        found = msgspec.json.decode(ready.read_bytes())
        self.url, self.port, self.accounts = found["url"], found["port"], found["accounts"]

    def kill(self) -> None:
        """kill -9."""
        assert self.process is not None
        self.process.kill()
        self.process.wait()

    def stop(self) -> int:
        """SIGTERM; the exit code."""
        assert self.process is not None
        self.process.terminate()
        return self.process.wait(timeout=START_DEADLINE_S)


@pytest.fixture(scope="session", autouse=True)
def _planted() -> Iterator[None]:
    """Test another vault or pool, if there is one that must not pass."""
    if PLANTED not in os.environ:
        yield
        return
    odd = msgspec.json.decode(Path(os.environ[PLANTED]).read_bytes(), type=Artifact)
    real = artifacts.load
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(artifacts, "load", lambda name: odd if name == odd.contract else real(name))
        yield


@pytest.fixture(scope="session")
def evm(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Evm]:
    """The chain that most tests share."""
    with evm_here(tmp_path_factory) as chain:
        yield chain


@contextmanager
def evm_here(folders: pytest.TempPathFactory, rules: str | None = None) -> Iterator[Evm]:
    """A new chain in this process, or on EthereumJS for other `rules` than Prague's."""
    state = folders.mktemp("evm") / "state"
    with ethereumjs(rules) if rules else local_chain(state) as url:
        yield Evm(state, url=url)


@pytest.fixture
def own_evm(tmp_path: Path) -> Iterator[Evm]:
    """A chain of the test's own, to be killed and restarted."""
    chain = Evm(tmp_path / "state")
    chain.start()
    yield chain
    if chain.process is not None and chain.process.poll() is None:
        chain.kill()


class Relay:
    """An endpoint in front of a chain that a test can twist, cut and mend.

    `twist(call, forward)` gives the body of the answer: `forward(body)` asks the real chain;
    None closes the connection without an answer.
    """

    def __init__(self, upstream: str) -> None:
        self.upstream = upstream
        self.twist: Twist = lambda call, forward: forward(json.dumps(call).encode())
        self.asked: list[str] = []
        self.error_status = 200
        relay = self

        class Handler(BaseHTTPRequestHandler):
            protocol_version = "HTTP/1.1"
            disable_nagle_algorithm = True
            wbufsize = -1

            def do_POST(self) -> None:
                call = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
                relay.asked.append(call["method"])
                answer = relay.twist(call, relay._forward)
                if answer is None:
                    self.close_connection = True
                    return
                self.send_response(relay.error_status if b'"error"' in answer else 200)
                self.send_header("Content-Length", str(len(answer)))
                self.end_headers()
                self.wfile.write(answer)

            def log_message(self, *_: Any) -> None:
                pass

        self._server = ThreadingHTTPServer(("127.0.0.1", 0), Handler)
        self._server.daemon_threads = True
        self.url = f"http://127.0.0.1:{self._server.server_address[1]}"
        threading.Thread(target=self._server.serve_forever, args=(0.02,), daemon=True).start()

    def _forward(self, body: bytes) -> bytes:
        return httpx.post(self.upstream, content=body, timeout=30, trust_env=False).content

    def die(self) -> None:
        """Stop answering; connections are refused from now on."""
        self.twist = lambda call, forward: None  # noqa: ARG005
        self._server.shutdown()
        self._server.server_close()


@pytest.fixture
def make_relay(evm: Evm) -> Iterator[Callable[[], Relay]]:
    """A maker of endpoints in front of the shared chain, or another one."""
    made: list[Relay] = []

    def make(url: str = evm.url) -> Relay:
        made.append(Relay(url))
        return made[-1]

    yield make
    for relay in made:
        relay.die()


@pytest.fixture
def served(evm: Evm) -> Iterator[Callable[..., str]]:
    """A maker of endpoints with the manners of real ones before the shared chain; its address."""
    with ExitStack() as stack:

        def serve(*manners: Manners, url: str = evm.url) -> str:
            for one in manners:
                url = stack.enter_context(provider(url, one))
            return url

        yield serve


class Bench:
    """A vault with its signers' keys, and one account that owns tokens."""

    def __init__(
        self,
        url: str,
        powers: Sequence[int] = (1, 1, 1, 1),
        plans: Sequence[TokenPlan] = (USD, BTC),
        version: int = 2,
        **times: int,
    ) -> None:
        self.keys = [bls.AnchorKey(anchors.keccak(b"signer %d" % i)) for i in range(len(powers))]
        self.signers = [(key.public, power) for key, power in zip(self.keys, powers, strict=True)]
        with Deployer(url, dev_key(0)) as deployer:
            self.deployment: Deployment = deployer.deploy(
                self.signers, plans, version=version, **times
            )
        self.version = version
        self.connect(url)

    def connect(self, url: str) -> None:
        """Use this endpoint, whose chain has the deployment."""
        self.endpoints = Endpoints([url])
        self.web3 = self.endpoints.web3()
        self.sender = Sender(self.endpoints, dev_key(0), CHAIN_ID)
        self.vault = self._contract(artifacts.VAULTS[max(2, self.version)], self.deployment.vault)
        self.tokens = [self._contract("TestToken", t.address) for t in self.deployment.tokens]

    def _contract(self, name: str, address: str) -> Any:
        return self.web3.eth.contract(
            address=self.web3.to_checksum_address(address), abi=artifacts.load(name).abi
        )

    def ask(self, name: str, *arguments: Any) -> Any:
        """A view of the vault."""
        return self.vault.functions[name](*arguments).call()

    def refusal(self, name: str, *arguments: Any, contract: Any = None, wei: int = 0) -> str:
        """The reason with which a call is refused; it must be."""
        chosen = contract or self.vault
        question = {"to": chosen.address, "data": chosen.encode_abi(name, list(arguments))}
        question |= {"from": checksum_address(self.sender.address), "value": wei}
        with pytest.raises(ContractLogicError) as caught:
            self.web3.eth.call(question)
        return reason_of(caught.value)

    def send(self, name: str, *arguments: Any, contract: Any = None, wei: int = 0) -> Receipt:
        """A transaction, mined. An estimate of its gas would execute it twice more."""
        chosen = contract or self.vault
        data = bytes(HexBytes(chosen.encode_abi(name, list(arguments))))
        to = bytes.fromhex(chosen.address[2:])
        return self.mined(self.sender.submit(to, data, wei, EXECUTION_GAS_MAX))

    def mined(self, sent: Sent) -> Receipt:
        """The receipt, for which some chains take a moment."""
        deadline = time.monotonic() + START_DEADLINE_S
        while (receipt := self.sender.receipt(sent)) is None:
            assert time.monotonic() < deadline, "nobody mines"
            time.sleep(0.001)
        return receipt

    def create(self, artifact: Artifact, *arguments: Any) -> Any:
        """Deploy another contract."""
        contract = self.web3.eth.contract(abi=artifact.abi, bytecode=artifact.bytecode)
        data = bytes(HexBytes(contract.constructor(*arguments).data_in_transaction))
        receipt = self.mined(self.sender.submit(None, data))
        assert receipt.contract is not None
        return self.web3.eth.contract(
            address=self.web3.to_checksum_address(receipt.contract), abi=artifact.abi
        )

    def create_vault(self, artifact: Artifact, *arguments: Any) -> Any:
        """Deploy another vault, with its pool."""
        return self.create(artifact, *arguments, HexBytes(artifacts.load("Pool").bytecode))

    def advance(self, seconds: int) -> None:
        """Let the chain's time pass, up to a new block."""
        self.web3.provider.make_request(RPCEndpoint("evm_increaseTime"), [seconds])
        self.web3.provider.make_request(RPCEndpoint("evm_mine"), [])

    def fund(self, units: int = 10**9) -> None:
        """Give the sender tokens, and let the vault take them."""
        for token, plan in zip(self.tokens, self.deployment.tokens, strict=True):
            amount = units * plan.scale
            self.send("mint", checksum_address(self.sender.address), amount, contract=token)
            self.send("approve", self.vault.address, amount, contract=token)

    def statement(self, **changes: Any) -> RollupStatement:
        """The next rollup block that the vault accepts, apart from `changes`."""
        number, height, *_ = self.ask("last_rollup")
        count, accumulator, _ = self.ask("head")
        fields: dict[str, Any] = {
            "chain_id": CHAIN_ID,
            "vault": self.deployment.vault_bytes,
            "number": number + 1,
            "height": height + 10,
            "state_root": anchors.keccak(b"state"),
            "balance_root": anchors.keccak(b"balances"),
            "withdrawal_root": bytes(32),
            "entries": count,
            "accumulator": accumulator,
            "data_hash": anchors.data_hash([b""]),
            "signers_hash": anchors.signers_hash(self.signers),
        }
        return RollupStatement(**{**fields, **changes})

    def arguments(
        self,
        statement: RollupStatement,
        parts: Sequence[bytes] = (b"",),
        absent: Sequence[int] = (),
        **changes: Any,
    ) -> list[Any]:
        """What the vault's `commit` takes, signed by all but the `absent`, apart from `changes`."""
        present = [key for i, key in enumerate(self.keys) if i not in absent]
        signature = bls.aggregate([key.sign(statement.digest()) for key in present])
        arguments: dict[str, Any] = {
            "number": statement.number,
            "height": statement.height,
            "state_root": statement.state_root,
            "balance_root": statement.balance_root,
            "withdrawal_root": statement.withdrawal_root,
            "entries": statement.entries,
            "accumulator": statement.accumulator,
            "before": anchors.data_hash(parts[:-1]),
            "data": parts[-1],
            "signers_hash": statement.signers_hash,
            "signers": anchors.signers_table(self.signers),
            "absent": sum(1 << i for i in absent),
            "signature": bls.evm_signature(signature),
        }
        if statement.terms:
            arguments["terms"] = statement.terms
        return list({**arguments, **changes}.values())

    def publish(self, parts: Sequence[bytes]) -> None:
        """Put the parts into the logs that come before a rollup block's last one."""
        for count, part in enumerate(parts):
            self.send("publish", anchors.data_hash(parts[:count]), part)

    def commit(self, statement: RollupStatement) -> Receipt:
        """Commit with all signatures, and nothing published."""
        return self.send("commit", *self.arguments(statement))


@pytest.fixture(scope="session")
def make_bench(evm: Evm) -> Callable[..., Bench]:
    """A maker of fresh vaults on the shared chain."""

    def make(
        powers: Sequence[int] = (1, 1, 1, 1), plans: Sequence[TokenPlan] = (USD, BTC), **times: int
    ) -> Bench:
        return Bench(evm.url, powers, plans, **times)

    return make


@pytest.fixture(scope="module")
def shared(make_bench: Callable[..., Bench]) -> Bench:
    """One funded vault for tests that leave it as it was, or do not mind what others did."""
    made = make_bench()
    made.fund()
    return made


@pytest.fixture
def bench(make_bench: Callable[..., Bench], monkeypatch: pytest.MonkeyPatch) -> Bench:
    """A fresh vault of four equal signers, whose sender has tokens."""
    # The largest transactions take this process a second, and much longer beside clusters.
    monkeypatch.setattr("outcry.settlement.endpoints.ANSWER_TIMEOUT_S", REQUEST_DEADLINE_S)
    made = make_bench()
    made.fund()
    return made


@pytest.fixture(scope="session")
def odd_contract() -> Callable[[str], Artifact]:
    """Compiles one of the tests' own contracts."""
    return cache(lambda name: compile_contract(Path(__file__).parent / "contracts" / f"{name}.vy"))


@pytest.fixture(scope="session")
def vault_artifact() -> Artifact:
    """The vault, for deployments of odd kinds."""
    return artifacts.load("Vault")


@pytest.fixture
def refused_with() -> Callable[..., str]:
    """Runs something that a contract must refuse, and gives the reason."""

    def run(work: Callable[[], object]) -> str:
        with pytest.raises(TransactionReverted) as caught:
            work()
        return caught.value.reason

    return run


@pytest.fixture
def free_port() -> int:
    """A port of the loopback that nobody listens on."""
    return reserve_port()
