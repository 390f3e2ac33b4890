"""Three founders follow docs/operations/own-network.md."""

import tomllib

from tests.rehearsal import manual
from tests.rehearsal.checks import in_parallel, require, wait_for
from tests.rehearsal.nodes import Validator
from tests.rehearsal.world import BLOCKS_MIN, World, read_off

PAYER_COINS = 10


def deploy_vault(world: World) -> None:
    """The founders create keys, write the network file, and deploy the vault."""
    deployer = world.founders[0].wallet_host
    network, heading, founder_table = manual.NETWORK_FILE.text().partition("[[founders]]")

    def create_keys(founder: Validator) -> str:
        founder.host.remember(manual.FOUNDER_VARIABLES)
        founder.host.run(manual.INIT_FOUNDER)
        founder.host.send(f"{founder.name}.json", deployer)
        founder.wallet_host.remember(manual.FOUNDER_VARIABLES)
        operator = read_off(founder.wallet_host.run(manual.NEW_FOUNDER_WALLET))
        world.accounts[founder.wallet_host] = founder.host.values["operator"] = operator
        return heading + manual.filled(founder_table, **founder.host.values)

    network = manual.filled(
        network.replace("[staking]", f"[staking]\n{manual.STAKING_DAY.text()}"),
        day_s=world.durations.day_s,
        epoch_s=world.durations.epoch_s,
        rollup_interval_s=world.durations.rollup_interval_s,
    )
    network += manual.STABLECOIN_TABLES.text() + "".join(in_parallel(create_keys, world.founders))
    deployer.path("network.toml").write_text(f"blocks_min = {BLOCKS_MIN}\n{network}")
    world.chain.give_coins(read_off(deployer.run(manual.IMPORT_PAYER)), PAYER_COINS)
    deployer.run(manual.ESTIMATE_DEPLOYMENT)
    output = deployer.run(manual.DEPLOY, typed="y\n")
    world.network_id = read_off(output, r"network\W+([0-9a-f]{64})")
    world.vault = read_off(output, r"vault\W+(0x[0-9a-fA-F]{40})")
    world.guard = world.chain.view(world.vault, "guard()(address)")
    for symbol in (token["symbol"] for token in tomllib.loads(network)["tokens"]):
        world.tokens[symbol] = read_off(output, rf"token {symbol}\W+(0x\w+)")
    for founder in world.founders:
        deployer.send("genesis.json", founder.host)
        deployer.send("genesis.json", founder.host, founder.directory)
        world.keys.give_to(founder)
        founder.configure("[p2p]\n" + read_off(output, r"(bootstrap = \[[^]]*\])"))


def start_founders(world: World) -> None:
    """The founders check the genesis, and start their nodes."""
    first = world.founders[0]
    world.publish_api(first, f"{first.name}.example.org")  # for wallets, and for the next nodes

    def start(founder: Validator) -> None:
        checked = founder.host.run(manual.CHECK_GENESIS).lower()
        for expected in (world.network_id, world.accounts[founder.wallet_host].lower()):
            require(expected in checked, f"{founder.name} does not see {expected} in:\n{checked}")
        world.reserve = read_off(checked, r"deposits\s+for\s+(0x[0-9a-f]{40})")
        founder.examine("peers")
        founder.start()

    in_parallel(start, world.founders)
    wait_for("the first block", lambda: world.monitor.height)
    protocol = first.status()["protocol"]
    require(protocol["version"] == protocol["newest_known"], f"the network began with {protocol}")
    world.report.figure("protocol version", protocol["version"])


def deposit_stakes(world: World) -> None:
    """The founders deposit their stakes."""

    def deposit(founder: Validator) -> None:
        host = founder.wallet_host
        host.values |= {"node_url": world.founders[0].url, "network_id": world.network_id}
        host.remember(manual.CHOOSE_NODE, manual.NAME_NETWORK)
        host.run(manual.DEPOSIT_FOUNDER_STAKE)
        host.run(manual.FOUNDER_STATUS)
        host.remember(manual.CHOOSE_WALLET)
        account = world.founders[0].get(f"/v1/accounts/{world.accounts[host]}")
        require(account["bonded"], f"the deposit of {founder.name} was not staked: {account}")

    in_parallel(deposit, world.founders)
