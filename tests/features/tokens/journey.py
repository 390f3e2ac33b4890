"""The steps of a later token through a running network, by the synchronous SDK."""

from pathlib import Path

from web3 import Web3

from outcry.client import Wallet
from outcry.node.keys import load_keys
from outcry.primitives.evm.calldata import calldata
from outcry.primitives.secp256k1 import checksum_address
from outcry.settlement import Deployer, artifacts, dev_key
from outcry.settlement.compile import compile_contract
from outcry.settlement.deploying.discovery import later_token
from outcry.settlement.sender import Call
from tests.waiting import wait_until

CONTRACTS = Path(__file__).parents[2] / "settlement" / "contracts"
WEI = 10**18  # of one LINK


def _send(evm, to, data):
    with Deployer(evm, dev_key(0)) as deployer:
        return deployer._transact([Call(to, data)])[0]


def _create(evm, artifact, *arguments):
    made = Web3().eth.contract(abi=artifact.abi, bytecode=artifact.bytecode).constructor(*arguments)
    return _send(evm, None, bytes.fromhex(made.data_in_transaction[2:])).contract


def deploy_link(evm, owner, symbol="LINK"):
    """The address of a new sound token, of which `owner` has 1,000."""
    contract = _create(evm, artifacts.load("TestToken"), "Link", symbol, 18)
    _send(evm, contract, calldata("mint(address,uint256)", owner.address, 1_000 * WEI))
    return contract


def deploy_odd(evm, name, owner):
    """The address of one of the tests' own tokens, of which `owner` has some."""
    contract = _create(evm, compile_contract(CONTRACTS / f"{name}.vy"), 10**9)
    _send(evm, contract, calldata("transfer(address,uint256)", owner.address, 10**8))
    return contract


def operators(folder):
    """The wallets of the operators of a development network."""
    passphrase = (folder / "passphrase").read_text()
    files = sorted(folder.glob("nodes/v*/keys.json"))
    return [Wallet.from_hex(load_keys(file, passphrase).evm.hex()) for file in files]


def tried(viewer):
    """The proposals by symbol, once none waits for its trial."""
    wait_until(lambda: all(one.state != "waiting" for one in viewer.tokens.proposals()))
    return {one.symbol: one for one in viewer.tokens.proposals()}


def deposit_link(trader, evm, amount="500", symbol="LINK"):
    """Deposit LINK, or another later token, as soon as the vault takes it."""
    wait_until(lambda: trader.markets() and trader.known_tokens.later)
    number, vault = trader.known_tokens.find(symbol)[0], checksum_address(trader.genesis.vault)
    with Deployer(evm, dev_key(0)) as deployer:
        wait_until(lambda: later_token(deployer._web3, vault, number))
    trader.wait_credited(trader.deposit(symbol, amount))


def trade_and_withdraw(provider, buyer):
    """One fills the pool of LINK-USD. The other buys 5 LINK from it, and withdraws 3."""
    provider.confirm(
        provider.listings.open_market("LINK-USD", price_step="0.001", size_step="0.01")
    )
    for trader in (provider, buyer):
        trader.accept_terms("LINK-USD")
    wait_until(lambda: not provider.book("LINK-USD").reopens_ms)
    plan = provider.liquidity.plan(
        "LINK-USD", "0.9", "1.1", {"LINK": "100", "USD": "100"}, price="1"
    )
    provider.confirm(provider.liquidity.add(plan))
    buyer.confirm(buyer.buy("LINK-USD", "5", "1.02"))
    trades = buyer.trades("LINK-USD")
    assert ({one.maker_order for one in trades}, sum(one.size for one in trades)) == ({0}, 500)
    buyer.confirm(buyer.withdraw("LINK", "3"))
    wait_until(lambda: buyer.chain.token_balance(buyer.known_tokens.find("LINK")[0]) == 3 * WEI)
