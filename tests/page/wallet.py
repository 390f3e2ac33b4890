"""A browser wallet of the tests' own: EIP-1193, announced by EIP-6963.

    wallet = funded(layout)          # a new account with money in the exchange
    install(page, wallet)            # before the page is opened
    page.goto(node)
    connect(page)

It signs typed data with MetaMask's library, and sends to the development network's chain. Like the
wallets that people use, it signs only for the chain that it is on, and has to be told of a chain
before it goes there.
"""

import fcntl
import json
import time
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from pathlib import Path
from typing import Any

import httpx
from eth_account import Account
from eth_account.messages import encode_defunct
from playwright.sync_api import Page, expect

from outcry.devnet.layout import Layout
from outcry.devnet.traders import fund
from outcry.node.genesis.document import load_genesis
from tests.page.wallets.packages import sign_as_metamask, start_signer

NAME = "Test Wallet"
ICON = "data:image/svg+xml,%3Csvg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 2 2'%3E%3Ccircle cx='1' cy='1' r='1' fill='teal'/%3E%3C/svg%3E"  # noqa: E501
FUNDS = {"USD": 100_000, "XOM": 100_000}  # whole tokens
WAIT_S = 60
MAINNET = 1
REFUSED, UNAUTHORIZED, DISCONNECTED, UNKNOWN_CHAIN = 4001, 4100, 4901, 4902
INVALID, INTERNAL = -32602, -32603
PROMPTS = {
    "eth_requestAccounts",
    "eth_sendTransaction",
    "eth_signTypedData_v4",
    "personal_sign",
    "wallet_addEthereumChain",
    "wallet_switchEthereumChain",
}


class WalletError(Exception):
    """An error object of EIP-1193."""

    def __init__(self, code: int, message: str) -> None:
        super().__init__(message)
        self.code = code


class BrowserWallet:
    """One key. `prompts` has what a person would have been asked, as (method, parameters).

    A method in `refusing` is refused once. One in `losing` is carried out once without an answer.
    Those in `failing` fail, as if the wallet's endpoint were away.
    """

    def __init__(self, layout: Layout, *, knows_chain: bool = True) -> None:
        state = layout.load()
        self.key = Account.create()
        self.chain_id = state.chain_id if knows_chain else MAINNET
        self.is_permitted = False
        self.prompts: list[tuple[str, list[Any]]] = []
        self.refusing: set[str] = set()
        self.losing: set[str] = set()
        self.failing: set[str] = set()
        self._evm, self._evm_chain_id = state.evm, state.chain_id
        self._known = {MAINNET, self.chain_id}
        self._bridge = "wallet"
        self._events: list[tuple[str, Any]] = []

    @property
    def address(self) -> str:
        return self.key.address

    @property
    def secret(self) -> str:
        """For the SDK: `Wallet.from_hex(wallet.secret)`."""
        return self.key.key.hex()

    def asked(self) -> list[str]:
        """The methods of the prompts since this was last called."""
        methods, self.prompts = [method for method, _ in self.prompts], []
        return methods

    def emit(self, page: Page, event: str, value: Any) -> None:
        """Tell the page of something that the wallet's user did."""
        tell = "([bridge, ...told]) => window[`${bridge}Provider`].emit(...told)"
        page.evaluate(tell, [self._bridge, event, value])

    def chain(self, method: str, *params: Any) -> Any:
        """Ask the development network's chain."""
        call = {"jsonrpc": "2.0", "id": 1, "method": method, "params": params}
        answer = httpx.post(self._evm, json=call, timeout=WAIT_S, trust_env=False).json()
        if "error" in answer:
            raise WalletError(answer["error"]["code"], answer["error"]["message"])
        return answer["result"]

    def answer(self, method: str, params: str) -> str:
        """What the browser's half gets for a request."""
        try:
            told = {"result": self._carry_out(method, json.loads(params))}
        except WalletError as error:
            told = {"error": {"code": error.code, "message": str(error)}}
        is_lost = method in self.losing
        self.losing.discard(method)
        events, self._events = self._events, []
        return json.dumps({**told, "events": events, "isLost": is_lost})

    def _carry_out(self, method: str, params: list[Any]) -> Any:
        if method in PROMPTS:
            self.prompts.append((method, params))
        if method in self.refusing:
            self.refusing.remove(method)
            raise WalletError(REFUSED, "User rejected the request.")
        if method in self.failing:
            raise WalletError(INTERNAL, "Internal JSON-RPC error.")
        own = {
            "eth_accounts": lambda: [self.address.lower()] if self.is_permitted else [],
            "eth_chainId": lambda: hex(self.chain_id),
            "eth_requestAccounts": self._permit,
            "eth_sendTransaction": self._send,
            "eth_signTypedData_v4": self._sign,
            "personal_sign": self._sign_text,
            "wallet_addEthereumChain": self._add_chain,
            "wallet_switchEthereumChain": self._switch_chain,
        }
        if method in own:
            return own[method](*params)
        self._check_chain(self._evm_chain_id)
        return self.chain(method, *params)

    def _permit(self) -> list[str]:
        self.is_permitted = True
        return [self.address.lower()]

    def _switch_chain(self, wanted: dict[str, Any]) -> None:
        if int(wanted["chainId"], 16) not in self._known:
            raise WalletError(UNKNOWN_CHAIN, "Unrecognized chain ID.")
        self.chain_id = int(wanted["chainId"], 16)
        self._events.append(("chainChanged", wanted["chainId"]))

    def _add_chain(self, wanted: dict[str, Any]) -> None:
        is_whole = wanted["chainName"] and wanted["nativeCurrency"]["decimals"] == 18
        if not is_whole or [url.rstrip("/") for url in wanted["rpcUrls"]] != [self._evm]:
            raise WalletError(INVALID, "This is not the development network's chain.")
        self._known.add(int(wanted["chainId"], 16))

    def _sign(self, signer: str, text: str) -> str:
        typed = json.loads(text)
        self._check_signer(signer)
        self._check_chain(int(typed["domain"]["chainId"]))
        return sign_as_metamask(self.secret, text)

    def _sign_text(self, message: str, signer: str) -> str:
        self._check_signer(signer)
        return self.key.sign_message(encode_defunct(hexstr=message)).signature.to_0x_hex()

    def _send(self, call: dict[str, Any]) -> str:
        self._check_signer(call["from"])
        self._check_chain(self._evm_chain_id)
        if "gas" in call:
            raise WalletError(INVALID, "The page has to leave the gas to the wallet.")
        return self.transact(call)

    def transact(self, call: dict[str, Any], **overrides: Any) -> str:
        """Send a transaction of the key itself; its hash."""
        call = call | {"from": self.key.address}
        fields = {
            "chainId": int(call.get("chainId", hex(self.chain_id)), 16),
            "nonce": int(self.chain("eth_getTransactionCount", self.key.address, "pending"), 16),
            "to": bytes.fromhex(call.get("to", "0x")[2:]),
            "data": call["data"],
            "value": int(call.get("value", "0x0"), 16),
            "gas": int(self.chain("eth_estimateGas", call), 16),
            "maxPriorityFeePerGas": 1,
            "maxFeePerGas": 2 * int(self.chain("eth_gasPrice"), 16),
        }
        signed = self.key.sign_transaction(fields | overrides).raw_transaction
        return self.chain("eth_sendRawTransaction", signed.to_0x_hex())

    def _check_signer(self, address: str) -> None:
        if not self.is_permitted or address.lower() != self.address.lower():
            raise WalletError(UNAUTHORIZED, "The account has not been authorized by the user.")

    def _check_chain(self, chain_id: int) -> None:
        if chain_id != self.chain_id:
            raise WalletError(DISCONNECTED, f"The wallet is on chain {self.chain_id}.")


def install(
    page: Page, wallet: BrowserWallet, *, name: str = NAME, icon: str = ICON, announced: bool = True
) -> None:
    """Put a wallet into a page that is not open yet; as `window.ethereum` unless `announced`."""
    start_signer()  # at the first signature, its start would count against the page's deadline
    wallet._bridge = f"wallet{wallet.address}"
    page.expose_function(wallet._bridge, wallet.answer)
    told = {"name": name, "icon": icon, "bridge": wallet._bridge, "isAnnounced": announced}
    source = Path(__file__).with_suffix(".js").read_text().rstrip().removesuffix(";")
    page.add_init_script(f"({source}\n)({json.dumps(told)})")


def connect(page: Page, name: str = NAME) -> None:
    """Click through the connection of a wallet whose account has money, until it can trade."""
    page.get_by_role("banner").get_by_role("button", name="Connect", exact=True).click()
    page.get_by_role("dialog").get_by_role("button", name=name).click()
    expect(page.get_by_role("dialog")).to_be_hidden(timeout=WAIT_S * 1_000)


def funded(layout: Layout, funds: Mapping[str, int] = FUNDS) -> BrowserWallet:
    """A new wallet whose account has so many whole tokens in the exchange, by their symbols."""
    return funded_many(layout, 1, funds)[0]


def funded_many(
    layout: Layout, count: int, funds: Mapping[str, int] = FUNDS
) -> list[BrowserWallet]:
    """Several such wallets, in hardly more time than one."""
    state, genesis = layout.load(), load_genesis(layout.genesis)
    wallets = [BrowserWallet(layout) for _ in range(count)]
    tokens = {
        token.symbol: (at, token.decimals) for at, token in enumerate(genesis.exchange.tokens)
    }
    with minter(layout):
        for symbol, amount in funds.items():
            token, decimals = tokens[symbol]
            deposits = [(bytes.fromhex(one.address[2:]), amount * 10**decimals) for one in wallets]
            fund(state.evm, genesis, token, deposits)
    deadline = time.monotonic() + WAIT_S
    while _held(state.nodes[0].api, wallets[-1].address) != set(funds):
        assert time.monotonic() < deadline, "the deposits were not credited"
        time.sleep(0.1)
    return wallets


@contextmanager
def minter(layout: Layout) -> Iterator[None]:
    """The turn to use the chain's first key, which tests in other processes use too."""
    with (layout.root / "minter.lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        yield


def _held(node: str, address: str) -> set[str]:
    """The symbols of the tokens that an account has."""
    answer = httpx.get(f"{node}/v1/accounts/{address}", timeout=WAIT_S, trust_env=False)
    return {one["symbol"] for one in answer.json().get("balances", []) if one["free"]}
