"""Write the venues' deployments.json from the packages of `scripts/setup-extras venues`.

Addresses are the makers'. A code hash is that of what their creation code returns at that address.
"""

import json
import re
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from eth.constants import BLANK_ROOT_HASH
from eth.db.atomic import AtomicDB
from eth.vm.execution_context import ExecutionContext
from eth.vm.forks.shanghai.state import ShanghaiState
from eth.vm.message import Message
from eth_abi.abi import encode
from eth_utils.address import to_checksum_address
from eth_utils.crypto import keccak

ROOT = Path(__file__).resolve().parent.parent
PACKAGES = ROOT / ".extras" / "venues" / "node_modules"
TARGET = ROOT / "outcry" / "routing" / "venues" / "deployments.json"
UNISWAP = PACKAGES / "@uniswap"
UNISWAP_V3 = UNISWAP / "v3-core/artifacts/contracts/UniswapV3Factory.sol/UniswapV3Factory.json"
PANCAKESWAP = PACKAGES / "@pancakeswap"
BALANCER = PACKAGES / "@balancer-labs/v2-deployments/dist/tasks"

CHAINS = {  # the names at Uniswap, PancakeSwap, SushiSwap and Balancer; the coin; confirmations
    1: ("MAINNET", "ETHEREUM", "ETHEREUM", "mainnet", "ETH", 3),
    56: ("BNB", "BSC", "BSC", "bsc", "BNB", 10),
    8453: ("BASE", "BASE", "BASE", "base", "ETH", 5),
    42161: ("ARBITRUM_ONE", "ARBITRUM_ONE", "ARBITRUM", "arbitrum", "ETH", 20),
}
VIA = ("USDC", "USDT", "USDT0")
SYMBOLS = (*VIA, "DAI", "WETH", "WBNB", "WBTC", "cbBTC")
FACTORIES = {  # Balancer's task and contract
    "weighted-1": ("deprecated/20210418-weighted-pool", "WeightedPoolFactory"),
    "weighted-pairs": ("deprecated/20210418-weighted-pool", "WeightedPool2TokensFactory"),
    "weighted-2": ("deprecated/20220908-weighted-pool-v2", "WeightedPoolFactory"),
    "weighted-3": ("20230206-weighted-pool-v3", "WeightedPoolFactory"),
    "stable": ("deprecated/20220609-stable-pool-v2", "StablePoolFactory"),
}
PUSH32 = b"\x7f"


def load(path: Path) -> Any:
    return json.loads(path.read_bytes())


def created(artifact: Any, address: str, arguments: list[str], time_s: int) -> bytes:
    """The code of a contract whose constructor takes the first of these arguments."""
    [constructor] = [one for one in artifact["abi"] if one["type"] == "constructor"]
    types = [one["type"] for one in constructor["inputs"]]
    bytecode = artifact["bytecode"]  # Foundry writes an object, and Hardhat a string
    digits = bytecode["object"] if isinstance(bytecode, dict) else bytecode
    code = bytes.fromhex(digits.removeprefix("0x"))
    code += encode(types, arguments[: len(types)])
    at: Any = bytes.fromhex(address[2:])
    nobody: Any = bytes(20)
    block: Any = nobody, time_s, 1, 0, bytes(32), 10**8, [], 1, 0
    state = ShanghaiState(AtomicDB(), ExecutionContext(*block), BLANK_ROOT_HASH)
    message = Message(10**8, nobody[:0], nobody, 0, b"", code, create_address=at)
    context = state.get_transaction_context_class()(0, nobody)
    state.computation_class.apply_create_message(state, message, context).raise_if_error()
    return state.get_code(at)


def identity(file: Path, address: str, arguments: list[str]) -> dict[str, Any]:
    """A factory's address and hash. Constants that depend on the time of its creation are gaps."""
    code, later = (created(load(file), address, arguments, time_s) for time_s in (0, 1))
    gaps = [end - 31 for end in range(len(code)) if code[end] != later[end]]
    for start in gaps:
        if code[start - 1 : start] != PUSH32:
            raise SystemExit(f"more than a constant of {file.stem} depends on the time")
        code = code[:start] + bytes(32) + code[start + 32 :]
    found = {"factory": to_checksum_address(address), "code_hash": f"0x{keccak(code).hex()}"}
    return found | ({"code_gaps": gaps} if gaps else {})


def uniswap(chain: str) -> Iterator[dict[str, Any]]:
    source = (UNISWAP / "sdk-core/dist/esm/src/addresses.js").read_text()
    tables = dict(re.findall(r"const (\w+)_ADDRESSES = \{(.*?)\};", source, re.DOTALL))
    own = tables[chain].replace("...DEFAULT_ADDRESSES", tables["DEFAULT"])
    [v2] = re.findall(rf"\[ChainId\.{chain}\]: '(\w+)'", tables["V2_FACTORY"])
    [v3] = re.findall(r"v3CoreFactoryAddress: '(\w+)'", own)
    [v4] = re.findall(r"v4PoolManagerAddress: '(\w+)'", own)
    for kind, address, file in (
        ("uniswap-v2", v2, UNISWAP / "v2-core/build/UniswapV2Factory.json"),
        ("uniswap-v3", v3, UNISWAP_V3),
        ("uniswap-v4", v4, UNISWAP / "v4-core/out/PoolManager.sol/PoolManager.json"),
    ):  # the one argument of v2 and v4, the governor, goes into storage and not into the code
        yield {"name": kind, "kind": kind} | identity(file, address, [address])


def listed_address(file: Path, table: str, chain: str) -> str:
    """A chain's entry in a table of a JavaScript file. It is a string, or the name of one."""
    source = file.read_text()
    [rows] = re.findall(rf"\b{table} = \{{(.*?)\}};", source, re.DOTALL)
    [entry] = re.findall(rf"ChainId\.{chain}\]: ['\"]?(\w+)", rows)
    [address] = [entry] if entry.startswith("0x") else re.findall(rf'\b{entry} = "(\w+)"', source)
    return str(address)


def pancakeswap(chain: str) -> dict[str, Any]:
    sdk, kind = PANCAKESWAP / "v3-sdk/dist/index.mjs", "pancakeswap-v3"
    address = listed_address(sdk, "FACTORY_ADDRESSES", chain)
    deployer = listed_address(sdk, "DEPLOYER_ADDRESSES", chain)
    file = PANCAKESWAP / "v3-core/artifacts/contracts/PancakeV3Factory.sol/PancakeV3Factory.json"
    return {"name": kind, "kind": kind} | identity(file, address, [deployer])


def sushiswap(chain: str) -> Iterator[dict[str, Any]]:
    """Sushi's records of deployment have the same code on all chains; that of v3 is Uniswap's."""
    v2 = PACKAGES / "@sushiswap/sushiswap/deployments/ethereum/UniswapV2Factory.json"
    for version, file in ("v2", v2), ("v3", UNISWAP_V3):
        sdk = PACKAGES / f"sushi/_esm/evm/config/features/sushiswap-{version}.js"
        address = listed_address(sdk, f"SUSHISWAP_{version.upper()}_FACTORY_ADDRESS", chain)
        names = {"name": f"sushiswap-{version}", "kind": f"uniswap-{version}"}
        yield names | identity(file, address, [address])


def balancer(chain: str) -> Iterator[dict[str, Any]]:
    def deployed(task: str, contract: str) -> str:
        file = BALANCER / task / "output" / f"{chain}.json"
        return str(load(file)[contract]) if file.exists() else ""

    fees = deployed("20220725-protocol-fee-percentages-provider", "ProtocolFeePercentagesProvider")
    arguments = [deployed("20210418-vault", "Vault"), fees, "", ""]  # the texts go into storage
    for name, (task, contract) in FACTORIES.items():
        if address := deployed(task, contract):
            names = {"name": f"balancer-{name}", "kind": f"balancer-{name.split('-')[0]}"}
            file = BALANCER / task / "artifact" / f"{contract}.json"
            yield names | identity(file, address, arguments)


def known_chain(chain_id: int) -> dict[str, Any]:
    at_uniswap, at_pancakeswap, at_sushiswap, at_balancer, coin, confirmations = CHAINS[chain_id]
    listed = load(UNISWAP / "default-token-list/build/uniswap-default.tokenlist.json")["tokens"]
    tokens = {
        one["symbol"]: {key: one[key] for key in ("chainId", "address", "symbol", "decimals")}
        for one in listed
        if one["chainId"] == chain_id and one["symbol"] in SYMBOLS
    }
    if coin != "ETH":
        tokens = {"ETH": tokens["WETH"] | {"symbol": "ETH"}} | tokens
    settings = {
        "coin": coin,
        "wrapped_coin": tokens.pop(f"W{coin}")["address"],
        "confirmations": confirmations,
        "via": [tokens[symbol]["address"] for symbol in VIA if symbol in tokens],
        "venues": [
            *uniswap(at_uniswap),
            pancakeswap(at_pancakeswap),
            *sushiswap(at_sushiswap),
            *balancer(at_balancer),
        ],
    }
    return {"settings": settings, "tokens": list(tokens.values())}


def text() -> str:
    return json.dumps({chain_id: known_chain(chain_id) for chain_id in CHAINS}, indent=1) + "\n"


if __name__ == "__main__":
    TARGET.write_text(text())
