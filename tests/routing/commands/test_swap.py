"""`outcry quote`, `outcry swap` and `outcry gas`."""

import re
import shutil
from pathlib import Path

import pytest

from outcry.cli.routing.intents import IntentOptions
from outcry.routing import Intent
from outcry.routing.chain import to_hex
from outcry.routing.contracts.deployment import DEPLOYER
from tests.routing.real import RealVenues
from tests.routing.world import FUNDS

on_anvil = pytest.mark.extras("anvil")
TWAP = "swap 100 USD ETH --strategy twap --slices 2 --within 1h --yes"


def gained(world, token):
    return world.balance(world.alice, token) - world.units(FUNDS[token], token)


def units(world, money):
    return world.units(money["amount"], money["token"])


@pytest.mark.long
def test_a_swap_without_a_network_reports_how_balances_have_changed(commands_in, embedded_world):
    world, swap = embedded_world, commands_in(embedded_world)("swap 100 USD ETH --yes --json")
    assert (swap["state"], swap["give"]) == ("filled", {"amount": "100", "token": "USD"})
    assert units(world, swap["get"]) == gained(world, "ETH") > 0
    assert list(Path("outcry-wallet.json.swaps").glob(f"*/swaps/{swap['id']}.json"))


@pytest.mark.long
def test_all_is_the_balance_on_the_chain_but_not_of_the_coin(commands_in, embedded_world):
    world, run = embedded_world, commands_in(embedded_world)
    given = run("quote all USD ETH --json")["give"]
    assert units(world, given) == world.balance(world.alice, "USD")
    assert "gas" in run("swap all GAS ETH --yes", 2)


def test_commands_have_the_defaults_of_an_intent():
    assert IntentOptions().intent("1", "USD", "ETH") == Intent("1", "USD", "ETH")


def test_without_a_chain_the_ways_to_name_one_are_shown(outcry):
    done = outcry("quote", "100", "USD", "ETH")
    assert done.code == 2
    assert re.search(r"E561.*--evm.*--routing.*devnet env", done.err, re.S)


@on_anvil
def test_a_quote_needs_no_wallet_and_explains_its_split(run):
    Path("outcry-wallet.json").unlink()
    quote = run("quote 20000 USD ETH --json")
    assert {hop["venue"] for hop in quote["route"]} == {"alpha", "beta"}
    assert float(quote["best_single_venue"]["gain"]["amount"]) > 0
    for hop in quote["route"]:
        assert float(hop["gain"]["amount"]) > float(hop["gas_cost"]["amount"]) > 0
    assert "20000 USD from your address on the chain" in run("quote 20000 USD ETH")
    assert not list(Path().glob("*.swaps"))


@on_anvil
def test_a_quote_tells_of_slices_protection_and_the_limit(run):
    shown = run("quote 100 USD ETH --strategy vwap --protection maximum --price 1")
    assert re.search(r"stealth addresses.*10 slices in 10 minutes.*hides.*would wait", shown, re.S)
    assert "gas costs more than you get" in run("quote 0.0001 USD ETH")


@on_anvil
def test_an_exact_output_arrives_at_another_address(run, world):
    bob = world.wallet()
    shown = run(f"swap --yes 1 GAS ETH --exact-output --to {bob.address} --venue alpha")
    assert f"ETH arrives at {bob.address}" in shown
    assert world.balance(bob, "ETH") >= world.units(1, "ETH")


@on_anvil
def test_nothing_is_signed_in_a_dry_run_or_without_consent(run, world):
    assert run("swap 100 USD ETH --dry-run --yes --json")["simulated"]
    assert "--yes" in run("swap 100 USD ETH", 2)
    assert (gained(world, "GAS"), run("swap status --json")["swaps"]) == (0, [])


@on_anvil
def test_an_interrupted_command_can_be_repeated_and_trades_once(run, interrupted, world):
    shown = interrupted("swap 100 USD ETH --yes")
    assert re.search(r"outcry swap resume (\w+), or end it: outcry swap stop \1", shown)
    assert run("swap 100 USD ETH --dry-run --json")["state"] == "open"
    assert "another swap is still open" in run("swap 5 USD ETH --dry-run")
    assert "no new one begins" in run("swap 100.0 usd eth --yes")
    assert gained(world, "USD") == -world.units(100, "USD")
    assert "has traded already" in run("swap 100 USD ETH --dry-run")


@on_anvil
def test_one_id_trades_once(run, world):
    first, second = (run("swap 100 USD ETH --yes --id rent --json") for _ in range(2))
    assert first == second == run("swap status rent --json")
    assert "other terms" in run("swap 5 USD ETH --yes --id rent", 2)
    assert gained(world, "USD") == -world.units(100, "USD")


@on_anvil
def test_a_stop_counts_what_was_sent_and_ends_the_rest(run, interrupted):
    interrupted(TWAP)
    [swap] = run("swap stop --json")["swaps"]
    assert (swap["state"], swap["left"]["amount"]) == ("stopped", "50")
    assert re.search(rf"{swap['id']}.*stopped.*50 USD", run("swap status"))


@on_anvil
def test_a_swap_that_ends_unfilled_fails_and_says_what_is_left(run, interrupted, world):
    interrupted(TWAP)
    world.advance(4_000)
    assert re.search(r"expired.*left +50 USD.*E953", run("swap resume", 1), re.S)


@on_anvil
def test_a_pause_lasts_until_resume(run):
    run("swap pause")
    assert "E566" in run("swap 100 USD ETH --yes", 1)
    assert "no swap is open" in run("swap resume")
    assert run("swap status --json")["paused"] is None


@on_anvil
def test_missing_contracts_are_deployed_once(run, world):
    world.rpc("anvil_setCode", to_hex(world.aggregator), "0x")
    world.rpc("anvil_setNonce", to_hex(world.aggregator), "0x0")
    world.mine()
    assert "outcry swap deploy" in run("swap 100 USD ETH --yes", 1)
    results = [run(f"swap deploy --json {option}") for option in ("--dry-run", "--yes", "")]
    assert [one["contracts"][0]["state"] for one in results] == ["missing", "deployed", "present"]
    for address in (world.aggregator, DEPLOYER):
        world.rpc("anvil_setCode", to_hex(address), "0x")
    world.mine()
    assert "no deterministic deployment proxy" in run("swap deploy --yes", 1)


@pytest.mark.extras("anvil", "venues")
def test_uniswap_v4_trades_the_coin_once_the_new_aggregator_is_deployed(run, world):
    real = RealVenues(world)
    pool = real.managed(500, [1_000], GAS=100, USD=300_000)
    with world.file.open("a") as file:
        file.write("[[venues]]\n")
        for name in "name", "kind", "factory", "code_hash":
            file.write(f'{name} = "{getattr(real.venues[0], name)}"\n')
    world.downgrade_aggregator()
    assert "until you run outcry swap deploy" in run("quote 1 GAS USD")
    assert "E048" in run("swap 1 GAS USD --venue uniswap-v4 --yes", 1)
    run("swap deploy --yes")
    for order in "1 GAS USD", "1 USD GAS --exact-output":
        quote = run(f"quote {order} --venue uniswap-v4 --json")
        assert [hop["pool"] for hop in quote["route"]] == [to_hex(pool)]
        swap = run(f"swap {order} --venue uniswap-v4 --yes --json")
        assert (swap["give"], swap["get"]) == (quote["give"], quote["get"])


@on_anvil
def test_settings_come_from_the_endpoint_or_from_beside_the_wallet(run, world, monkeypatch):
    monkeypatch.delenv("OUTCRY_ROUTING")
    assert re.search(r"low.*normal.*high.*urgent.*ETH.*base", run(f"gas --evm {world.url}"), re.S)
    shutil.copytree(world.folder, ".", dirs_exist_ok=True)
    assert run("gas --json")["data_fee"] == {"amount": "0", "token": "GAS"}


@on_anvil
@pytest.mark.parametrize(
    ("typed", "said"),
    [
        ("quote 100 USD NOPE", "E580"),
        ("quote 100 USD ETH --within 1s", "E560"),
        ("swap 100 USD ETH --to nobody", "E463"),
        ("swap stop ../pause", "E569"),
        ("swap stauts", "outcry swap status"),
    ],
)
def test_wrong_use_is_refused(run, typed, said):
    assert said in run(typed, 2)
