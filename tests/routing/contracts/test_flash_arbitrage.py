"""The example of a flash swap, and its contract."""

import runpy

import pytest

from outcry.primitives.evm.calldata import calldata
from outcry.routing.chain import ContractCall
from outcry.routing.contracts.artifacts import bytecode
from tests.released.examples import TODAY, each_edition

pytestmark = pytest.mark.extras("anvil")

EXAMPLE = "flash_arbitrage.py"


@each_edition(EXAMPLE)
def test_a_wallet_with_only_gas_earns_the_whole_difference(world, examples, monkeypatch, capsys):
    wallet, file = world.wallet(), world.folder / "wallet.json"
    wallet.save(file, "for-play-only", light=True)
    monkeypatch.setenv("OUTCRY_ROUTING", str(world.file))
    monkeypatch.setenv("OUTCRY_WALLET", str(file))
    monkeypatch.setenv("OUTCRY_WALLET_PASSPHRASE", "for-play-only")
    monkeypatch.setattr("sys.argv", [EXAMPLE, "USD", "ETH"])
    world.trade("beta", 50_000, "USD", "ETH")
    for said in "earned 9", "no arbitrage pays":
        runpy.run_path(str(examples / EXAMPLE), run_name="__main__")
        assert said in capsys.readouterr().out
    assert world.balance(wallet, "USD") > world.units(900, "USD")


def test_the_contract_refuses_a_loss_a_late_call_and_a_strange_callback(world):
    contract = world.create(bytecode("FlashArbitrage").creation)
    legs = [(world.pair(name, "USD", "ETH"), one.fee_ppm) for name, one in world.venues.items()]
    tokens = world.tokens["USD"], world.tokens["ETH"]
    trade = runpy.run_path(str(TODAY / EXAMPLE))["ARBITRAGE"], *tokens, 10**6, *legs, 0
    for call, reason in (
        ((*trade, 2**40), "profit below the least amount"),
        ((*trade, 1), "deadline has passed"),
        (("uniswapV2Call(address,uint256,uint256,bytes)", contract, 1, 0, b""), "not the pair"),
    ):
        assert world.refusal(ContractCall(contract, calldata(*call)), world.alice) == reason
