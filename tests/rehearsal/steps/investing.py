"""The operators open further features, and the traders leave money in them."""

import re

from tests.rehearsal import manual
from tests.rehearsal.checks import in_parallel, require, wait_for
from tests.rehearsal.hosts import Host
from tests.rehearsal.nodes import Validator
from tests.rehearsal.proving_keys import STATE_KEYS
from tests.rehearsal.world import MARKET, STABLECOIN, World, read_off

TERMS = "proven.toml"
BOND, DOLLARS, COINS = 100_000, 21_000, 5  # enough for the manual's commands
PROVEN_BLOCK_S = 5


def open_pool(world: World) -> None:
    """The operators open the shielded pool."""
    _resolve(world, manual.VOTE_POOL)


def open_proven_markets(world: World) -> None:
    """The operators deploy a proven state, post their bonds, and open its markets."""
    deployer = world.founders[0].wallet_host
    deployer.values |= {"state_keys": STATE_KEYS, "stake_token": world.tokens["XOM"]}
    deployed = deployer.run(manual.DEPLOY_STATES, typed="y\n")
    world.states = deployer.values["states"] = read_off(deployed, r"contract\W+(0x\w+)")
    registered = deployer.run(manual.DEPLOY_QUORUM, typed="y\n")
    world.quorum = read_off(registered, r"operators\W+(0x\w+)")
    terms = deployer.path(TERMS).read_text().replace('""', '"0.01"')
    terms = re.sub(r"(?<=block_s = )\d+", str(PROVEN_BLOCK_S), terms)

    def post_bond(validator: Validator) -> None:
        host = validator.host
        for receiver in (host, validator.wallet_host):
            receiver.path(TERMS).write_text(terms)
        command = manual.filled(manual.POST_BOND.text(), config=f"{validator.directory}/node.toml")
        account = read_off(host.run(command.removesuffix(" --post")), r"account\W+(0x\w+)")
        world.chain.give_tokens(world.tokens["XOM"], account, BOND)
        host.run(command)
        # With these tokens as its bond for envelopes, the node relays payments and watches loans.
        world.fund(validator.wallet_host, "XOM", 10)
        validator.wallet_host.run(f"outcry wallet deposit 10 XOM --account {account}")

    in_parallel(post_bond, world.validators)
    _resolve(world, manual.VOTE_PROVEN)


def fund_traders(world: World) -> None:
    """The traders deposit more, into both ledgers."""
    alice, bob, founder = world.buyer, world.seller, world.founders[0]
    world.fund(alice, STABLECOIN, DOLLARS)
    world.chain.give_coins(world.accounts[bob], COINS)
    for host, amount in ((alice, 1_200), (bob, 500)):
        founder.wallet_host.run(f"outcry account transfer {amount} XOM --to {world.accounts[host]}")
        host.remember(f"export OUTCRY_NODE={founder.url}")  # the gateway has no exit key
        world.keys.mark_verified(host)
    deposits = {
        alice: (manual.DEPOSIT_TO_LEND, manual.DEPOSIT_PROVEN),
        bob: (manual.DEPOSIT_COLLATERAL, "outcry proven deposit 100 XOM"),
    }
    in_parallel(lambda host: _run(host, *deposits[host]), deposits)
    alice.run(f"outcry account transfer 2000 {STABLECOIN} --to {world.accounts[bob]}")
    bob.run(manual.SELL_PROVEN)
    alice.run(alice.text(manual.BUY_PROVEN).removesuffix(" --until final"))


def invest_in_public(world: World) -> None:
    """Money goes into a subaccount, an order, a liquidity pool, positions and an escrow."""
    alice, bob = world.buyer, world.seller
    _run(alice, manual.FILL_SUBACCOUNT, manual.ADD_LIQUIDITY, manual.ADD_MARGIN)
    _run(bob, f"outcry order place {MARKET} sell 5 1.08", manual.ADD_MARGIN)
    bob.run("outcry order place BTC-PERP sell 0.01 60000")
    bought = alice.run("outcry order place BTC-PERP buy 0.01 60000")
    require("0.01 filled" in bought, f"no position was opened: {bought}")
    listing = read_off(bob.run(f"{bob.text(manual.SELL_GOODS)} --yes"), r"listing (\d+)")
    _run(alice, f"outcry shop buy {listing}")


def invest_in_private(world: World) -> None:
    """Money goes into notes, a loan and a fund."""
    alice, bob = world.buyer, world.seller
    factory = read_off(world.founders[0].wallet_host.run(manual.DEPLOY_FACTORY))
    for validator in world.validators:
        validator.wallet_host.values["factory"] = factory
    _resolve(world, manual.OPEN_FUND)
    _run(alice, manual.SHIELD_TO_LEND, manual.LEND)
    _run(alice, manual.SHIELD_TOKENS, manual.SHIELD_DOLLARS, manual.BUY_SHARES)
    wait_for("the validators' watch key", lambda: world.founders[0].get("/v1/loans")["watch_key"])
    _run(bob, manual.SHIELD_COLLATERAL, manual.OPEN_LOAN, manual.ADD_COLLATERAL, manual.BORROW)


def wait_until_settled(world: World) -> None:
    """All of that reaches the vault, and the proven trade becomes final."""
    node = world.founders[0]
    height = node.status()["height"]
    wait_for("a rollup block", lambda: world.chain.last_rollup(world.vault).height >= height)
    wait_for("final proven blocks", lambda: not node.get("/v1/proven")["operated"]["pending_slots"])
    world.blocks = node.get("/v1/proven")["operated"]["blocks"]


def _run(host: Host, *commands: manual.Command | str) -> None:
    """Run commands, and agree if they ask."""
    for command in commands:
        host.run(command, typed="y\n")


def _resolve(world: World, vote: manual.Command) -> None:
    """The operators vote in turn, until the motion has passed."""
    outputs = (one.wallet_host.run(vote, typed="y\n") for one in world.validators)
    has_passed = any("the motion has passed" in output for output in outputs)
    require(has_passed, f"all operators have voted in vain with `{vote.text()}`")
    height = max(node.status()["height"] for node in world.nodes)
    wait_for("the resolution", lambda: world.founders[0].status()["height"] >= height)
