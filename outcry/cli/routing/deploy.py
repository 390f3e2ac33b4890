"""`outcry swap deploy`: puts the contracts of swaps on a chain that does not have them yet."""

from typing import TYPE_CHECKING, Any

from outcry.cli.option_groups import App
from outcry.cli.output import confirm, print_json, print_rows, progress, say, waiting_may_end
from outcry.cli.routing.connecting import SigningOptions, with_routing

if TYPE_CHECKING:
    from outcry.routing import Routing

CONTRACTS = "Aggregator", "LimitOrders"

app = App()


@app.command("deploy", epilog="Example: outcry swap deploy --dry-run")
def deploy(options: SigningOptions) -> None:
    """Put the contracts of swaps on the chain, once for all of its users.

    They have no owner, and their addresses follow from their code. You pay for gas.
    """

    async def work(routing: "Routing") -> list[dict[str, Any]]:
        return [await _deploy(routing, options, name) for name in CONTRACTS]

    with waiting_may_end("outcry swap deploy"):
        rows = with_routing(options, work)
    if options.as_json:
        print_json({"contracts": rows})
    else:
        print_rows("Contracts", {name: name for name in rows[0]}, rows)


async def _deploy(routing: "Routing", options: SigningOptions, name: str) -> dict[str, Any]:
    from outcry.primitives.secp256k1 import checksum_address
    from outcry.routing.contracts.deployment import DEPLOYER, SharedContract
    from outcry.routing.contracts.faults import ContractMissing
    from outcry.routing.execution.outbox import Draft

    chain, payer = routing.chain, routing.wallets.main
    contract, head = SharedContract(chain, name), await chain.head()
    row = {"name": name, "address": checksum_address(contract.address)}
    if await chain.code(head, contract.address):
        return row | {"state": "present"}
    if not await chain.code(head, DEPLOYER):
        raise ContractMissing(
            f"the chain has no deterministic deployment proxy at {checksum_address(DEPLOYER)}; "
            "ask its operators for it"
        )
    call, fees = contract.deployment(), await routing.gas.fees("normal", head)
    wei = await chain.estimate(head, call, payer.address) * (fees.base + fees.tip)
    wei += await routing.gas.data_fee(len(call.data), head)
    say(f"{name} costs about {wei / 1e18:.6f} {routing.settings.coin}")
    if options.dry_run:
        return row | {"state": "missing"}
    if not options.yes:
        confirm("Deploy it?")
    key = f"deploy/{name}-{await chain.nonce(head, payer.address)}"  # the same while it is pending
    with progress(f"deploying {name}"):
        await routing.outbox.call(key, payer, Draft(call))
    return row | {"state": "deployed"}
