"""The services that a network depends on: an EVM chain, and exchanges under their real names."""

import shlex
import threading
import time
from collections.abc import Container, Iterator, Mapping
from contextlib import contextmanager, suppress
from itertools import chain
from typing import Any
from urllib.parse import urlsplit

import httpx

from outcry.features.perpetuals.service.oracle.exchanges import EXCHANGES
from outcry.primitives.evm.calldata import calldata, types_in
from outcry.settlement import Exits
from outcry.settlement.anvil import BLOCK_GAS_LIMIT, find_anvil
from outcry.settlement.exits import EXIT
from outcry.settlement.reading import decoded
from outcry.settlement.rollups import LAST_ROLLUP, VaultRollup
from tests.node.oracle.ticker_server import TickerServer
from tests.providers import provider
from tests.rehearsal.checks import WAIT_S_MAX, require, wait_for
from tests.rehearsal.excerpts import ROOT
from tests.rehearsal.internet import Internet, start_nginx
from tests.settlement.manners import Ordinary

CALL_GAS = 6_000_000
CALL_PRICE_WEI = 10**9
LOST_AFTER_BLOCKS = 3
STRANGER_TOKENS = 10**9
CHAIN_ID = 1  # Ethereum's, so that nothing treats it as a development chain
SLOTS_PER_EPOCH = 6  # nodes wait two epochs for finality; shortened as the network's epochs are
CHAIN_DOMAIN = "rpc.example.org"
CHAIN_URL = f"https://{CHAIN_DOMAIN}"
_ANVIL_URL = "http://127.0.0.1:8545"
_MINT, _MINTER, _BALANCE_OF, _DECIMALS = "0x40c10f19", "0x07546172", "0x70a08231", "0x313ce567"


class Chain:
    """anvil with timed blocks and late finality, behind TLS and a provider's limits."""

    def __init__(self, internet: Internet, block_s: float) -> None:
        self._host = host = internet.public_host("chain")
        self._http = httpx.Client(timeout=WAIT_S_MAX, trust_env=False)
        self._asking = threading.Lock()  # a shared client can close another thread's connection
        self._minting = threading.Lock()
        self._mining = threading.Lock()
        host.start(
            "anvil",
            f"{shlex.quote(str(find_anvil(ROOT)))} --silent --hardfork=prague "
            f"--chain-id={CHAIN_ID} --gas-limit={BLOCK_GAS_LIMIT} --no-mining "
            f"--slots-in-an-epoch={SLOTS_PER_EPOCH}",
        )
        internet.register(host, CHAIN_DOMAIN)
        self._provider = provider(_ANVIL_URL, Ordinary())
        with host.network():  # its threads inherit the namespace, and serve until this process ends
            limited_url = self._provider.__enter__()
        start_nginx(host, _site(CHAIN_DOMAIN, limited_url))
        wait_for("anvil to answer", self._answers)
        threading.Thread(target=self._keep_mining, args=(block_s,), daemon=True).start()

    def _keep_mining(self, block_s: float) -> None:
        """anvil's own timer cannot be set to a fraction of a second again after an outage."""
        while True:
            time.sleep(block_s - time.monotonic() % block_s)
            with self._mining:
                self._ask("evm_mine")

    @contextmanager
    def outage(self) -> Iterator[None]:
        """Make no timed blocks meanwhile. The endpoint still answers."""
        with self._mining:
            yield

    def snapshot(self) -> str:
        return self._ask("evm_snapshot")

    def revert(self, snapshot: str) -> None:
        """Return to a snapshot during an `outage`. This uses it up, and all later ones."""
        self._ask("anvil_dropAllTransactions")
        require(self._ask("evm_revert", snapshot), f"anvil has lost the snapshot {snapshot}")

    def give_coins(self, owner: str, coins: int) -> None:
        self._ask("anvil_setBalance", owner, hex(coins * 10**18))

    def give_tokens(self, token: str, owner: str, amount: int) -> None:
        """Mint a test token as its deployer."""
        minter = f"0x{self._read(token, _MINTER):040x}"
        data = f"{_MINT}{int(owner, 16):064x}{amount * 10 ** self._read(token, _DECIMALS):064x}"
        self._ask("anvil_impersonateAccount", minter)
        with self._minting:  # or two transactions could get the same nonce
            self._ask("eth_sendTransaction", {"from": minter, "to": token, "data": data})
        wait_for(f"the tokens of {owner}", lambda: self.balance(token, owner) >= amount)

    def balance(self, token: str, owner: str) -> float:
        if not int(token, 16):  # the chain's coin
            return int(self._ask("eth_getBalance", owner, "latest"), 16) / 10**18
        units = self._read(token, f"{_BALANCE_OF}{int(owner, 16):064x}")
        return units / 10 ** self._read(token, _DECIMALS)

    def has_code(self, address: str) -> bool:
        return self._ask("eth_getCode", address, "latest") != "0x"

    def view(self, contract: str, function: str, *arguments: object) -> Any:
        """Call a function such as `balanceOf(address)(uint256)`; several values are a tuple."""
        end = function.index(")") + 1
        question = {"to": contract, "data": "0x" + calldata(function[:end], *arguments).hex()}
        values = decoded(types_in(function[end:]), self._ask("eth_call", question, "latest"))
        return values if len(values) > 1 else values[0]

    def refusal(self, contract: str, call: bytes) -> str:
        """Return why a contract would refuse the stranger's call; empty if it would not."""
        question = {"from": self.stranger, "to": contract, "data": f"0x{call.hex()}"}
        error = self._post("eth_call", question, "latest").get("error")
        return error["message"] if error else ""

    def last_rollup(self, vault: str) -> VaultRollup:
        return VaultRollup(*self.view(vault, LAST_ROLLUP))

    def call_that_logged(self, contract: str, *topics: str) -> bytes:
        """Wait for a log with these topics, and return the data of its transaction."""
        wanted = {"address": contract, "topics": topics, "fromBlock": "0x0"}
        (log,) = wait_for(f"a log of {contract}", lambda: self._ask("eth_getLogs", wanted))
        transaction = self._ask("eth_getTransactionByHash", log["transactionHash"])
        return bytes.fromhex(transaction["input"][2:])

    def time_s(self) -> int:
        return int(self._ask("eth_getBlockByNumber", "latest", False)["timestamp"], 16)

    def pass_time(self, seconds: int, blocks: int) -> None:
        self._ask("evm_increaseTime", seconds)
        self._ask("anvil_mine", hex(blocks))

    def send(self, contract: str, *calls: bytes) -> None:
        """Call a contract as a stranger, and require that each call succeeds."""
        call = {"from": self.stranger, "to": contract, "gas": hex(CALL_GAS)}
        first = int(self._ask("eth_getTransactionCount", call["from"], "latest"), 16)

        def submit(nonce: int, attempt: int) -> str:
            data, price = f"0x{calls[nonce - first].hex()}", hex(CALL_PRICE_WEI * 2**attempt)
            return self._ask(
                "eth_sendTransaction", call | {"data": data, "nonce": hex(nonce), "gasPrice": price}
            )

        sent = {nonce: submit(nonce, 0) for nonce in range(first, first + len(calls))}
        for nonce, transaction in sent.items():
            # anvil can lose transactions that arrive while it mines.
            attempts = chain([transaction], (submit(nonce, attempt) for attempt in (1, 2, 3)))
            receipt = next(filter(None, map(self._mine, attempts)), {})
            require(receipt.get("status") == "0x1", f"{contract} has refused {transaction}")

    def _mine(self, transaction: str) -> Any:
        """Mine until a transaction has a receipt; None if several blocks have left it out."""
        for _ in range(LOST_AFTER_BLOCKS):
            if receipt := self._ask("eth_getTransactionReceipt", transaction):
                return receipt
            self._ask("evm_mine")
        return self._ask("eth_getTransactionReceipt", transaction)

    def deposit(self, vault: str, token: str, units: Mapping[bytes, int]) -> None:
        """Deposit units of the vault's first `token` for each account, as a stranger."""
        self.give_tokens(token, self.stranger, STRANGER_TOKENS)
        self.send(token, calldata("approve(address,uint256)", vault, 2**255))
        function = "deposit(uint256,uint256,address)"
        self.send(vault, *(calldata(function, 0, units[account], account) for account in units))

    @property
    def stranger(self) -> str:
        return self._ask("eth_accounts")[0]

    @contextmanager
    def exits(self, vault: str, owner: str | None = None) -> Iterator[Exits]:
        """Read all of a vault's logs, without a provider's limits."""
        payee = None if owner is None else bytes.fromhex(owner[2:])
        with self._host.network(), Exits([_ANVIL_URL], bytes.fromhex(vault[2:]), payee) as exits:
            list(exits.follow())
            yield exits

    def pay_accounts(self, vault: str, but: Container[str]) -> set[str]:
        """Have a stopped vault pay the balances of all other owners, and return all owners."""
        with self.exits(vault) as exits:
            leaves = [exits.balances.leaf(index) for index in range(len(exits.balances))]
        calls = []
        for index, (owner, held) in enumerate(leaves):
            for token, units in enumerate(() if f"0x{owner.hex()}" in but else held):
                is_exited = "0x" + calldata("is_exited(uint256,uint256)", index, token).hex()
                if units and not self._read(vault, is_exited):
                    proof = exits.balances.proof(index)
                    calls.append(calldata(EXIT, index, owner, held, token, proof))
        self.send(vault, *calls)
        return {f"0x{owner.hex()}" for owner, _ in leaves}

    def number(self, tag: str) -> int:
        return int(self._ask("eth_getBlockByNumber", tag, False)["number"], 16)

    def _answers(self) -> bool:
        with suppress(httpx.ConnectError):
            return self._ask("eth_chainId") == hex(CHAIN_ID)
        return False

    def _read(self, contract: str, data: str) -> int:
        return int(self._ask("eth_call", {"to": contract, "data": data}, "latest"), 16)

    def _ask(self, method: str, *parameters: object) -> Any:
        answer = self._post(method, *parameters)
        require("error" not in answer, f"anvil refused {method}: {answer}")
        return answer["result"]

    def _post(self, method: str, *parameters: object) -> Any:
        request = {"jsonrpc": "2.0", "id": 1, "method": method, "params": parameters}
        with self._asking, self._host.network():
            return self._http.post(_ANVIL_URL, json=request).json()


def start_exchanges(internet: Internet) -> TickerServer:
    """Serve every default price source, with its rate limit for each client address."""
    host, server, sites = internet.public_host("exchanges"), TickerServer(), ""
    server.prices["USDC"] = "1"
    with host.network():
        server.__enter__()  # it serves until this process ends
    for name, exchange in EXCHANGES.items():
        domain = urlsplit(exchange.base_url).netloc
        internet.register(host, domain)
        sites += _site(domain, server.url(name, "$remote_addr") + "$request_uri")
    start_nginx(host, sites)
    return server


def _site(domain: str, upstream: str) -> str:
    return f"""server {{
        listen 443 ssl;
        server_name {domain};
        ssl_certificate /etc/letsencrypt/live/{domain}/fullchain.pem;
        ssl_certificate_key /etc/letsencrypt/live/{domain}/privkey.pem;
        location / {{ proxy_pass {upstream}; }}
    }}
    """
