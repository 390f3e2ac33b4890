"""`outcry page`: the trading page from this installation, so that no node can change it."""

from functools import partial
from typing import TYPE_CHECKING, Annotated, Any

import typer

from outcry.cli.connect import ask
from outcry.cli.faults import NoPage, PagePortTaken
from outcry.cli.option_groups import App, QueryOptions
from outcry.cli.options import (
    NETWORK_VARIABLE,
    WALLET_DEFAULT,
    ChainsOption,
    WalletOption,
    endpoints,
    known_network,
)
from outcry.cli.output import print_json_line, say

if TYPE_CHECKING:
    from collections.abc import Callable

    from outcry.client import Viewer
    from outcry.node.api.page import Page, Start

HOST = "127.0.0.1"
PORT_DEFAULT = 8_765  # always the same: a browser keeps its trading key for one address
PORT_NUMBER_MAX = 65_535

app = App()


@app.command(
    "page", epilog="Example: outcry page --node https://one.example.org,https://two.example.org"
)
def page(
    options: QueryOptions,
    port: Annotated[
        int, typer.Option(min=0, max=PORT_NUMBER_MAX, help="Port on this machine; 0 for any.")
    ] = PORT_DEFAULT,
    only_hash: Annotated[
        bool, typer.Option("--hash", help="Print the page's SHA-256 and exit.")
    ] = False,
    chains: ChainsOption = None,
    wallet: WalletOption = WALLET_DEFAULT,
) -> None:
    """Serve the trading page on this machine, until Ctrl-C.

    Every node serves the page, but a dishonest one could change it. This one comes from your own
    installation, and asks nodes for data alone. Name two nodes: the page compares what they say.
    It offers swaps with the EVM chains of your chains.toml; the wallet is not opened.
    """
    from outcry.cli.running import run
    from outcry.features.parts.cli import CliPart
    from outcry.node.api.page import Start, installed_page

    installed = installed_page()
    if not installed.files:
        raise NoPage
    digest = installed.digest()
    if only_hash:
        _print_result({"sha256": digest}, digest, as_json=options.as_json)
        return
    finders = CliPart.gather(lambda part: part.page_listings)
    listed = [chain for find in finders for chain in find(wallet, chains)]
    network, is_named = "0x" + ask(options.node, _network_of).hex(), known_network() is not None
    # The page takes a network that it is given for the trader's word, and otherwise asks for one.
    start = Start(endpoints(options.node), network if is_named else None, listed)
    if not is_named:
        say(f"the network's id is a node's word; to be sure of it, set {NETWORK_VARIABLE}")

    def announce(url: str) -> None:
        result = {"url": url, "network": network, "sha256": digest}
        text = f"network {network}\npage    {digest}\nOpen {url} in your browser. Ctrl-C ends."
        _print_result(result, text, as_json=options.as_json)

    run(lambda: serve(installed, start, port, announce))


async def serve(page: "Page", start: "Start", port: int, announce: "Callable[[str], None]") -> None:
    """Serve a page on this machine until cancelled. Errors: `PagePortTaken`."""
    import anycorn
    import trio
    from starlette.applications import Starlette

    from outcry.cli.running import first_of

    application: Any = Starlette(routes=page.routes(start))
    config = anycorn.Config.from_mapping(bind=f"{HOST}:{port}", errorlog=None)
    server = partial(anycorn.serve, application, config, shutdown_trigger=trio.sleep_forever)
    async with trio.open_nursery() as nursery:
        try:
            (url,) = await nursery.start(server)
        except* OSError as errors:
            raise PagePortTaken(port, str(first_of(errors))) from None
        announce(f"{url}/")


async def _network_of(viewer: "Viewer") -> bytes:
    return viewer.network


def _print_result(result: object, text: str, *, as_json: bool) -> None:
    if as_json:
        print_json_line(result)
    else:
        typer.echo(text)
