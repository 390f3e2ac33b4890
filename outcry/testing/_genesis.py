"""A new development network of one validator in this process, with open markets."""

from collections.abc import Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, contextmanager
from pathlib import Path
from tempfile import TemporaryDirectory

import trio

from outcry.client import text
from outcry.devnet import creation
from outcry.devnet.layout import Layout
from outcry.devnet.markets import read_markets
from outcry.devnet.plan import DAY_S, Plan
from outcry.devnet.steering import hold_first_prices
from outcry.primitives.secp256k1 import checksum_address
from outcry.testing._node import LocalNode, LocalNodeMisused

OPENING_S = 4  # perpetual markets open after three good prices


@contextmanager
def local_node(
    folder: Path | str | None = None,
    *,
    markets: Sequence[str] = (),
    vault: bool = False,
    realtime: bool = False,
    proven: bool = False,
) -> Iterator[LocalNode]:
    """Run a new local network with constant prices, for the duration of a `with` block.

    The network has the same tokens and rules as `outcry devnet up`. Its files go in `folder`, which
    must be empty and defaults to a temporary folder. `markets` lists additional spot markets in the
    format of `--market`.

    Set `vault` to also run the embedded EVM chain, and `realtime` to make the clock follow the
    system clock. `proven` implies both, and adds a proven market.

    Errors: `LocalNodeMisused`, `MarketUnreadable`, `GenesisInvalid`.
    """
    if isinstance(markets, str):
        raise LocalNodeMisused(f"markets is a list; write markets=[{markets!r}]")
    if not all(isinstance(one, bool) for one in (vault, realtime, proven)):
        raise LocalNodeMisused("vault, realtime and proven are switches; give True or False")
    realtime = realtime or proven  # traders wait for a signed root, which takes further blocks
    folder = None if folder is None else Path(folder)
    plan = Plan(1, traders=0, epoch_ms=DAY_S * 1_000, markets=read_markets(markets))
    if folder is not None and folder.exists() and any(folder.iterdir()):
        raise LocalNodeMisused(f"{folder} is not empty; name another folder, or none")
    with ExitStack() as stack:
        layout = Layout(folder or Path(stack.enter_context(TemporaryDirectory(prefix="outcry-"))))
        evm = ""
        if vault or proven:
            from outcry.settlement.evm import local_chain  # py-evm takes seconds to import

            evm = stack.enter_context(local_chain(layout.evm))
        # The clock reaches the machine's with the opening: chat goes by that one.
        state = creation.create(layout, plan, evm, age_ms=OPENING_S * 1_000)
        layout.save(state)
        hold_first_prices(layout)
        if proven:
            from outcry.devnet.proven.opening import deploy_proven, open_proven

            deploy_proven(layout)
        config = layout.node(state.nodes[0].name) / "config.toml"
        node = LocalNode(config, layout.passphrase.read_text(), vault=bool(evm), realtime=realtime)
        with node:
            node.wait_for_vault()
            if not evm:
                _deposit_stake_and_insurance(node, plan)
            node.advance(OPENING_S)
            if proven:
                with ThreadPoolExecutor() as apart:  # the caller may have an event loop
                    apart.submit(trio.run, open_proven, layout, [node.url]).result()
            yield node


def _deposit_stake_and_insurance(node: LocalNode, plan: Plan) -> None:
    deposits = [(creation.STAKE_TOKEN, *one) for one in creation.first_deposits(node.genesis)]
    deposits.append((creation.DOLLAR_TOKEN, *creation.insurance_deposit(node.genesis, plan)))
    for number, account, units in deposits:
        token = node.genesis.exchange.tokens[number]
        node.deposit(checksum_address(account), **{token.symbol: text(units, token)})
