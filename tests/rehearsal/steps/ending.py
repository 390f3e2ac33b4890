"""All validators vanish, and everybody leaves as in docs/trading/withdrawals.md."""

import json
import re
import shutil

from outcry.cli.options import WALLET_DEFAULT
from outcry.exchange.money.light_rollups import ALWAYS_FULL_ACCOUNTS_MAX
from outcry.primitives.evm.calldata import calldata
from tests.endpoint_limits import ORDINARY
from tests.rehearsal import crowd, manual
from tests.rehearsal.checks import in_parallel, require
from tests.rehearsal.hosts import Host
from tests.rehearsal.nodes import Validator
from tests.rehearsal.steps.investing import TERMS
from tests.rehearsal.world import World

ROUNDING_TOKENS_MAX = 0.00001  # that a contract may keep of each token
ACCOUNT, PROVEN, NOTES = "account N", "account N of proven state N", "private notes"


def save_kit(world: World) -> None:
    """Alice saves an exit kit, and loses all other files but the wallet."""
    alice = world.buyer
    for host in world.people:
        host.remember(f"export OUTCRY_VAULT={world.vault}")
    alice.run(manual.SAVE_KIT.text().removesuffix(" --watch"))
    alice.remember("export OUTCRY_VAULT=")
    for folder in (f"{WALLET_DEFAULT}.states", ".cache"):
        shutil.rmtree(alice.path(folder))


def cause_light_blocks(world: World) -> None:
    """Change enough accounts for light rollup blocks to pay the withdrawals."""
    founder, accounts = world.founders[0], crowd.addresses(ALWAYS_FULL_ACCOUNTS_MAX + 1)
    host = founder.wallet_host
    units = {bytes.fromhex(world.accounts[host][2:]): 10**10, **dict.fromkeys(accounts, 1)}
    world.chain.deposit(world.vault, world.tokens["XOM"], units)
    founder.get(f"/v1/accounts/0x{accounts[-1].hex()}")  # waits for the last deposit
    shutil.copy(crowd.__file__, host.home)
    host.run(f"env OUTCRY_NODE={founder.url} python crowd.py $OUTCRY_WALLET {len(accounts)}")


def kill_all_nodes(world: World) -> None:
    """All nodes die, a week passes, and the endpoint forgets all states of their time."""
    for node in world.nodes:
        node.kill()
    world.chain.pass_time(0, blocks=1)  # for what they have sent last
    world.chain.pass_time(world.ask_vault("silence_s") + 60, blocks=ORDINARY.states + 1)


def announce(world: World) -> None:
    """An operator claims a large withdrawal and announces the silence, and a day passes."""
    result = json.loads(world.founders[1].wallet_host.run(f"{manual.EXIT.text()} --json"))
    require(result["announced"] and not result["stopped"], f"no grace period has begun: {result}")
    paid = [row["from"].split()[0] for row in result["payments"] if row["tx"]]
    require(paid == ["withdrawal"], f"before the end, the vault has paid {paid}")
    world.pass_period(world.ask_vault("grace_s"))


def leave(world: World) -> None:
    """The traders and the operators leave with one command each."""
    # The borrower is first, or the lender would have to come back for the repaid debt.
    _leave(world, world.seller, manual.EXIT_REPAYING, ACCOUNT, PROVEN, NOTES, "position N")
    _leave(world, world.buyer, manual.EXIT_BY_KIT, ACCOUNT, PROVEN, NOTES, "loans", "fund N")
    in_parallel(lambda one: _leave(world, one.wallet_host, manual.EXIT, ACCOUNT), world.validators)


def pay_the_rest(world: World) -> None:
    """The bonds are withdrawn, and the accounts of fees, rewards and nodes are paid."""
    host = world.seller

    def withdraw_bond(validator: Validator) -> None:
        config, wallet = f"{validator.directory}/node.toml", world.accounts[validator.wallet_host]
        command = manual.filled(manual.WITHDRAW_BOND.text(), config=config, operator=wallet)
        validator.host.run(f"{command} --terms {TERMS}")

    in_parallel(withdraw_bond, world.validators)
    gone = {world.accounts[one].lower() for one in world.people}
    world.owners = world.chain.pay_accounts(world.vault, but=gone)
    steps = json.loads(host.run(f"{manual.EXIT_FOR_ALL.text()} --json"))["steps"]
    late = [step["text"] for step in steps if re.search(r"of account [1-9]", step["text"])]
    require(not late, f"traders had left money in the proven state: {late}")
    world.chain.send(world.states, calldata("pay_inbox_fees(address)", world.quorum))


def check_contracts(world: World) -> None:
    """The contracts are empty, but for rounding."""
    contracts = {"the vault": world.vault, "States": world.states, "Blocks": world.blocks}
    contracts |= {f"the fund {one}": one for one in world.owners if world.chain.has_code(one)}
    for name, address in contracts.items():
        held = {
            symbol: world.chain.balance(token, address) for symbol, token in world.tokens.items()
        }
        require(max(held.values()) <= ROUNDING_TOKENS_MAX, f"{name} still has {held}")
        world.report.figure(
            f"most left in {name}", 1e6 * max(held.values()), "millionths of a token"
        )


def _leave(world: World, host: Host, command: manual.Command, *sources: str) -> None:
    """Require that one command leaves nothing, and pays from all `sources`; N is any number."""
    with world.report.timed(f"exit of {host.name}"):
        result = json.loads(host.run(f"{host.text(command)} --dust --json"))
    require(not result["left"], f"{host.name} has left behind: {result['left']}")
    paid = {re.sub(r"\d+", "N", row["from"]) for row in result["payments"] + result["proven"]}
    require(paid >= set(sources), f"{host.name} was paid only from {paid}")
