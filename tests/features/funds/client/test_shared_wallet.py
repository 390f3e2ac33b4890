"""Requests through the vault: those of a Safe that is the treasury, and a redemption."""

import json

import pytest
from eth_account import Account
from web3 import Web3
from web3.middleware import SignAndSendRawMiddlewareBuilder

from outcry.features.funds.types.actions import AppointTreasury
from tests.features.funds.local_fund import FUND, resolve
from tests.routing.commands.test_safe import BUILD

pytestmark = pytest.mark.long

VAULT = True
NOBODY = "0x" + "00" * 20


class Safe:
    """A Safe that needs two of its three owners."""

    def __init__(self, node):
        self._node, self._web3 = node, Web3(Web3.HTTPProvider(node.evm))
        self._owners = sorted(
            (Account.create() for _ in range(3)), key=lambda it: it.address.lower()
        )
        sender = self._owners[0]
        node.mint(sender.address)
        self._web3.middleware_onion.inject(SignAndSendRawMiddlewareBuilder.build(sender), layer=0)
        self._web3.eth.default_account = sender.address
        safe, proxy = map(self._contract, ("Safe", "SafeProxy"))
        master = self._mined(safe.constructor()).contractAddress
        self.address = self._mined(proxy.constructor(master)).contractAddress
        self._calls, owners = safe(self.address).functions, [it.address for it in self._owners]
        self._mined(self._calls.setup(owners, 2, NOBODY, b"", NOBODY, NOBODY, 0, NOBODY))

    def execute(self, transaction):
        call = transaction["to"], 0, transaction["data"], 0, 0, 0, 0, NOBODY, NOBODY
        digest = self._calls.getTransactionHash(*call, self._calls.nonce().call()).call()
        signatures = b"".join(it.unsafe_sign_hash(digest).signature for it in self._owners[1:])
        self._mined(self._calls.execTransaction(*call, signatures))
        self._node.wait_for_vault()

    def _contract(self, name):
        artifact = json.loads(next(BUILD.rglob(f"{name}.json")).read_text())
        return self._web3.eth.contract(abi=artifact["abi"], bytecode=artifact["bytecode"])

    def _mined(self, call):
        return self._web3.eth.wait_for_transaction_receipt(call.transact({"gas": 6_000_000}))


def test_shares_are_redeemed_through_the_vault(node, run, alice, notes):
    notes.buy_shares(FUND, 250, "USD")
    node.mint(alice.address)
    run(f"--through-vault {node.evm} fund redeem 192 all --yes")
    assert notes.fund_holdings() == []


@pytest.mark.extras("venues")
def test_the_owners_of_a_safe_act_for_the_treasury(node, run, alice):
    def execute(words):
        safe.execute(run(f"fund treasury {words} --json")["transaction"])
        return alice.funds.treasury()

    safe = Safe(node)
    node.deposit(safe.address, XOM=40, USD=10)
    resolve(node, AppointTreasury(bytes.fromhex(safe.address[2:])))
    assert execute("allocate 192 1000 --dollars 5 --unsigned").dollar_units == 5 * 10**6
    assert execute("release 192 1000 --unsigned").allocations == []
    assert round(execute("rebalance").dollar_units / 10**6) == 25
